package io.metastore.raft.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.TestTimer;
import io.metastore.raft.options.DescriptorShares;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import io.metastore.testkit.network.Link;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Requests over real sockets, to a peer port whose answers the test decides about. */
@Timeout(60)
class PeerLinkTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final Greeting SERVER = new Greeting(7, 1);
  private static final Greeting CLIENT = new Greeting(7, 2);

  private volatile RequestHandler handler =
      (from, kind, body) -> CompletableFuture.completedFuture(body);
  private PeerListener listener;
  private PeerAddress address;
  private PeerLink link;

  /** Returns the end of a member with a greeting. */
  LocalPeer end(Greeting greeting) {
    return LocalPeer.unsecured(greeting);
  }

  @BeforeEach
  void listen() throws IOException {
    link = new PeerLink("test", end(CLIENT), TestTimer.SHARED, LONG);
    // Not an ephemeral port, which another connection could take before the listener is back.
    listener = listen(FreePorts.next());
    address = new PeerAddress(SERVER.member(), "127.0.0.1:" + listener.address().getPort());
  }

  private PeerListener listen(int port) throws IOException {
    return PeerListener.open(
        "test",
        List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)),
        end(SERVER),
        (from, kind, body) -> handler.handle(from, kind, body));
  }

  @AfterEach
  void close() throws IOException {
    link.close();
    listener.close();
  }

  private CompletableFuture<byte[]> ask(int... body) {
    byte[] bytes = new byte[body.length];
    for (int i = 0; i < body.length; i++) {
      bytes[i] = (byte) body[i];
    }
    return link.ask(address, RequestKind.QUESTION, bytes, LONG);
  }

  @Test
  void thePortKnowsWhichMembersAreConnected() throws Exception {
    long before = System.nanoTime();
    link.connect(address);
    listener.callers().awaitChange();
    assertEquals(Set.of(CLIENT.member()), listener.callers().connectedSince().keySet());
    assertTrue(
        listener.callers().connectedSince().values().stream()
            .allMatch(since -> since - before >= 0));
    link.disconnect();
    listener.callers().awaitChange();
    assertEquals(Set.of(), listener.callers().connectedSince().keySet());
  }

  @Test
  void answersComeInAnyOrder() throws Exception {
    List<CompletableFuture<byte[]>> answers = new ArrayList<>();
    CompletableFuture<Void> both = new CompletableFuture<>();
    handler =
        (from, kind, body) -> {
          CompletableFuture<byte[]> answer = new CompletableFuture<>();
          answers.add(answer);
          if (answers.size() == 2) {
            both.complete(null);
          }
          return answer;
        };
    CompletableFuture<byte[]> first = ask(1);
    CompletableFuture<byte[]> second = ask(2);
    both.get();
    answers.get(1).complete(new byte[] {20});
    assertArrayEquals(new byte[] {20}, second.get());
    assertFalse(first.isDone());
    answers.get(0).complete(new byte[0]);
    assertArrayEquals(new byte[0], first.get());
  }

  @Test
  void largeBodiesArriveWhole() throws Exception {
    byte[] large = new byte[5 << 20];
    large[large.length - 1] = 1;
    assertArrayEquals(large, link.ask(address, RequestKind.PROPOSAL, large, LONG).get());
  }

  @Test
  void aFailureIsToldAndTheConnectionStays() throws Exception {
    handler = (from, kind, body) -> CompletableFuture.failedFuture(new IOException("no " + kind));
    ExecutionException failure = assertThrows(ExecutionException.class, () -> ask().get());
    assertTrue(failure.toString().endsWith("java.io.IOException: no QUESTION"), failure::toString);
    assertFalse(link.isFailedSince(address, Lane.QUESTIONS, Long.MIN_VALUE / 2));
    handler = (from, kind, body) -> CompletableFuture.completedFuture(body);
    assertArrayEquals(new byte[] {3}, ask(3).get());
  }

  @Test
  void theNextRequestConnectsAgainAfterARestart() throws Exception {
    assertArrayEquals(new byte[] {1}, ask(1).get());
    int port = listener.address().getPort();
    listener.close();
    assertInstanceOf(
        IOException.class, assertThrows(ExecutionException.class, () -> ask(2).get()).getCause());
    listener = listen(port);
    while (true) {
      try {
        assertArrayEquals(new byte[] {3}, ask(3).get());
        return;
      } catch (ExecutionException pausing) {
        assertInstanceOf(IOException.class, pausing.getCause());
      }
    }
  }

  private static void assertTimesOut(SharedConnection connection) {
    var answer = connection.ask(RequestKind.QUESTION, new byte[0], Duration.ofMillis(1));
    assertInstanceOf(
        TimeoutException.class, assertThrows(ExecutionException.class, answer::get).getCause());
  }

  private static void awaitLanes(PeerLink of, PeerAddress to) {
    Await.until(
        "all lanes are open",
        () -> {
          of.connect(to);
          return of.isConnected(to);
        });
  }

  @Test
  void questionsOutlastTheControlLane() throws IOException {
    awaitLanes(link, address);
    SharedConnection questions = link.connection(address, Lane.QUESTIONS);
    link.connection(address, Lane.CONTROL).close();
    assertTrue(questions.isOpen(), "the fetch of a snapshot would have to begin again");
  }

  @Test
  void aSilentControlLaneEndsTheLaneForEntries() throws IOException {
    try (PeerLink impatient =
        new PeerLink("test", end(CLIENT), TestTimer.SHARED, Duration.ofMillis(100))) {
      awaitLanes(impatient, address);
      SharedConnection entries = impatient.connection(address, Lane.ENTRIES);
      listener.callers().setUnheard(Set.of(CLIENT.member()));
      long before = System.nanoTime();
      Await.until(
          "the lane for entries ends",
          () -> {
            var _ = impatient.ask(address, RequestKind.TERM, new byte[0], Duration.ZERO);
            return entries.isEnded() && impatient.isFailedSince(address, Lane.CONTROL, before);
          });
    }
  }

  @Test
  void aShortTimeoutEndsNeitherAnOpeningNorAnOpenConnection() throws Exception {
    var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (Link proxy = Link.open(anyPort, listener.address())) {
      proxy.holdNewConnections(true);
      PeerAddress slow = new PeerAddress(SERVER.member(), "127.0.0.1:" + proxy.address().getPort());
      handler =
          (from, kind, body) ->
              body.length == 0
                  ? new CompletableFuture<>()
                  : CompletableFuture.completedFuture(body);
      SharedConnection connection = link.connection(slow, Lane.QUESTIONS);
      assertTimesOut(connection);
      proxy.holdNewConnections(false);
      Await.until("it opens", connection::isOpen);
      assertTimesOut(connection);
      byte[] body = {1};
      assertArrayEquals(body, connection.ask(RequestKind.QUESTION, body, LONG).get());
    }
  }

  @Test
  void aMovedMemberIsReachedAtItsOldAddressWhileThatConnectionLasts() throws Exception {
    assertArrayEquals(new byte[] {1}, ask(1).get());
    address = new PeerAddress(SERVER.member(), "127.0.0.1:" + FreePorts.next());
    assertArrayEquals(new byte[] {2}, ask(2).get());
    link.disconnect(SERVER.member());
    assertThrows(ExecutionException.class, () -> ask(3).get());
  }

  @Test
  void aClosedLinkFailsAllRequests() throws Exception {
    handler = (from, kind, body) -> new CompletableFuture<>();
    CompletableFuture<byte[]> waiting = ask();
    link.close();
    assertThrows(ExecutionException.class, waiting::get);
    assertThrows(ExecutionException.class, () -> ask().get());
    link.close();
  }

  @Test
  void aMemberOfAnotherClusterIsRefused() {
    try (PeerLink stranger =
        new PeerLink("test", end(new Greeting(8, 2)), TestTimer.SHARED, LONG)) {
      CompletableFuture<byte[]> refused =
          stranger.ask(address, RequestKind.QUESTION, new byte[0], LONG);
      assertInstanceOf(
          IOException.class, assertThrows(ExecutionException.class, refused::get).getCause());
    }
  }

  @Test
  void aClientOnTheWrongPortIsDisconnected() throws Exception {
    try (Socket client =
        new Socket(InetAddress.getLoopbackAddress(), listener.address().getPort())) {
      client.getOutputStream().write("PRI * HTTP/2.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      assertEnds(client.getInputStream());
    }
  }

  /** Reads to the end, which is an error if the other side has left some of the input unread. */
  private static void assertEnds(InputStream in) throws IOException {
    try {
      in.transferTo(OutputStream.nullOutputStream());
    } catch (SocketException e) {
      assertTrue(e.toString().contains("reset"), e::toString);
    }
  }

  @Test
  void connectionsThatStaySilentDoNotKeepMembersOut() throws Exception {
    List<Socket> silent = new ArrayList<>();
    try {
      for (int i = 0; i < 2 * DescriptorShares.PEERS; i++) {
        silent.add(new Socket(InetAddress.getLoopbackAddress(), listener.address().getPort()));
      }
      assertArrayEquals(new byte[] {1}, ask(1).get());
    } finally {
      for (Socket socket : silent) {
        socket.close();
      }
    }
  }

  @Test
  void onlyAConnectionWithoutAGreetingIsClosedAfterSomeTime() throws Exception {
    assertArrayEquals(new byte[] {1}, ask(1).get());
    var members = listener.callers().connectedSince();
    try (var silent = new Socket(InetAddress.getLoopbackAddress(), listener.address().getPort())) {
      silent.setSoTimeout(Math.toIntExact(LONG.toMillis()));
      assertDoesNotThrow(() -> silent.getInputStream().readAllBytes());
    }
    assertEquals(members, listener.callers().connectedSince());
  }

  @Test
  void aSerialConnectionCarriesOneRequestAtATime() throws Exception {
    try (SerialConnection connection = new SerialConnection(address, end(CLIENT), LONG, LONG)) {
      assertArrayEquals(new byte[] {2}, connection.ask(RequestKind.APPEND, new byte[] {2}));
      assertEquals(SERVER, connection.peer());
      handler = (from, kind, body) -> CompletableFuture.failedFuture(new IOException("no"));
      assertThrows(
          RequestFailedException.class,
          () -> connection.ask(RequestKind.HEARTBEAT, new byte[] {3}));
    }
  }

  @Test
  void anotherMemberAtTheAddressGetsNoRequest() {
    AtomicInteger requests = new AtomicInteger();
    handler =
        (from, kind, body) ->
            CompletableFuture.completedFuture(new byte[requests.incrementAndGet()]);
    PeerAddress moved = new PeerAddress(3, address.address());
    ExecutionException refusal =
        assertThrows(
            ExecutionException.class,
            () -> link.ask(moved, RequestKind.TERM, new byte[0], LONG).get());
    assertEquals(
        "member 1 answers at the address of member 3",
        assertInstanceOf(IOException.class, refusal.getCause()).getMessage());
    assertEquals(0, requests.get());
  }
}
