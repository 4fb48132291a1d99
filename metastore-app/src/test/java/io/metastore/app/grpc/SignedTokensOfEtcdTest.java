package io.metastore.app.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.differential.OurNode;
import io.metastore.app.grpc.stub.AuthGrpc;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.core.message.AuthEnableRequest;
import io.metastore.core.message.AuthUserAddRequest;
import io.metastore.core.message.AuthUserGrantRoleRequest;
import io.metastore.core.message.AuthenticateRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import io.metastore.testkit.network.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test of signed tokens that etcd and this server exchange. */
@Tag("long")
final class SignedTokensOfEtcdTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("k");

  @TempDir private Path folder;

  /** Client of one server, as root. */
  private record Root(ManagedChannel channel) implements AutoCloseable {
    static Root of(int port) {
      return new Root(NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build());
    }

    private AuthGrpc.AuthBlockingStub auth() {
      return AuthGrpc.newBlockingStub(channel)
          .withWaitForReady()
          .withDeadlineAfter(300, TimeUnit.SECONDS);
    }

    private KVGrpc.KVBlockingStub kv(String token) {
      Metadata headers = new Metadata();
      headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
      return KVGrpc.newBlockingStub(channel)
          .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** Adds root, enables authentication, and returns a token. */
    String enable() {
      addUser("root", auth());
      var granted =
          auth()
              .userGrantRole(
                  AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
      assertTrue(granted.hasHeader());
      assertTrue(auth().authEnable(AuthEnableRequest.getDefaultInstance()).hasHeader());
      return auth()
          .authenticate(
              AuthenticateRequest.newBuilder().setName("root").setPassword("root").build())
          .getToken();
    }

    private static void addUser(String name, AuthGrpc.AuthBlockingStub auth) {
      var added =
          auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(name).build());
      assertTrue(added.hasHeader());
    }

    /** Writes and reads a key with a token. */
    void use(String token) {
      assertTrue(kv(token).put(PutRequest.newBuilder().setKey(KEY).build()).hasHeader());
      assertEquals(1, kv(token).range(RangeRequest.newBuilder().setKey(KEY).build()).getKvsCount());
    }

    /** Checks that a change of the users makes a token stale. */
    void outdate(String token) {
      Metadata headers = new Metadata();
      headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
      addUser("alice", auth().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers)));
      StatusRuntimeException refusal = assertThrows(StatusRuntimeException.class, () -> use(token));
      assertEquals(ErrorCode.AUTH_OLD_REVISION.text(), refusal.getStatus().getDescription());
    }

    @Override
    public void close() {
      channel.shutdownNow();
    }
  }

  private String keys() throws Exception {
    var pair = KeyPairGenerator.getInstance("RSA").generateKeyPair();
    return "jwt,sign-method=RS256,ttl=10m,pub-key="
        + file("PUBLIC KEY", pair.getPublic().getEncoded())
        + ",priv-key="
        + file("PRIVATE KEY", pair.getPrivate().getEncoded());
  }

  private Path file(String type, byte[] content) throws Exception {
    String body = Base64.getMimeEncoder().encodeToString(content);
    return Files.writeString(
        folder.resolve(type.replace(' ', '-')),
        "-----BEGIN " + type + "-----\n" + body + "\n-----END " + type + "-----\n");
  }

  @Test
  @DisplayName("67: etcd accepts our signed tokens, and we those of etcd, until users change")
  void tokensAreInterchangeable() throws Exception {
    Installed.require(Etcd.EXECUTABLE, "etcd-server");
    String tokens = keys();
    String client = "http://127.0.0.1:" + FreePorts.next();
    try (Etcd etcd = Etcd.start(folder, client, "--auth-token=" + tokens);
        OurNode server = OurNode.startReady(folder, "memory", Map.of("auth-token", tokens));
        Root there = Root.of(etcd.port());
        Root here = Root.of(server.port())) {
      String ours = here.enable();
      String theirs = there.enable();
      here.use(theirs);
      there.use(ours);
      here.outdate(theirs);
      there.outdate(ours);
    }
  }
}
