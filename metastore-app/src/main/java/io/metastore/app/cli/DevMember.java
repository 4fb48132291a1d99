package io.metastore.app.cli;

import io.metastore.api.file.ClosedFolders;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Member of a cluster on this machine, in a process with the same JVM and options as this one.
 * Thread-safe.
 */
final class DevMember {
  /** Descriptor through which {@code bin/metastore} names the distribution's folder (ADR 8). */
  private static final Path DISTRIBUTION = Path.of("/proc/self/fd/7");

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration RESPONSE_MAX = Duration.ofSeconds(5);
  private static final int HTTP_OK = 200;
  private static final int LINE_BYTES_MAX = 2000;

  private final String name;
  private final Path folder;
  private final int clientPort;
  private final DevSecurity security;
  private final List<String> arguments;
  private final Object lock = new Object();

  // Written under the lock. Null before the first start and after stop().
  private volatile @Nullable Process process;
  private volatile boolean closed;
  // Size of the log in bytes at the last start.
  private volatile long logBegin;

  /**
   * Creates a member that is not running.
   *
   * @param folder folder for its data and its log
   * @param clientPort client port; the peer port is one higher
   * @param security security of both ports
   * @param flags other flags that all members have
   */
  DevMember(String name, Path folder, int clientPort, DevSecurity security, List<String> flags) {
    this.name = name;
    this.folder = folder;
    this.clientPort = clientPort;
    this.security = security;
    List<String> all = new ArrayList<>();
    all.add("serve");
    all.add("--name=" + name);
    all.add("--data-dir=" + folder.resolve("data"));
    all.add("--listen-client-urls=" + clientUrl());
    all.add("--listen-peer-urls=" + peerUrl());
    all.addAll(security.memberFlags());
    all.addAll(flags);
    arguments = List.copyOf(all);
  }

  String name() {
    return name;
  }

  Path log() {
    return folder.resolve("log");
  }

  /** Returns the address for a client, which takes it for one without TLS if it has no scheme. */
  String endpoint() {
    return security.tls().isPresent() ? clientUrl() : "127.0.0.1:" + clientPort;
  }

  String clientUrl() {
    return security.url(clientPort);
  }

  /** Returns the URL for the other members of a member with a client port. */
  static String peerUrl(DevSecurity security, int clientPort) {
    return security.url(clientPort + 1);
  }

  String peerUrl() {
    return peerUrl(security, clientPort);
  }

  /** Returns the arguments of {@code metastore} that start the member. */
  List<String> arguments() {
    return arguments;
  }

  /** Starts the process, unless {@link #terminate} was called. */
  void start() throws IOException {
    ClosedFolders.create(folder);
    List<String> command = new ArrayList<>(ownCommand());
    command.addAll(arguments);
    synchronized (lock) {
      if (!closed) {
        logBegin = Files.exists(log()) ? Files.size(log()) : 0;
        process =
            new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                .start();
      }
    }
  }

  /** Returns the command line of this process up to {@code dev}. */
  private static List<String> ownCommand() throws IOException {
    List<String> command = new ArrayList<>();
    if (System.getProperty("jdk.module.path", "").startsWith(DISTRIBUTION + "/")) {
      // A child of the JVM inherits no descriptors, so a shell opens this one again.
      String folder = DISTRIBUTION.toRealPath().toString();
      command.addAll(List.of("/bin/sh", "-c", "exec \"$@\" 7<\"$0\"", folder));
    }
    command.add(ProcessHandle.current().info().command().orElseThrow(DevMember::unknown));
    for (String argument : ownArguments()) {
      if (argument.equals("dev")) {
        return command;
      }
      command.add(argument);
    }
    throw unknown();
  }

  private static List<String> ownArguments() throws IOException {
    // On Linux, ProcessHandle has no arguments if they take more than 4 KB. Only Linux has the
    // file.
    Path file = Path.of("/proc/self/cmdline");
    if (!Files.exists(file)) {
      return List.of(ProcessHandle.current().info().arguments().orElseThrow(DevMember::unknown));
    }
    List<String> words = List.of(Files.readString(file).split("\0", -1));
    return words.subList(1, words.size());
  }

  private static IOException unknown() {
    return new IOException(
        "cannot find out the command line of this process; dev needs Linux or macOS");
  }

  /** Returns the exit code, above 128 if a signal ended the process; empty while it runs. */
  Optional<Integer> exitCode() {
    return Optional.ofNullable(process)
        .filter(started -> !started.isAlive())
        .map(Process::exitValue);
  }

  /**
   * Waits until the member answers linearizable reads. Returns false after the timeout or if the
   * process has ended.
   */
  boolean awaitReady(Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (System.nanoTime() - deadline < 0) {
      if (isReady()) {
        return true;
      }
      Process current = process;
      if (current == null || current.waitFor(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
        return false;
      }
    }
    return false;
  }

  private boolean isReady() {
    try {
      HttpURLConnection connection =
          (HttpURLConnection) URI.create(clientUrl() + "/readyz").toURL().openConnection();
      security.secure(connection);
      connection.setConnectTimeout((int) RESPONSE_MAX.toMillis());
      connection.setReadTimeout((int) RESPONSE_MAX.toMillis());
      try {
        return connection.getResponseCode() == HTTP_OK;
      } finally {
        connection.disconnect();
      }
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Returns the last line of the log since the last start; empty if there is none. Indented lines
   * do not count, because they are parts of an event.
   */
  String lastLine() throws IOException {
    try (FileChannel file = FileChannel.open(log())) {
      ByteBuffer end = ByteBuffer.allocate(LINE_BYTES_MAX);
      file.read(end, Math.max(logBegin, file.size() - LINE_BYTES_MAX));
      String text = new String(end.array(), 0, end.position(), StandardCharsets.UTF_8);
      return text.lines()
          .filter(line -> !line.isBlank() && !line.startsWith(" "))
          .reduce("", (before, line) -> line);
    }
  }

  /**
   * Runs a task if the current process ends by itself.
   *
   * @return completes after the end of the process and the task
   */
  CompletableFuture<Void> whenEnded(Runnable task) {
    Process current = process;
    if (current == null) {
      return new CompletableFuture<>();
    }
    return current
        .onExit()
        .thenRun(
            () -> {
              if (!closed && current.equals(process)) {
                task.run();
              }
            });
  }

  /** Stops the process. The member can be started again. */
  void stop(Duration timeout) {
    Process stopped;
    synchronized (lock) {
      stopped = process;
      process = null;
    }
    if (stopped != null) {
      stopped.destroy();
      awaitEnd(stopped, timeout);
    }
  }

  /** Sends the process a signal to stop. The member cannot be started again. */
  void terminate() {
    synchronized (lock) {
      closed = true;
      if (process != null) {
        process.destroy();
      }
    }
  }

  /** Waits until the process has ended, and kills it after the timeout. */
  void awaitEnd(Duration timeout) {
    Process current = process;
    if (current != null) {
      awaitEnd(current, timeout);
    }
  }

  private static void awaitEnd(Process started, Duration timeout) {
    try {
      if (!started.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
        started.destroyForcibly();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      started.destroyForcibly();
    }
  }
}
