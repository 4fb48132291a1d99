package io.metastore.app.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.differential.OurNode;
import io.metastore.app.grpc.stub.AuthGrpc;
import io.metastore.app.grpc.stub.WatchGrpc;
import io.metastore.core.message.AuthEnableRequest;
import io.metastore.core.message.AuthUserAddRequest;
import io.metastore.core.message.AuthUserGrantRoleRequest;
import io.metastore.core.message.AuthenticateRequest;
import io.metastore.core.message.AuthenticateResponse;
import io.metastore.support.TestThread;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of logins that come at once, or while the server stops. */
final class LoginsOverNodeTest {
  private static final int LOGINS = 100;

  private OurNode server;
  private ManagedChannel channel;

  /** Call that has started, and whose request is sent later. */
  private final class Login extends ClientCall.Listener<AuthenticateResponse> {
    private final CompletableFuture<Status> end = new CompletableFuture<>();
    private final ClientCall<AuthenticateRequest, AuthenticateResponse> call =
        channel.newCall(
            AuthGrpc.getAuthenticateMethod(),
            CallOptions.DEFAULT.withDeadlineAfter(2, TimeUnit.MINUTES));

    Login() {
      this(new Metadata());
    }

    Login(Metadata headers) {
      call.start(this, headers);
      call.request(1);
    }

    void send(String password) {
      call.sendMessage(
          AuthenticateRequest.newBuilder().setName("root").setPassword(password).build());
      call.halfClose();
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      end.complete(status);
    }
  }

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    server = OurNode.startReady(directory, "memory", Map.of("max-failed-logins", "2"));
    channel = NettyChannelBuilder.forAddress(server.address()).usePlaintext().build();
    AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(channel);
    assertTrue(
        auth.userAdd(AuthUserAddRequest.newBuilder().setName("root").setPassword("right").build())
            .hasHeader());
    assertTrue(
        auth.userGrantRole(
                AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build())
            .hasHeader());
    assertTrue(auth.authEnable(AuthEnableRequest.getDefaultInstance()).hasHeader());
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    server.close();
  }

  private long countAtOnce(String password, Status.Code outcome) {
    List<Login> logins = Stream.generate(Login::new).limit(LOGINS).toList();
    logins.forEach(login -> login.send(password));
    return logins.stream().filter(login -> login.end.join().getCode() == outcome).count();
  }

  @Test
  @Tag("long")
  void rightPasswordsAtOnceAllSucceedAndGuessesStayLimited() {
    assertEquals(LOGINS, countAtOnce("right", Status.Code.OK));
    assertEquals(2, countAtOnce("wrong", Status.Code.INVALID_ARGUMENT));
  }

  @Test
  @Tag("long")
  void goClientMayRepeatALoginAboveTheLimit() {
    int attempts = 0;
    Status status;
    do {
      Login login = new Login(LoginRefusalsTest.goHeaders());
      login.send("wrong");
      status = login.end.join();
    } while (status.getCode() == Status.Code.INVALID_ARGUMENT && ++attempts < LOGINS);
    assertEquals(Status.Code.UNAVAILABLE, status.getCode());
    assertEquals(ErrorCode.OTHER, ErrorCode.ofText(String.valueOf(status.getDescription())));
  }

  @Test
  void serverThatHasEndedItsWatchesIssuesNoToken() throws Exception {
    Login login = new Login();
    try (WatchClient watch = WatchClient.open(WatchGrpc.newStub(channel))) {
      watch.send(WatchMethodTest.WATCH);
      assertTrue(watch.next().getCreated());
      Thread closing = TestThread.start(server::close);
      assertEquals(Status.Code.UNAVAILABLE, watch.awaitStatus().getCode());

      login.send("right");

      assertFalse(login.end.join().isOk());
      assertNotEquals(ErrorCode.STOPPED.text(), login.end.join().getDescription());
      closing.join();
    }
  }
}
