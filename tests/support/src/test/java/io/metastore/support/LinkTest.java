package io.metastore.support;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.network.Direction;
import io.metastore.testkit.network.Link;
import io.metastore.testkit.network.LinkFault;
import io.metastore.testkit.storage.TestThreads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

class LinkTest {
  private EchoServer echo;
  private Link link;

  @BeforeEach
  void open() throws IOException {
    echo = EchoServer.start();
    link = Link.open(EchoServer.ANY, echo.address());
  }

  @AfterEach
  void close() throws IOException {
    link.close();
    echo.close();
  }

  private Socket connect() throws IOException {
    Socket socket = new Socket();
    socket.connect(link.address());
    socket.setSoTimeout((int) TestThreads.DEADLINE.toMillis());
    return socket;
  }

  private static int echoed(Socket socket, int value) throws IOException {
    socket.getOutputStream().write(value);
    return socket.getInputStream().read();
  }

  @Test
  void bytesPassBothWays() throws Exception {
    byte[] bytes = new byte[3_000_000];
    new Random(1).nextBytes(bytes);
    try (Socket socket = connect()) {
      Thread writer =
          Thread.ofVirtual()
              .start(
                  () -> {
                    try {
                      socket.getOutputStream().write(bytes);
                      socket.shutdownOutput();
                    } catch (IOException e) {
                      throw new IllegalStateException(e);
                    }
                  });
      assertArrayEquals(bytes, socket.getInputStream().readAllBytes());
      writer.join();
    }
    TestThreads.await("the connection ends", () -> link.connections() == 0);
  }

  @Test
  void connectionToAnAbsentTargetIsClosed() throws Exception {
    echo.close();
    try (Socket socket = connect()) {
      assertEnds(socket);
    }
  }

  @Test
  void cutResetsOldAndNewConnectionsUntilItIsHealed() throws Exception {
    try (Socket before = connect()) {
      assertEquals(7, echoed(before, 7));
      link.setFault(new LinkFault.Cut());
      assertEnds(before);
      try (Socket during = connect()) {
        assertEnds(during);
      }
      link.setFault(new LinkFault.None());
      try (Socket after = connect()) {
        assertEquals(8, echoed(after, 8));
      }
    }
  }

  @Test
  void bytesSentDuringASilenceArriveAfterIt() throws Exception {
    try (Socket before = connect()) {
      assertEquals(7, echoed(before, 7));
      link.setFault(new LinkFault.Silence());
      before.getOutputStream().write(8);
      try (Socket during = connect()) {
        during.getOutputStream().write(9);
        for (Socket socket : new Socket[] {before, during}) {
          assertSilent(socket);
        }
        link.setFault(new LinkFault.None());
        assertEquals(8, before.getInputStream().read());
        assertEquals(9, during.getInputStream().read());
      }
    }
  }

  @Test
  void bytesOfOneDirectionAreHeldBackAlone() throws Exception {
    try (ServerSocket target = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Link between =
            Link.open(EchoServer.ANY, (InetSocketAddress) target.getLocalSocketAddress());
        Socket near = new Socket(between.address().getAddress(), between.address().getPort());
        Socket far = target.accept()) {
      between.setFault(new LinkFault.OneWay(Direction.THERE));
      near.getOutputStream().write(1);
      far.getOutputStream().write(2);
      assertEquals(2, near.getInputStream().read());
      assertSilent(far);
      between.setFault(new LinkFault.OneWay(Direction.BACK));
      assertEquals(1, far.getInputStream().read());
      far.getOutputStream().write(3);
      assertSilent(near);
    }
  }

  private static void assertSilent(Socket socket) throws IOException {
    socket.setSoTimeout(50);
    assertThrows(SocketTimeoutException.class, () -> socket.getInputStream().read());
    socket.setSoTimeout((int) TestThreads.DEADLINE.toMillis());
  }

  @Test
  void delayAddsLatencyAndKeepsThroughput() throws Exception {
    Duration delay = Duration.ofMillis(200);
    byte[] bytes = new byte[3_000_000];
    try (Socket socket = connect();
        TestThreads threads = new TestThreads()) {
      assertEquals(7, echoed(socket, 7));
      link.setFault(new LinkFault.Delay(delay));
      long from = System.nanoTime();
      threads.run(
          () -> {
            socket.getOutputStream().write(bytes);
            return bytes;
          });
      assertEquals(bytes.length, socket.getInputStream().readNBytes(bytes.length).length);
      threads.join();
      long nanos = System.nanoTime() - from;
      assertTrue(nanos >= 2 * delay.toNanos(), () -> nanos + " ns there and back");
      // The relay reads 16 KB at a time. One delay after the other would take 36 s.
      assertTrue(nanos < 100 * delay.toNanos(), () -> nanos + " ns there and back");
    }
  }

  /** Repeated, as a port that is still open when close returns is so only for a moment. */
  @RepeatedTest(50)
  void closingEndsConnectionsAndListening() throws Exception {
    try (Socket socket = connect()) {
      assertEquals(7, echoed(socket, 7));
      link.close();
      link.close();
      assertEnds(socket);
    }
    TestThreads.await("no connection is left", () -> link.connections() == 0);
    assertThrows(IOException.class, this::connect);
  }

  private static void assertEnds(Socket socket) {
    try {
      assertEquals(-1, socket.getInputStream().read());
    } catch (SocketTimeoutException e) {
      throw new AssertionError("still open", e);
    } catch (IOException e) {
      // A reset ends the connection too.
    }
  }
}
