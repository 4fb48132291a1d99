package io.metastore.app.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.app.Command;
import io.metastore.app.ServerProcesses;
import io.metastore.app.TestServer;
import io.metastore.core.tls.KeyFiles;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Three server processes that require certificates of clients and peers, with metrics ports. */
public final class TlsCluster implements AutoCloseable {
  /** Settings of a member, which stay when it restarts. */
  public record Member(
      String name, Path folder, KeyFiles keys, int clientPort, String peerUrl, int metricsPort) {
    /** Returns the URL for clients. */
    public String clientUrl() {
      return "https://127.0.0.1:" + clientPort;
    }
  }

  private static final int ATTEMPTS_MAX = 5;
  private static final Pattern UNANSWERED =
      Pattern.compile("(?i)deadline|in time|timed out|not? answer|no leader|leader changed");

  private final Path folder;
  private final Authority authority;
  private final KeyFiles client;
  private final List<Member> members = new ArrayList<>();
  private final Set<Member> running = new HashSet<>();
  private final ServerProcesses processes;

  /** Prepares a cluster in a folder, without starting it. */
  public TlsCluster(Path folder) throws IOException {
    this.folder = folder;
    this.authority = new Authority(folder, "ca");
    this.client = authority.client("client");
    this.processes = ServerProcesses.planWithPeerTls(folder, ServerProcesses.THREE);
    for (String name : processes.names()) {
      members.add(plan(name));
    }
  }

  private Member plan(String name) throws IOException {
    return new Member(
        name,
        processes.folder(name),
        authority.member(name),
        processes.clientPort(name),
        processes.peerUrl(name),
        FreePorts.next());
  }

  /** Returns all members, also those that do not run. */
  public List<Member> members() {
    return List.copyOf(members);
  }

  /** Returns the file with the certificate of the CA. */
  public Path authority() {
    return authority.certificate();
  }

  /** Returns the certificate and key of a client. */
  public KeyFiles client() {
    return client;
  }

  /** Returns the flags that say who a member is, for a start or a restore. */
  public List<String> identity(Member member) {
    return List.of(
        "--name=" + member.name(),
        "--data-dir=" + member.folder().resolve("data"),
        "--initial-advertise-peer-urls=" + member.peerUrl(),
        "--initial-cluster=" + processes.initialCluster());
  }

  /** Starts the members that do not run, and waits until all serve. */
  public void start(String... flags) throws Exception {
    for (Member member : members) {
      if (running.add(member)) {
        launch(member, flags);
      }
    }
    processes.awaitServing();
  }

  /** Adds a replica, and waits until it serves. It is not among the {@link #members}. */
  public Member startReplica(String name) throws Exception {
    Member replica = plan(name);
    // An election may fail the call, before or after it has taken effect.
    String[] add = {"member", "add", name, "--learner", "--peer-urls=" + replica.peerUrl()};
    Await.until("the replica is added", () -> isAdded(add));
    running.add(replica);
    // With the default timeout, a pause of the machine would make the replica refuse calls.
    launch(replica, "--replica", "--request-timeout=120000");
    processes.process(name).awaitServing();
    return replica;
  }

  private boolean isAdded(String... add) {
    try {
      Command run = tryCall(add);
      return run.exitCode() == 0 || run.errors().contains("already exists");
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private void launch(Member member, String... flags) throws IOException {
    List<String> all = new ArrayList<>(identity(member));
    all.add("--listen-client-urls=" + member.clientUrl());
    all.add("--advertise-client-urls=" + member.clientUrl());
    all.add("--listen-peer-urls=" + member.peerUrl());
    all.add("--listen-metrics-urls=http://127.0.0.1:" + member.metricsPort());
    for (String side : List.of("--", "--peer-")) {
      all.add(side + "cert-file=" + member.keys().certificate());
      all.add(side + "key-file=" + member.keys().key());
      all.add(side + "trusted-ca-file=" + authority());
      all.add(side + "client-cert-auth=true");
    }
    all.addAll(List.of(flags));
    processes.launch(member.name(), all.toArray(String[]::new));
  }

  /** Waits until a member says that it is the leader, and returns it. */
  public Member leader() {
    return Await.answer(
        "a leader", () -> running.stream().filter(TlsCluster::leads).findAny().orElseThrow());
  }

  private static boolean leads(Member member) {
    try {
      return TestServer.http(member.metricsPort(), "GET", "/metrics")
          .body()
          .contains("\netcd_server_is_leader 1");
    } catch (IOException e) {
      throw new IllegalStateException("no metrics of " + member.name(), e);
    }
  }

  /**
   * Runs {@code metastore} as a client of the leader. It must succeed. It is repeated after an
   * election or a timeout, which a new JVM on a busy machine can reach before its first answer.
   */
  public String call(String... arguments) throws IOException, InterruptedException {
    Command run = tryCall(arguments);
    for (int i = 1;
        i < ATTEMPTS_MAX && run.exitCode() != 0 && UNANSWERED.matcher(run.errors()).find();
        i++) {
      System.out.print(run.errors());
      run = tryCall(arguments);
    }
    assertEquals(0, run.exitCode(), run::errors);
    return run.output();
  }

  /** Runs {@code metastore} as a client of the leader. */
  public Command tryCall(String... arguments) throws IOException, InterruptedException {
    Stream<String> connection =
        Stream.of(
            "--endpoints=" + leader().clientUrl(),
            "--cacert=" + authority(),
            "--cert=" + client.certificate(),
            "--key=" + client.key());
    String[] all = Stream.concat(Stream.of(arguments), connection).toArray(String[]::new);
    return Command.run(folder, Map.of(), Command.metastore(all));
  }

  /** Ends a member with SIGKILL, if it runs. */
  public void kill(Member member) {
    if (running.remove(member)) {
      processes.process(member.name()).close();
    }
  }

  @Override
  public void close() {
    processes.close();
  }
}
