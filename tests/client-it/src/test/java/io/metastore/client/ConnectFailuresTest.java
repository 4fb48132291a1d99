package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Keys;
import io.metastore.api.Lease;
import io.metastore.api.Metastore;
import io.metastore.api.RemoteSetup;
import io.metastore.api.Watch;
import io.metastore.api.WatchOptions;
import io.metastore.api.WatchOutcome;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests of servers that are absent or do not answer. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
final class ConnectFailuresTest {
  private static final Duration SHORT = Duration.ofMillis(300);

  /** Longer than the timeout of a test. */
  private static final Duration ENDLESS = Duration.ofMinutes(10);

  private static Metastore connect(int port) {
    return Metastore.remote("http://127.0.0.1:" + port).withRequestTimeout(SHORT).connect();
  }

  @Test
  void writeThatWasNotSentFailsAsUnavailable() throws Exception {
    try (Metastore store = connect(FreePorts.next())) {
      HastyWrite.assertUnavailable(store);
      assertThrows(UnavailableException.class, () -> store.get("/a"));
    }
  }

  @Test
  void viewHasItsOwnTimeout() throws Exception {
    RemoteSetup patient =
        Metastore.remote("http://127.0.0.1:" + FreePorts.next()).withRequestTimeout(ENDLESS);
    // With the store's timeout the call would outlast the timeout of this test.
    try (Metastore store = patient.connect()) {
      assertThrows(UnavailableException.class, () -> store.withTimeout(SHORT).get("/a"));
      assertThrows(IllegalArgumentException.class, () -> store.withTimeout(Duration.ZERO));
    }
  }

  @Test
  void writeThatWasSentHasAnUnknownOutcome() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        Metastore store = connect(server.getLocalPort())) {
      var _ = Thread.ofVirtual().start(() -> greetOnly(server));
      // A write that ends before there is a connection was not sent.
      Await.until(
          "a write is sent",
          () ->
              assertThrows(MetastoreException.class, () -> store.put("/a", "1"))
                  instanceof UnknownOutcomeException);
    }
  }

  /** Accepts connections, sends the HTTP/2 settings, and answers no request. */
  private static void greetOnly(ServerSocket server) {
    byte[] settings = {0, 0, 0, 4, 0, 0, 0, 0, 0};
    List<Socket> open = new ArrayList<>();
    try {
      while (true) {
        Socket socket = server.accept();
        open.add(socket);
        socket.getOutputStream().write(settings);
      }
    } catch (IOException e) {
      // The test has ended.
    }
    for (Socket socket : open) {
      try {
        socket.close();
      } catch (IOException e) {
        // It is closed all the same.
      }
    }
  }

  @Test
  void closeFailsWaitingCalls() throws Exception {
    Metastore store =
        Metastore.remote("http://127.0.0.1:" + FreePorts.next())
            .withRequestTimeout(ENDLESS)
            .connect();
    CompletableFuture<Throwable> failure = new CompletableFuture<>();
    Thread reader =
        Thread.ofVirtual()
            .start(
                () -> {
                  try {
                    store.get("/a");
                    failure.completeExceptionally(new AssertionError("answered"));
                  } catch (MetastoreException e) {
                    failure.complete(e);
                  }
                });
    Await.until("the call waits", () -> reader.getState() == Thread.State.TIMED_WAITING);
    store.close();
    assertInstanceOf(UnavailableException.class, failure.get());
    assertEquals(1, store.endpoints().size());
  }

  @Test
  void watchSurvivesAbsentServersAndEndsWhenItsUserIsRefused(@TempDir Path data) throws Exception {
    EmbeddedSetup guarded = Patient.inMemory().withDirectory(data);
    try (Metastore server = guarded.open()) {
      server.admin().access().addUserWithoutPassword("root");
      server.admin().access().grantRole("root", "root");
      server.admin().access().enable();
    }
    int port = FreePorts.next();
    RemoteSetup options = Metastore.remote("http://127.0.0.1:" + port).asUser("me", "secret");
    try (Metastore store = options.connect();
        Watch watch = store.watch(WatchOptions.of(Keys.all()).from(1))) {
      // Longer than the timeout of a request for a token.
      assertEquals(Optional.empty(), watch.poll(Duration.ofSeconds(6)));
      assertEquals(Optional.empty(), watch.outcome());
      InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
      try (Metastore server = guarded.servingClients(address).open()) {
        assertEquals(1, server.endpoints().size());
        assertFalse(watch.hasNext());
        WatchOutcome.Failed failed =
            assertInstanceOf(WatchOutcome.Failed.class, watch.outcome().orElseThrow());
        assertEquals(ErrorCode.AUTH_FAILED, failed.cause().code());
      }
    }
  }

  @Test
  void leaseThatCannotBeRenewedEndsWithItsTtl() throws Exception {
    Metastore server = Patient.openServer();
    try (Metastore store = Patient.connect(server)) {
      Lease lease = store.lease(Duration.ofSeconds(10));
      assertTrue(lease.isAlive());
      server.close();
      lease.awaitEnd();
      assertFalse(lease.isAlive());
    } finally {
      server.close();
    }
  }
}
