package io.metastore.raft.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.net.Resolver;
import io.metastore.core.tls.TrialCertificates;
import io.metastore.raft.TestTimer;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests over a Unix socket. An empty request is never answered; others come back. */
@Timeout(60)
@ParameterizedClass
@ValueSource(strings = {"unix", "unixs"})
@Tag("long")
final class UnixSocketTest {
  private static final Duration LONG = Duration.ofSeconds(30);

  @Parameter private String scheme = "";
  @TempDir private Path folder;
  private final CompletableFuture<Void> unanswered = new CompletableFuture<>();
  private @Nullable PeerTls tls;
  private PeerListener listener;
  private PeerAddress address;
  private PeerLink link;

  private LocalPeer end(long member) {
    return LocalPeer.of(new Greeting(7, member), tls, Resolver.SYSTEM);
  }

  @BeforeEach
  void listen() throws Exception {
    if (scheme.equals("unixs")) {
      tls = PeerTls.open(PeerTlsTest.mutual(TrialCertificates.create(folder, "client")));
    }
    Path file = folder.resolve("s");
    address = new PeerAddress(1, scheme + "://" + file);
    link = new PeerLink("test", end(2), TestTimer.SHARED, LONG);
    listener =
        PeerListener.open("test", List.of(UnixDomainSocketAddress.of(file)), end(1), this::answer);
  }

  private CompletableFuture<byte[]> answer(Greeting from, RequestKind kind, byte[] body) {
    if (body.length > 0) {
      return CompletableFuture.completedFuture(body);
    }
    unanswered.complete(null);
    return new CompletableFuture<>();
  }

  @AfterEach
  void close() throws IOException {
    link.close();
    listener.close();
    if (tls != null) {
      tls.close();
    }
  }

  @Test
  void requestLargerThanTheBuffersArrives() throws Exception {
    byte[] large = new byte[3 << 20];
    new Random(1).nextBytes(large);
    assertArrayEquals(large, link.ask(address, RequestKind.QUESTION, large, LONG).get());
  }

  @Test
  void readEndsAfterItsTimeout() throws Exception {
    try (SerialConnection connection =
        new SerialConnection(address, end(2), LONG, Duration.ofMillis(20))) {
      assertThrows(
          SocketTimeoutException.class, () -> connection.ask(RequestKind.QUESTION, new byte[0]));
    }
  }

  @Test
  void readOfAClosedSocketFailsAsWithTcp() throws Exception {
    var socket = new UnixSocket();
    socket.connect(UnixDomainSocketAddress.of(folder.resolve("s")), 1000);
    InputStream in = socket.getInputStream();
    socket.close();
    assertThrows(SocketException.class, in::read);
  }

  @Test
  void closedPortEndsItsConnectionsAndLeavesNoFile() throws Exception {
    CompletableFuture<byte[]> answer = link.ask(address, RequestKind.QUESTION, new byte[0], LONG);
    unanswered.get();
    listener.close();
    assertInstanceOf(
        IOException.class, assertThrows(ExecutionException.class, answer::get).getCause());
    assertFalse(Files.exists(folder.resolve("s")));
  }
}
