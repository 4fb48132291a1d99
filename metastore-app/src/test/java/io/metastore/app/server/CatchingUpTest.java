package io.metastore.app.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.FakeEngine;
import io.metastore.app.FakeNode;
import io.metastore.app.FakeStore;
import io.metastore.app.TestServer;
import io.metastore.app.grpc.stub.AuthGrpc;
import io.metastore.app.grpc.stub.ClusterGrpc;
import io.metastore.app.grpc.stub.ElectionGrpc;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.app.grpc.stub.LockGrpc;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.app.grpc.stub.MirrorGrpc;
import io.metastore.app.grpc.stub.QuotasGrpc;
import io.metastore.app.grpc.stub.WatchGrpc;
import io.metastore.core.message.AuthenticateRequest;
import io.metastore.core.message.StatusRequest;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Server whose node has not caught up with its cluster. */
final class CatchingUpTest {
  private static final List<ServiceDescriptor> SERVICES =
      List.of(
          KVGrpc.getServiceDescriptor(),
          WatchGrpc.getServiceDescriptor(),
          LeaseGrpc.getServiceDescriptor(),
          ClusterGrpc.getServiceDescriptor(),
          MaintenanceGrpc.getServiceDescriptor(),
          AuthGrpc.getServiceDescriptor(),
          LockGrpc.getServiceDescriptor(),
          ElectionGrpc.getServiceDescriptor(),
          QuotasGrpc.getServiceDescriptor(),
          MirrorGrpc.getServiceDescriptor());

  private static TestServer neverCurrent() throws Exception {
    TestServer server = new TestServer();
    server
        .node()
        .catchUpBy(CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.NO_LEADER)));
    return server;
  }

  /** Sends one request. Returns OK after the first response, else the status of the call. */
  private static <Q, R> Status call(ManagedChannel channel, MethodDescriptor<Q, R> method)
      throws Exception {
    byte[] request =
        method.equals(WatchGrpc.getWatchMethod())
            ? WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.getDefaultInstance())
                .build()
                .toByteArray()
            : new byte[0];
    CompletableFuture<Status> outcome = new CompletableFuture<>();
    ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(R response) {
            outcome.complete(Status.OK);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            outcome.complete(status);
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage(method.parseRequest(new ByteArrayInputStream(request)));
    call.halfClose();
    return outcome.get(1, TimeUnit.MINUTES);
  }

  @Test
  void noMethodButStatusIsServed() throws Exception {
    try (TestServer server = neverCurrent()) {
      ManagedChannel channel = server.channel();
      for (ServiceDescriptor service : SERVICES) {
        for (MethodDescriptor<?, ?> method : service.getMethods()) {
          Status status = call(channel, method);
          if (method.equals(MaintenanceGrpc.getStatusMethod())) {
            assertEquals(Status.Code.OK, status.getCode());
          } else if (method.equals(WatchGrpc.getWatchMethod())) {
            // At "no leader", etcd's Go client would close the watch for good.
            assertEquals(ErrorCode.TIMEOUT_WAIT_APPLIED_INDEX.text(), status.getDescription());
          } else {
            assertEquals(
                ErrorCode.NO_LEADER.text(), status.getDescription(), method.getFullMethodName());
          }
        }
      }
    }
  }

  @Test
  void aCallThatWaitedIsRefusedIfTheMemberTurnsOutToBeALearner() throws Exception {
    try (TestServer server = new TestServer()) {
      CompletableFuture<Void> caughtUp = new CompletableFuture<>();
      server.node().catchUpBy(caughtUp);
      var login =
          AuthGrpc.newFutureStub(server.channel())
              .authenticate(AuthenticateRequest.getDefaultInstance());
      Await.until("the call waits", () -> !server.node().waits().isEmpty());
      server.node().becomeLearner();
      caughtUp.complete(null);
      var refused = assertThrows(ExecutionException.class, () -> login.get(1, TimeUnit.MINUTES));
      assertEquals(
          ErrorCode.NOT_SUPPORTED_FOR_LEARNER.text(),
          Status.fromThrowable(refused).getDescription());
    }
  }

  @Test
  void aLaggingReplicaKeepsACallBrieflyOnlyIfItsClientRepeatsIt() throws Exception {
    try (TestServer server = neverCurrent()) {
      server.node().becomeReplica(Duration.ofMinutes(1));
      ManagedChannel channel = server.channel();
      for (var method :
          List.of(KVGrpc.getRangeMethod(), WatchGrpc.getWatchMethod(), KVGrpc.getPutMethod())) {
        assertEquals(Status.Code.UNAVAILABLE, call(channel, method).getCode());
      }
      assertEquals(
          List.of(true, true, false),
          server.node().waits().stream().map(wait -> wait.toSeconds() == 0).toList());
      assertEquals(503, server.http("GET", "/readyz").status());
    }
  }

  @Test
  void aMemberThatCatchesUpIsReadyOnlyIfItReadsPromptly() throws Exception {
    try (TestServer server = neverCurrent();
        ExecutorService prober = Executors.newSingleThreadExecutor()) {
      server.node().fallBehind();
      assertEquals(200, server.http("GET", "/readyz").status());
      FakeStore store = server.node().store();
      store.hold();
      var probe = prober.submit(() -> server.http("GET", "/readyz/linearizable_read"));
      Await.until("the first read waits", () -> store.held() == 1);
      store.releaseFirst();
      assertEquals(503, probe.get().status());
      assertTrue(probe.get().body().contains("still catching up"));
    }
  }

  @Test
  void httpServesHealthMetricsVersionAndStatusOnly() throws Exception {
    try (TestServer server = neverCurrent()) {
      for (String path : List.of("/livez", "/health?serializable=true", "/metrics", "/version")) {
        assertEquals(200, server.http("GET", path).status(), path);
      }
      assertEquals(200, server.http("POST", "/v3/maintenance/status").status());
      assertEquals(503, server.http("POST", "/v3/kv/range").status());
      assertEquals(503, server.http("POST", "/v3/cluster/member/list").status());
      assertEquals(503, server.http("GET", "/kv/key").status());
    }
  }

  @Test
  void aLoginThatWaitedGoesOnWhenTheStoreIsCurrent() throws Exception {
    try (TestServer server = new TestServer()) {
      CompletableFuture<Void> caughtUp = new CompletableFuture<>();
      server.node().catchUpBy(caughtUp);
      ManagedChannel channel = server.channel();
      var login =
          AuthGrpc.newFutureStub(channel).authenticate(AuthenticateRequest.getDefaultInstance());
      // On the same connection, and so after the login.
      assertTrue(
          MaintenanceGrpc.newBlockingStub(channel)
              .status(StatusRequest.getDefaultInstance())
              .hasHeader());
      assertFalse(login.isDone());
      caughtUp.complete(null);
      ExecutionException refused =
          assertThrows(ExecutionException.class, () -> login.get(1, TimeUnit.MINUTES));
      assertEquals(
          ErrorCode.AUTH_NOT_ENABLED.text(), Status.fromThrowable(refused).getDescription());
    }
  }

  @Test
  void aNewClusterIsHealthyOnlyOnceItIsFounded() throws Exception {
    try (TestServer server = new TestServer()) {
      server.node().upgrades().setFounded(false);
      assertTrue(server.http("GET", "/health").body().contains("the cluster is being founded"));
      assertEquals(503, server.http("GET", "/readyz").status());
      assertEquals(200, server.http("GET", "/livez").status());
      server.node().upgrades().setFounded(true);
      assertEquals(200, server.http("GET", "/health").status());
      assertEquals(200, server.http("GET", "/readyz").status());
    }
  }

  @Test
  void readinessIsLoggedWhenTheNodeIsReady() throws Exception {
    Logger logger = (Logger) LoggerFactory.getLogger(Server.class);
    Level before = logger.getLevel();
    ListAppender<ILoggingEvent> events = new ListAppender<>();
    events.start();
    logger.addAppender(events);
    logger.setLevel(Level.INFO);
    FakeNode node = new FakeNode();
    CompletableFuture<Void> caughtUp = new CompletableFuture<>();
    node.catchUpBy(caughtUp);
    try (Server server =
        Server.start(
            TestServer.config(FreePorts.next(), FreePorts.next()),
            new FakeEngine("fake"),
            options -> node)) {
      assertFalse(server.addresses().isEmpty());
      String listening = "listening for clients, waiting for the cluster";
      assertEquals(List.of("memory limits", listening), messages(events));
      caughtUp.complete(null);
      assertEquals(
          List.of("memory limits", listening, "ready to serve client requests"), messages(events));
    } finally {
      logger.detachAppender(events);
      logger.setLevel(before);
    }
  }

  private static List<String> messages(ListAppender<ILoggingEvent> events) {
    return events.list.stream().map(ILoggingEvent::getMessage).toList();
  }
}
