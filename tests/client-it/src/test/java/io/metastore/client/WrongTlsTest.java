package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.TlsSource;
import io.metastore.api.Watch;
import io.metastore.api.WatchOptions;
import io.metastore.api.error.UnavailableException;
import io.metastore.core.tls.KeyFiles;
import io.metastore.core.tls.TrialCertificates;
import io.metastore.support.TestThread;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Tests of what a client says if its TLS does not fit that of the server. */
final class WrongTlsTest {
  private static final String UNTRUSTED = "was not issued by a trusted authority";

  @TempDir private static Path folder;
  private static Metastore server;

  @BeforeAll
  static void open() throws IOException {
    TrialCertificates files = TrialCertificates.create(folder, "root");
    KeyFiles own = files.member();
    TlsSource tls = TlsSource.ofPem(own.certificate(), own.key(), files.authority());
    server =
        Patient.inMemory()
            .withTls(tls)
            .servingClients(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .open();
  }

  @AfterAll
  static void close() {
    server.close();
  }

  private static Metastore connect(String scheme, int port) {
    return Metastore.remote(scheme + "://127.0.0.1:" + port)
        .withRequestTimeout(Duration.ofMillis(200))
        .connect();
  }

  private static Metastore connect(String scheme) {
    return connect(scheme, server.endpoints().getFirst().getPort());
  }

  private static void put(Metastore store) {
    throw HastyWrite.assertUnavailable(store);
  }

  private static void awaitReason(String reason, Executable call) {
    Await.until(
        "the client says: " + reason,
        () -> assertThrows(UnavailableException.class, call).toString().endsWith(reason));
  }

  @Test
  void clientWithoutTlsIsToldToUseIt() {
    try (Metastore store = connect("http")) {
      awaitReason("the server needs TLS; use https://", () -> store.get("k"));
      awaitReason("the server needs TLS; use https://", () -> store.watch(Keys.all()));
      awaitReason("the server needs TLS; use https://", () -> put(store));
    }
  }

  @Test
  void serverThatHangsUpAsEtcdDoesMayHaveTls() throws IOException {
    try (ServerSocket port = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        Metastore store = connect("http", port.getLocalPort())) {
      TestThread.start(() -> hangUp(port));
      awaitReason("if it has TLS, use https://", () -> store.get("k"));
    }
  }

  private static void hangUp(ServerSocket port) {
    while (!port.isClosed()) {
      try (Socket client = port.accept()) {
        var _ = client.getInputStream().read();
      } catch (IOException e) {
        // The test has ended, or the client has left.
      }
    }
  }

  @Test
  void failedHandshakeIsTheCause() {
    try (Metastore store = connect("https")) {
      for (Executable call :
          List.<Executable>of(
              () -> store.get("k"), () -> put(store), () -> store.watch(Keys.all()))) {
        Await.until(
            "the cause",
            () ->
                assertThrows(UnavailableException.class, call).getCause() instanceof SSLException);
      }
    }
  }

  @Test
  void watchSaysThatItDoesNotTrustTheServer() {
    try (Warnings warnings = new Warnings();
        Metastore store = connect("https");
        Watch watch = store.watch(WatchOptions.of(Keys.all()).from(1))) {
      var _ = warnings.await(UNTRUSTED);
      awaitReason(UNTRUSTED, () -> store.watch(Keys.all()));
      assertEquals(Optional.empty(), watch.outcome());
    }
  }
}
