package io.metastore.app.extremes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.ManagedChannel;
import io.metastore.app.ServerProcess;
import io.metastore.testkit.network.FreePorts;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Member at the smallest memory limit. Thread-safe. */
final class Member implements AutoCloseable {
  static final long LIMIT_BYTES = 384L << 20;
  static final long HEAP_BYTES = LIMIT_BYTES * 2 / 5;

  private static final Pattern ANONYMOUS = Pattern.compile("RssAnon:\\s+(\\d+) kB");
  private static final int LOG_LINES = 30;
  private static final long PAUSE_MILLIS = 300;

  /** The long timeout leaves few writes with an unknown outcome, also on a busy machine. */
  private static final List<String> FIXED_FLAGS =
      List.of("--memory-limit=384MiB", "--request-timeout=30000", "--bcrypt-cost=4");

  private final String name;
  private final Path folder;
  private final String initialCluster;
  private final Map<String, String> environment;
  private final int port = FreePorts.next();
  private final LongAccumulator peakMib = new LongAccumulator(Math::max, 0);

  /** With a thread of its own, a small put does not wait behind a crowd in the test's process. */
  private final EventLoopGroup thread =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

  private final ManagedChannel channel =
      Connection.to(port, false).eventLoopGroup(thread).channelType(NioSocketChannel.class).build();

  /** Held while the process is paused or replaced. */
  private final ReentrantLock control = new ReentrantLock();

  private volatile Flags flags;
  private volatile ServerProcess process;
  private volatile long stoppedPid;
  private volatile boolean restarted;

  /** Length of the log at the end of the previous step. */
  private volatile int oldLogChars;

  /** Starts a member without waiting for it. */
  Member(
      String name, Path folder, String initialCluster, Map<String, String> environment, Flags flags)
      throws IOException {
    this.name = name;
    this.folder = folder;
    this.initialCluster = initialCluster;
    this.environment = environment;
    this.flags = flags;
    process = launch();
  }

  private ServerProcess launch() throws IOException {
    List<String> all = new ArrayList<>(FIXED_FLAGS);
    all.add("--name=" + name);
    all.add("--initial-cluster=" + initialCluster);
    all.addAll(flags.arguments());
    return ServerProcess.launch(folder, port, environment, all.toArray(String[]::new));
  }

  /** Ends the process, starts another one, and waits until that serves. */
  void restart(boolean kill, Flags next) throws Exception {
    checkAlive();
    control.lock();
    try {
      restarted = true;
      stoppedPid = process.pid();
      if (kill) {
        process.kill();
      } else {
        process.terminate();
        assertEquals(0, process.exitCode(), "exit code of " + name);
      }
      flags = next;
      process = launch();
      awaitServing();
    } finally {
      control.unlock();
    }
  }

  /** Stops the process, releases some clients, and lets the process continue a moment later. */
  void pause(Runnable release) throws Exception {
    control.lock();
    try {
      process.signal("STOP");
      release.run();
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      process.signal("CONT");
    } finally {
      control.unlock();
    }
  }

  void awaitServing() throws Exception {
    process.awaitServing();
  }

  void checkAlive() throws InterruptedException {
    ServerProcess current = process;
    if (!current.isAlive() && current.pid() != stoppedPid) {
      throw new AssertionError(name + " has ended with exit code " + current.exitCode());
    }
  }

  /** Returns true if the member has a documented reason to end calls or connections. */
  boolean mayDisconnect() throws IOException {
    return restarted
        || process.errors().indexOf("call ended, because", oldLogChars) >= 0
        || refusesConnections();
  }

  /** Returns true if connections have filled their memory. The log says so only once a minute. */
  boolean refusesConnections() {
    try {
      return process.errors().contains("--memory-limit is too low for more connections");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  boolean isAlive() {
    return process.isAlive();
  }

  boolean isRestarted() {
    return restarted;
  }

  /** Declares that all clients have reconnected, so that no earlier event excuses an error. */
  void reconnected() throws IOException {
    oldLogChars = process.errors().length();
    restarted = false;
  }

  Path folder() {
    return folder;
  }

  Flags flags() {
    return flags;
  }

  int port() {
    return port;
  }

  /** Returns the connection that is not part of any crowd. */
  ManagedChannel channel() {
    return channel;
  }

  /** Records the memory that the system cannot take back from the process. Only Linux tells it. */
  void sampleMemory() {
    try {
      Matcher line =
          ANONYMOUS.matcher(Files.readString(Path.of("/proc/" + process.pid() + "/status")));
      if (line.find()) {
        peakMib.accumulate(Long.parseLong(line.group(1)) >> 10);
      }
    } catch (IOException expected) {
      // The process is being replaced, or this is not Linux.
    }
  }

  /** Returns the largest sample since the last call. */
  long takePeakMib() {
    return peakMib.getThenReset();
  }

  Duration processorTime() {
    return ProcessHandle.of(process.pid())
        .flatMap(running -> running.info().totalCpuDuration())
        .orElse(Duration.ZERO);
  }

  /** Returns the last lines of the log, for the report of a failure. */
  String lastLines() throws IOException, InterruptedException {
    List<String> log = process.log().stream().filter(line -> !line.startsWith("\tat ")).toList();
    String lines = String.join("\n", log.subList(Math.max(0, log.size() - LOG_LINES), log.size()));
    // The JVM prints the reason of its end to standard output.
    String last = process.output().lines().reduce("", (before, line) -> line);
    String state =
        process.isAlive() ? " runs" : " has ended with " + process.exitCode() + ": " + last;
    return name + state + "\n" + lines.indent(2);
  }

  @Override
  public void close() {
    channel.shutdownNow();
    process.close();
    var _ = thread.shutdownGracefully();
  }

  @Override
  public String toString() {
    return name;
  }
}
