package io.metastore.app;

import io.metastore.testkit.ShortJvm;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/**
 * Packed server in a process of its own, on free ports. It is ready when {@link #start} returns.
 * Its output is in files in the folder of the server.
 */
public final class ServerProcess implements AutoCloseable {
  /**
   * JVM options for a server that runs for seconds only. With the method profiles in the start
   * cache it would compile more than it needs. Its code cache has the size that it has with both
   * compilers, because a small one causes collections.
   */
  public static final String JAVA_OPTIONS =
      ShortJvm.OPTIONS
          + " -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining -Dmetastore.warm-up="
          + " -XX:ReservedCodeCacheSize=240m";

  /** Longest time to wait, in seconds. Only a failing test reaches it, even on a slow machine. */
  public static final long DEADLINE_SECONDS = 300;

  /** Longer than the default of 7 s, which a busy machine can exceed. */
  private static final String REQUEST_MILLIS_MAX = "60000";

  private static final Duration DUMP_MAX = Duration.ofSeconds(20);

  private final Process process;
  private final Path folder;
  private final int clientPort;

  private ServerProcess(Process process, Path folder, int clientPort) {
    this.process = process;
    this.folder = folder;
    this.clientPort = clientPort;
  }

  /** Starts a server with its data in a folder, and waits until it serves. */
  public static ServerProcess start(Path folder, String... flags) throws Exception {
    return start(folder, Map.of(), flags);
  }

  /** Starts a server with environment variables, and waits until it serves. */
  static ServerProcess start(Path folder, Map<String, String> environment, String... flags)
      throws Exception {
    return serving(launch(folder, FreePorts.next(), environment, flags));
  }

  /** Starts a server with the port and data of an earlier one, and waits until it serves. */
  public static ServerProcess restart(Path folder, int clientPort, String... flags)
      throws Exception {
    return serving(launch(folder, clientPort, Map.of(), flags));
  }

  private static ServerProcess serving(ServerProcess server) throws Exception {
    server.awaitServing();
    return server;
  }

  /** Waits until the server reports that it serves clients. */
  public void awaitServing() throws Exception {
    await(() -> output().contains("Try "), "serve");
  }

  /** Waits until the log contains a text. */
  public void awaitLine(String text) throws Exception {
    await(() -> errors().contains(text), "log " + text);
  }

  private void await(Callable<Boolean> condition, String what) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(DEADLINE_SECONDS);
    while (!condition.call()) {
      // The last thing that the process does may be what is awaited.
      boolean inVain = process.waitFor(20, TimeUnit.MILLISECONDS) && !condition.call();
      if (inVain || System.nanoTime() > deadline) {
        printThreads();
        close();
        throw new IllegalStateException("does not " + what + ": " + errors() + output());
      }
    }
  }

  /** Makes a server that still runs add the stacks of its threads to its standard output. */
  void printThreads() throws IOException, InterruptedException {
    if (process.isAlive()) {
      signal("QUIT");
      long end = System.nanoTime() + DUMP_MAX.toNanos();
      while (!output().contains("JNI global refs") && System.nanoTime() - end < 0) {
        if (process.waitFor(20, TimeUnit.MILLISECONDS)) {
          return;
        }
      }
    }
  }

  /** Starts a server on a port without waiting for it. */
  public static ServerProcess launch(
      Path folder, int clientPort, Map<String, String> environment, String... flags)
      throws IOException {
    return launch(List.of(), folder, clientPort, environment, flags);
  }

  /** Starts a server by a wrapper, which is a command that executes its arguments. */
  public static ServerProcess launch(
      List<String> wrapper,
      Path folder,
      int clientPort,
      Map<String, String> environment,
      String... flags)
      throws IOException {
    List<String> command = new ArrayList<>(wrapper);
    command.addAll(List.of(Command.metastore("serve")));
    return launch(command, environment, folder, clientPort, flags);
  }

  /** Starts a server of the distribution in a folder, without waiting for it. */
  public static ServerProcess launchRelease(
      Path release, Path folder, int clientPort, String... flags) throws IOException {
    return launch(
        List.of(release.resolve("bin/metastore").toString(), "serve"),
        Map.of(
            // For a distribution without a runtime.
            "JAVA_HOME", System.getProperty("java.home"), "METASTORE_JAVA_OPTS", JAVA_OPTIONS),
        folder,
        clientPort,
        flags);
  }

  /**
   * Starts an etcd server instead of MetaStore, without waiting for it. If the folder has a file
   * {@code hosts}, the server gets a mount namespace with it as {@code /etc/hosts}.
   */
  public static ServerProcess launchEtcd(Path folder, int clientPort, String... flags)
      throws IOException {
    List<String> more = new ArrayList<>(List.of(flags));
    more.add("--advertise-client-urls=http://127.0.0.1:" + clientPort);
    Path hosts = folder.resolve("hosts");
    String script = "mount --bind \"$0\" /etc/hosts && exec etcd \"$@\"";
    List<String> start =
        Files.exists(hosts)
            ? List.of("unshare", "--map-root-user", "--mount", "sh", "-c", script, hosts.toString())
            : List.of("etcd");
    return launch(start, Map.of(), folder, clientPort, more.toArray(String[]::new));
  }

  /** Starts this build under the name etcd, without waiting for it. */
  static ServerProcess launchAsEtcd(Path folder, int clientPort, String... flags)
      throws IOException {
    return launchAsEtcd(Command.home(), folder, clientPort, flags);
  }

  /** Starts a distribution under the name etcd, without waiting for it. */
  static ServerProcess launchAsEtcd(Path release, Path folder, int clientPort, String... flags)
      throws IOException {
    return launch(
        List.of(release.resolve("bin/etcd").toString()),
        Map.of("JAVA_HOME", System.getProperty("java.home"), "METASTORE_JAVA_OPTS", JAVA_OPTIONS),
        folder,
        clientPort,
        flags);
  }

  /** Starts a server by a command, without waiting for it. */
  static ServerProcess launch(
      List<String> start,
      Map<String, String> environment,
      Path folder,
      int clientPort,
      String... flags)
      throws IOException {
    List<String> command = new ArrayList<>(start);
    command.add("--data-dir=" + folder.resolve("data"));
    command.add("--listen-client-urls=http://127.0.0.1:" + clientPort);
    command.add("--listen-peer-urls=http://127.0.0.1:" + peerPort(folder));
    command.addAll(List.of(flags));
    Map<String, String> variables = new HashMap<>();
    if (Arrays.stream(flags).noneMatch(flag -> flag.startsWith("--initial-cluster="))) {
      // Clients of a cluster wait so long for a write that an election loses.
      variables.put("METASTORE_REQUEST_TIMEOUT", REQUEST_MILLIS_MAX);
    }
    variables.putAll(environment);
    Process process =
        Command.prepare(folder, variables, command.toArray(String[]::new))
            .redirectOutput(folder.resolve("output").toFile())
            .redirectError(folder.resolve("errors").toFile())
            .start();
    return new ServerProcess(process, folder, clientPort);
  }

  /**
   * Returns the peer port of a folder. It never changes, because the peer URL determines the
   * identity.
   */
  public static String peerPort(Path folder) throws IOException {
    Path kept = folder.resolve("peer-port");
    if (Files.notExists(kept)) {
      Files.writeString(kept, String.valueOf(FreePorts.next()));
    }
    return Files.readString(kept);
  }

  /** Returns the host and port for clients. */
  public String endpoint() {
    return "127.0.0.1:" + clientPort;
  }

  /** Returns the standard output so far. */
  public String output() throws IOException {
    return text("output");
  }

  /** Returns the standard error so far. */
  public String errors() throws IOException {
    return text("errors");
  }

  private String text(String file) throws IOException {
    // The last character may not be complete yet.
    return new String(Files.readAllBytes(folder.resolve(file)), StandardCharsets.UTF_8);
  }

  /**
   * Returns the lines of the log so far, except those that a busy machine can cause at any time.
   */
  public List<String> log() throws IOException {
    return errors()
        .lines()
        .filter(line -> !line.contains("disk stalls") && !line.contains("disk works again"))
        .filter(line -> !line.contains("slow request"))
        .toList();
  }

  /** Returns the port for clients. */
  public int clientPort() {
    return clientPort;
  }

  /** Returns true while the process runs. */
  public boolean isAlive() {
    return process.isAlive();
  }

  /** Returns the process id. */
  public long pid() {
    return process.pid();
  }

  /** Sends a signal by its name, such as STOP. */
  public void signal(String name) throws IOException, InterruptedException {
    Process kill =
        new ProcessBuilder("kill", "-" + name, String.valueOf(pid())).inheritIO().start();
    if (kill.waitFor() != 0) {
      throw new IllegalStateException(name + " not sent to " + pid());
    }
  }

  /** Sends SIGTERM. */
  public void terminate() {
    process.destroy();
  }

  /** Sends SIGKILL and waits until the process has ended. */
  public void kill() throws InterruptedException {
    process.destroyForcibly();
    exitCode();
  }

  /** Waits until the process has ended. Returns the exit code. */
  public int exitCode() throws InterruptedException {
    if (!process.waitFor(DEADLINE_SECONDS, TimeUnit.SECONDS)) {
      throw new IllegalStateException("still running: " + process.info());
    }
    return process.exitValue();
  }

  @Override
  public void close() {
    Command.kill(process);
  }
}
