package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Members of one cluster, each of which is a {@link ServerProcess}. A member has a folder and
 * ports, which stay when it restarts. Only the addresses may be read by several threads.
 */
public final class ServerProcesses implements AutoCloseable {
  /** Names of the usual three members. */
  public static final List<String> THREE = List.of("n1", "n2", "n3");

  /** Way to start a member without waiting for it, such as {@link ServerProcess#launchEtcd}. */
  @FunctionalInterface
  public interface Launcher {
    /** Starts a member. */
    ServerProcess launch(Path folder, int clientPort, String... flags) throws IOException;
  }

  private final Path root;
  private final UnaryOperator<String> peerUrls;
  private final Map<String, Integer> clientPorts = new ConcurrentHashMap<>();
  private final Map<String, ServerProcess> newest = new LinkedHashMap<>();
  private final List<ServerProcess> launched = new ArrayList<>();
  private final StringBuilder earlierLogs = new StringBuilder();
  // Only the test's thread uses it.
  private List<String> names;

  private ServerProcesses(Path root, List<String> names, UnaryOperator<String> peerUrls) {
    this.root = root;
    this.names = List.copyOf(names);
    this.peerUrls = peerUrls;
  }

  /** Plans a cluster, and starts no member. Each member gets a folder with its name. */
  public static ServerProcesses plan(Path root, List<String> names) {
    return plan(root, names, name -> "http://127.0.0.1:" + peerPort(root, name));
  }

  /** Plans a cluster whose members reach each other at other URLs than those of their ports. */
  public static ServerProcesses plan(
      Path root, List<String> names, UnaryOperator<String> peerUrls) {
    return new ServerProcesses(root, names, peerUrls);
  }

  /** Plans a cluster whose peer URLs have TLS. The test passes the flags for it to each member. */
  public static ServerProcesses planWithPeerTls(Path root, List<String> names) {
    return plan(root, names, name -> "https://127.0.0.1:" + peerPort(root, name));
  }

  private static String peerPort(Path root, String name) {
    try {
      return ServerProcess.peerPort(Files.createDirectories(root.resolve(name)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the members in {@code --initial-cluster}. */
  public List<String> names() {
    return names;
  }

  /** Sets the members in {@code --initial-cluster} for later starts. */
  public void list(Collection<String> members) {
    names = List.copyOf(members);
  }

  /** Returns the folder of a member, which exists. */
  public Path folder(String name) throws IOException {
    return Files.createDirectories(root.resolve(name));
  }

  /** Returns the data directory of a member. */
  public Path data(String name) {
    return root.resolve(name).resolve("data");
  }

  /** Returns a member's port for clients, also before its start. */
  public int clientPort(String name) {
    return clientPorts.computeIfAbsent(name, _ -> FreePorts.next());
  }

  /** Returns the URL of a member for the other members. */
  public String peerUrl(String name) {
    return peerUrls.apply(name);
  }

  /** Returns the value of {@code --initial-cluster}. */
  public String initialCluster() {
    return names.stream().map(name -> name + "=" + peerUrl(name)).collect(Collectors.joining(","));
  }

  /** Starts a member with its present data, without waiting for it. */
  public ServerProcess launch(String name, String... flags) throws IOException {
    return launch(name, Map.of(), flags);
  }

  /** Starts a member with environment variables, without waiting for it. */
  public ServerProcess launch(String name, Map<String, String> environment, String... flags)
      throws IOException {
    return launch(
        name, (folder, port, all) -> ServerProcess.launch(folder, port, environment, all), flags);
  }

  /** Starts a member in another way. A flag of the test replaces the same flag of this class. */
  public ServerProcess launch(String name, Launcher launcher, String... flags) throws IOException {
    ServerProcess earlier = newest.get(name);
    if (earlier != null) {
      earlierLogs.append("--- " + name + ", an earlier run\n" + earlier.errors());
    }
    List<String> all =
        new ArrayList<>(List.of("--name=" + name, "--initial-cluster=" + initialCluster()));
    all.addAll(List.of(flags));
    ServerProcess process =
        launcher.launch(folder(name), clientPort(name), all.toArray(String[]::new));
    launched.add(process);
    newest.put(name, process);
    return process;
  }

  /** Returns the newest process of a member, which may have ended. */
  public ServerProcess process(String name) {
    return Objects.requireNonNull(newest.get(name), name);
  }

  /** Returns the members that were started, in the order of their first starts. */
  public List<String> started() {
    return List.copyOf(newest.keySet());
  }

  /** Returns the members whose processes run. */
  public List<String> running() {
    return started().stream().filter(name -> process(name).isAlive()).toList();
  }

  /** Waits until each listed member reports that it serves clients. */
  public void awaitServing() throws Exception {
    for (String name : names) {
      process(name).awaitServing();
    }
  }

  /** Waits until {@code /readyz} of a member without TLS succeeds. Fails if the member ends. */
  public void awaitReady(String name) {
    try {
      Await.until(name + " is ready", () -> isReady(name));
    } catch (AssertionError e) {
      printThreadsOfUnready();
      throw e;
    }
  }

  private boolean isReady(String name) {
    assertTrue(process(name).isAlive(), name + " has ended");
    try {
      return TestServer.http(clientPort(name), "GET", "/readyz").status() == 200;
    } catch (IOException | RuntimeException e) {
      return false; // It does not listen yet.
    }
  }

  /** Prints the stacks of each running member that has never been ready. */
  void printThreadsOfUnready() {
    for (String name : running()) {
      try {
        if (!process(name).errors().contains("ready to serve client requests")) {
          process(name).printThreads();
          System.out.println("--- threads of " + name + "\n" + process(name).output());
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Stops a member with SIGTERM. It must end with exit code 0. */
  public void stop(String name) throws InterruptedException {
    process(name).terminate();
    assertEquals(0, process(name).exitCode());
  }

  /** Returns the logs of all runs of all members. */
  public String logs() throws IOException {
    StringBuilder all = new StringBuilder(earlierLogs);
    for (String name : started()) {
      all.append("--- " + name + "\n" + process(name).errors());
    }
    return all.toString();
  }

  @Override
  public void close() {
    launched.forEach(ServerProcess::close);
  }
}
