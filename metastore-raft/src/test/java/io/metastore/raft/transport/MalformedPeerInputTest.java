package io.metastore.raft.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import io.metastore.core.task.TaskScope;
import io.metastore.raft.TestTimer;
import io.metastore.testkit.storage.Seed;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Test of the peer port with random input from many connections. {@code -Dmetastore.port.inputs}
 * sets their number.
 */
@Tag("long")
final class MalformedPeerInputTest {
  private static final int INPUTS = Integer.getInteger("metastore.port.inputs", 2000);
  private static final int SENDERS = 64;
  private static final int CHECK_INTERVAL = 200;
  private static final int SILENCE_MAX_MILLIS = 100;
  private static final int FRAMES_MAX = 5;
  private static final int BODY_BYTES_MAX = 50;

  private static final Duration LONG = Duration.ofSeconds(30);
  private static final Greeting SERVER = new Greeting(7, 1);
  private static final Greeting CLIENT = new Greeting(7, 2);

  /** Greeting of a member, as {@link FrameSocket} writes it. */
  private static final byte[] GREETING =
      ByteBuffer.allocate(20).putInt(0x4d535002).putLong(7).putLong(2).array();

  /** Returns a greeting and frames. In half of the inputs, some bytes are changed. */
  private static byte[] input(Random random) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.writeBytes(GREETING);
    for (int i = random.nextInt(FRAMES_MAX); i > 0; i--) {
      byte[] body = new byte[random.nextInt(BODY_BYTES_MAX)];
      random.nextBytes(body);
      byte kind = (byte) (random.nextInt(RequestKind.values().length + 4) - 2);
      bytes.writeBytes(new Frame(kind, random.nextLong(), body).encoded());
    }
    byte[] input = bytes.toByteArray();
    for (int i = random.nextBoolean() ? 0 : random.nextInt(5); i > 0; i--) {
      input[random.nextInt(input.length)] = (byte) random.nextInt();
    }
    return input;
  }

  private static void send(InetSocketAddress to, byte[] input) {
    try (Socket socket = new Socket(to.getAddress(), to.getPort())) {
      socket.setSoTimeout(SILENCE_MAX_MILLIS);
      socket.getOutputStream().write(input);
      socket.shutdownOutput();
      socket.getInputStream().readNBytes(1 << 16);
    } catch (IOException e) {
      // The port has ended the connection, or waits for more.
    }
  }

  private static void askAsMember(PeerLink link, InetSocketAddress port)
      throws InterruptedException, ExecutionException {
    byte[] question = {1, 2, 3};
    PeerAddress address = PeerAddress.anyMemberAt("127.0.0.1:" + port.getPort());
    assertArrayEquals(question, link.ask(address, RequestKind.QUESTION, question, LONG).get());
  }

  @Test
  void noInputDisturbsOtherMembers() throws Exception {
    long seed = Seed.random("MalformedPeerInputTest").nextLong();
    AtomicInteger left = new AtomicInteger(INPUTS);
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (PeerListener listener =
            PeerListener.open(
                "test",
                List.of(any),
                LocalPeer.unsecured(SERVER),
                (from, kind, body) -> CompletableFuture.completedFuture(body));
        PeerLink link = new PeerLink("test", LocalPeer.unsecured(CLIENT), TestTimer.SHARED, LONG);
        TaskScope senders = TaskScope.open("senders")) {
      askAsMember(link, listener.address());
      for (int i = 0; i < SENDERS; i++) {
        Random random = new Random(seed + i);
        senders.forkPlatform(
            "sender",
            () -> {
              for (int n = left.decrementAndGet(); n >= 0; n = left.decrementAndGet()) {
                send(listener.address(), input(random));
                if (n % CHECK_INTERVAL == 0) {
                  askAsMember(link, listener.address());
                }
              }
            });
      }
      senders.join();
    }
  }
}
