package io.metastore.app.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.metastore.app.TestServer;
import io.metastore.app.config.value.LogFormat;
import io.metastore.app.config.value.LogLevel;
import io.metastore.app.differential.OurNode;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.logging.Logging;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.task.TaskScope;
import io.metastore.testkit.network.FreePorts;
import io.metastore.testkit.storage.Seed;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Test of a whole server with random input from many clients, with and without TLS. {@code
 * -Dmetastore.port.inputs} sets the number of inputs.
 */
@Tag("long")
final class MalformedInputTest {
  private static final int INPUTS = Integer.getInteger("metastore.port.inputs", 2000);
  private static final int SENDERS = 64;

  /** Inputs after which another client must be served. */
  private static final int CHECK_INTERVAL = 10;

  private static final int SILENCE_MAX_MILLIS = 100;

  /** Heap that the server may use more after the inputs: for what they wrote, and for caches. */
  private static final long GROWTH_BYTES_MAX = 64 << 20;

  /** Lines that say that the server has a problem, and not its clients. */
  private static final class Errors extends AppenderBase<ILoggingEvent> {
    private final Queue<String> lines = new ConcurrentLinkedQueue<>();

    @Override
    protected void append(ILoggingEvent line) {
      if (line.getLevel() == Level.ERROR) {
        lines.add(line + " " + line.getKeyValuePairs());
      }
    }
  }

  @TempDir private Path folder;

  /** Sends everything, and waits until the server closes the connection or has nothing to say. */
  private static void send(int port, byte[] input, boolean waits) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(SILENCE_MAX_MILLIS);
      socket.getOutputStream().write(input);
      if (waits) {
        socket.getInputStream().readNBytes(16);
      }
      socket.shutdownOutput();
      socket.getInputStream().readNBytes(1 << 16);
    } catch (IOException e) {
      // The server has disconnected the client, or waits for more.
    }
  }

  private static long usedBytes() {
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    memory.gc();
    return memory.getHeapMemoryUsage().getUsed();
  }

  private static void readAsOtherClient(ManagedChannel channel, int port) throws IOException {
    assertEquals(200, TestServer.http(port, "GET", "/version").status());
    assertTrue(
        KVGrpc.newBlockingStub(channel)
            .withDeadlineAfter(300, TimeUnit.SECONDS)
            .range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build())
            .hasHeader());
  }

  @Test
  void noInputHarmsTheServer() throws Exception {
    Logging.start(
        LogLevel.ERROR,
        LogFormat.CONSOLE,
        List.of("stderr"),
        null); // one line for each input is too much
    Errors errors = new Errors();
    Logger root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    List<Integer> ports = List.of(FreePorts.next(), FreePorts.next());
    String urls = "https://127.0.0.1:" + ports.getFirst() + ",http://127.0.0.1:" + ports.getLast();
    long seed = Seed.random("MalformedInputTest").nextLong();
    Map<String, String> settings = Map.of("listen-client-urls", urls, "auto-tls", "true");
    try (OurNode server = OurNode.start(folder, "memory", settings)) {
      ManagedChannel channel =
          NettyChannelBuilder.forAddress(server.address().getHostString(), ports.getLast())
              .usePlaintext()
              .build();
      errors.start();
      root.addAppender(errors);
      readAsOtherClient(channel, ports.getLast());
      long usedBytes = usedBytes();
      AtomicInteger left = new AtomicInteger(INPUTS);
      try (TaskScope senders = TaskScope.open("senders")) {
        for (int i = 0; i < SENDERS; i++) {
          Random random = new Random(seed + i);
          RandomInput inputs = new RandomInput(random);
          senders.forkPlatform(
              "sender",
              () -> {
                for (int n = left.decrementAndGet(); n >= 0; n = left.decrementAndGet()) {
                  send(ports.get(random.nextInt(2)), inputs.next(), random.nextInt(4) == 0);
                  if (n % CHECK_INTERVAL == 0) {
                    readAsOtherClient(channel, ports.getLast());
                  }
                }
              });
        }
        senders.join();
      } finally {
        root.detachAppender(errors);
        channel.shutdownNow();
      }
      long growthBytes = usedBytes() - usedBytes;
      assertTrue(growthBytes < GROWTH_BYTES_MAX, () -> growthBytes + " bytes more");
    }
    assertEquals(List.of(), List.copyOf(errors.lines));
  }
}
