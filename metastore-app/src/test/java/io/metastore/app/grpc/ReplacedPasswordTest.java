package io.metastore.app.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.metastore.api.AccessControl;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Watch;
import io.metastore.api.WatchOptions;
import io.metastore.app.differential.OurNode;
import io.metastore.app.grpc.stub.AuthGrpc;
import io.metastore.app.grpc.stub.ElectionGrpc;
import io.metastore.app.grpc.stub.WatchGrpc;
import io.metastore.core.message.AuthUserListRequest;
import io.metastore.core.message.AuthenticateRequest;
import io.metastore.core.message.LeaderRequest;
import io.metastore.core.message.LeaderResponse;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a token and its streams can still do after its password was replaced. */
final class ReplacedPasswordTest {
  private static final String KEY = "election/1";

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @DisplayName("56: a replaced password ends its streams, and no others")
  void streamsOfTheOldPasswordGetNoLaterValue(boolean signed) throws Exception {
    Path key = Files.writeString(folder.resolve("key"), "secret");
    String kind = signed ? "jwt,sign-method=HS256,priv-key=" + key : "simple";
    try (OurNode node =
            OurNode.startReady(folder, "memory", Map.of("auth-token", kind, "bcrypt-cost", "4"));
        Metastore root = withUsers(node)) {
      ManagedChannel channel =
          NettyChannelBuilder.forAddress(node.address()).usePlaintext().build();
      try {
        replacePassword(node, root, channel);
      } finally {
        channel.shutdownNow();
      }
    }
  }

  private static void replacePassword(OurNode node, Metastore root, Channel channel)
      throws Exception {
    long first = root.put(KEY, "before").revision();
    String token = login(channel, "ada");
    Channel ada = with(channel, token);
    Iterator<LeaderResponse> leaders =
        ElectionGrpc.newBlockingStub(ada)
            .withDeadlineAfter(2, TimeUnit.MINUTES)
            .observe(
                LeaderRequest.newBuilder().setName(ByteString.copyFromUtf8("election")).build());
    assertTrue(leaders.next().hasKv());
    try (WatchClient old = watch(ada);
        WatchClient other = watch(with(channel, login(channel, "root")));
        BufferedReader events = events(node, token);
        Metastore informed = connect(node, "ada");
        Watch resumed = informed.watch(WatchOptions.of(Keys.all()).from(first))) {
      assertEquals(first, resumed.next().revision());

      informed.admin().access().changePassword("ada", "new");
      long second = root.put(KEY, "after").revision();

      assertEquals(second, other.next().getEvents(0).getKv().getModRevision());
      assertEquals(second, resumed.next().revision());
      // With any other status, etcd's client would not log in again.
      assertEquals(Status.Code.UNAVAILABLE, old.awaitStatus().getCode());
      assertThrows(StatusRuntimeException.class, leaders::next);
      assertFalse(events.lines().anyMatch(line -> line.startsWith("data:")));
      assertThrows(
          StatusRuntimeException.class,
          () -> AuthGrpc.newBlockingStub(ada).userList(AuthUserListRequest.getDefaultInstance()));
    }
  }

  private static Metastore withUsers(OurNode node) {
    try (Metastore open = Metastore.remote("http://" + node.endpoint()).connect()) {
      AccessControl access = open.withTimeout(Duration.ofMinutes(2)).admin().access();
      for (String user : new String[] {"root", "ada"}) {
        access.addUser(user, "old");
        access.grantRole(user, "root");
      }
      access.enable();
    }
    return connect(node, "root");
  }

  private static Metastore connect(OurNode node, String user) {
    return Metastore.remote("http://" + node.endpoint())
        .asUser(user, "old")
        .connect()
        .withTimeout(Duration.ofMinutes(2));
  }

  private static String login(Channel channel, String user) {
    return AuthGrpc.newBlockingStub(channel)
        .authenticate(AuthenticateRequest.newBuilder().setName(user).setPassword("old").build())
        .getToken();
  }

  private static Channel with(Channel channel, String token) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static WatchClient watch(Channel channel) throws InterruptedException {
    WatchClient client = WatchClient.open(WatchGrpc.newStub(channel));
    client.send(
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(KEY)))
            .build());
    assertFalse(client.next().getCanceled());
    return client;
  }

  private static BufferedReader events(OurNode node, String token) throws IOException {
    URLConnection http =
        URI.create("http://" + node.endpoint() + "/kv/" + KEY + "?watch").toURL().openConnection();
    http.setRequestProperty("Authorization", "Bearer " + token);
    return new BufferedReader(new InputStreamReader(http.getInputStream(), StandardCharsets.UTF_8));
  }
}
