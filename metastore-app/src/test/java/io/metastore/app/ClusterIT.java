package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of three members in three processes with etcdctl. */
@Tag("essential")
final class ClusterIT {
  private static final Path ETCDCTL = Path.of("/usr/bin/etcdctl");
  private static final long DEADLINE_SECONDS = ServerProcess.DEADLINE_SECONDS;

  /** Short election timeout, for tests that wait for elections. */
  private static final String SOON = "--election-timeout=500";

  /** Long election timeout, for a test in which a pause of the machine must not cause elections. */
  private static final String LATE = "--election-timeout=10000";

  private final Path temp;
  private final ServerProcesses members;
  private String elections = SOON;

  ClusterIT(@TempDir Path temp) {
    this.temp = temp;
    members = ServerProcesses.plan(temp, ServerProcesses.THREE);
  }

  @BeforeEach
  void etcdctlIsInstalled() {
    Installed.require(ETCDCTL, "etcd-client");
  }

  @AfterEach
  void stopAll() {
    members.close();
  }

  private void start(String name, String... flags) throws Exception {
    launch(name, flags).awaitServing();
  }

  private ServerProcess launch(String name, String... flags) throws IOException {
    List<String> arguments = new ArrayList<>(List.of(flags));
    arguments.add("--heartbeat-interval=50");
    arguments.add(elections);
    return members.launch(name, arguments.toArray(String[]::new));
  }

  private String etcdctl(String endpoints, String... arguments) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(ETCDCTL.toString());
    command.add("--endpoints=" + endpoints);
    command.addAll(Etcd.PATIENT_ETCDCTL);
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("ETCDCTL_API", "3");
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertTrue(process.waitFor(DEADLINE_SECONDS, TimeUnit.SECONDS), "etcdctl does not end");
    return output
        .lines()
        .filter(line -> !line.startsWith("{\"level\":\"warn\"")) // it has repeated a read
        .collect(Collectors.joining("\n"))
        .strip();
  }

  private String endpoint(String name) {
    return members.process(name).endpoint();
  }

  private String endpoints() {
    return members.running().stream().map(this::endpoint).collect(Collectors.joining(","));
  }

  /** Repeats a put until it is acknowledged. Without a leader, a write may time out. */
  private void put(String name, String key, String value) throws Exception {
    await(name, "OK", "put", key, value);
  }

  private void await(String name, String expected, String... arguments) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(DEADLINE_SECONDS);
    String answer = etcdctl(endpoint(name), arguments);
    while (!answer.contains(expected)) {
      assertTrue(System.nanoTime() < deadline, answer);
      answer = etcdctl(endpoint(name), arguments);
    }
  }

  private void awaitMetric(String name, String line) {
    Await.until("metric " + line, () -> metrics(name).contains("\n" + line));
  }

  private String metrics(String name) {
    URI uri = URI.create("http://" + endpoint(name) + "/metrics");
    try (InputStream body = uri.toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the member that leads. Waits during an election. */
  private String leader() throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(DEADLINE_SECONDS);
    while (true) {
      for (String name : members.running()) {
        // endpoint, id, version, size, is leader, is learner, term, index, applied index, errors
        String[] status = etcdctl(endpoint(name), "endpoint", "status").split(", ", -1);
        if (status.length > 4 && status[4].equals("true")) {
          return name;
        }
      }
      assertTrue(System.nanoTime() < deadline, "no member leads");
    }
  }

  /** Returns the id in a line of etcdctl's member list. A learner would refuse the command. */
  private String id(String name) throws Exception {
    String peerUrl = members.peerUrl(name);
    return etcdctl(endpoint("n1"), "member", "list")
        .lines()
        .filter(line -> line.contains(", " + name + ", ") || line.contains(peerUrl))
        .map(line -> line.substring(0, line.indexOf(',')))
        .findFirst()
        .orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory", "rocksdb"})
  void threeMembersServeThroughTheKillOfTheirLeader(String engine) throws Exception {
    for (String name : members.names()) {
      var _ = launch(name, "--storage=" + engine);
    }
    members.awaitServing();
    for (String name : members.names()) {
      put(name, "by-" + name, "v");
    }
    for (String name : members.names()) {
      assertEquals(
          "by-n1\nby-n2\nby-n3",
          etcdctl(endpoint(name), "get", "--prefix", "by", "--keys-only").replace("\n\n", "\n"));
    }
    String killed = leader();
    members.process(killed).kill();
    String left = members.running().getFirst();
    put(left, "after", "v");
    start(killed, "--storage=" + engine);
    await(killed, "after", "get", "after");
    assertEquals(3, etcdctl(endpoints(), "member", "list").lines().count());
  }

  /** Returns the settings of a member as a configuration file. */
  private Path configuration(String name) throws IOException {
    return Files.write(
        temp.resolve(name + ".yaml"),
        List.of(
            "name: " + name,
            "data-dir: " + members.data(name),
            "listen-client-urls: http://127.0.0.1:" + FreePorts.next(),
            "listen-peer-urls: " + members.peerUrl(name),
            "initial-cluster: " + members.initialCluster()));
  }

  @Test
  void theLastMemberContinuesAfterTheScriptOfTheManual() throws Exception {
    members.list(List.of("n1", "n2"));
    for (String name : members.names()) {
      var _ = launch(name);
    }
    put("n1", "k", "v");
    members.process("n2").kill();
    Command status =
        Command.run(
            temp, Map.of(), Command.metastore("status", "--json", "--endpoints=" + endpoint("n1")));
    assertTrue(status.output().matches("(?s).*\"raft_index\":[1-9].*"), status::toString);
    members.process("n1").kill();
    Command script =
        Command.run(
            temp,
            Map.of("PATH", Command.home().resolve("bin") + ":/usr/bin:/bin"),
            Path.of("../examples/backup/last-member.sh").toAbsolutePath().toString(),
            configuration("n1").toString());
    assertEquals(0, script.exitCode(), script::toString);
    assertTrue(script.output().contains("the only one of a new cluster"), script::toString);
    start("n1");
    await("n1", "v", "get", "k");
    Files.move(members.data("n2"), members.folder("n2").resolve("old-data"));
    String added =
        etcdctl(endpoint("n1"), "member", "add", "n2", "--peer-urls=" + members.peerUrl("n2"));
    assertTrue(added.contains("added to cluster"), added);
    start("n2", "--initial-cluster-state=existing");
    await("n2", "v", "get", "k");
    put("n2", "k2", "v");
    assertEquals(2, etcdctl(endpoint("n1"), "member", "list").lines().count());
  }

  @Test
  void membersAreAddedPromotedAndRemovedByEtcdctl() throws Exception {
    elections = LATE;
    members.list(List.of("n1"));
    start("n1");
    put("n1", "k", "v");
    members.list(List.of("n1", "n2"));
    String added =
        etcdctl(
            endpoint("n1"),
            "member",
            "add",
            "n2",
            "--learner",
            "--peer-urls=" + members.peerUrl("n2"));
    assertTrue(added.contains("added to cluster"), added);
    String unstarted = etcdctl(endpoint("n1"), "member", "list");
    assertTrue(unstarted.contains("unstarted, , " + members.peerUrl("n2")), unstarted);
    start("n2", "--initial-cluster-state=existing");
    await("n2", "v", "get", "--consistency=s", "k");
    String refused = etcdctl(endpoint("n2"), "get", "k");
    assertTrue(refused.contains("rpc not supported for learner"), refused);
    String id = id("n2");
    await("n1", "promoted", "member", "promote", id);
    awaitMetric("n1", "etcd_server_learner_promote_successes 1.0");
    awaitMetric("n1", "etcd_network_peer_sent_bytes_total{To=\"" + id + "\"} ");
    awaitMetric("n2", "etcd_network_peer_received_bytes_total{From=\"" + id("n1") + "\"} ");
    awaitMetric("n1", "etcd_network_peer_round_trip_time_seconds_count{To=\"" + id + "\"} ");
    await("n2", "v", "get", "k");
    String moved = etcdctl(endpoints(), "move-leader", id);
    assertTrue(moved.contains("Leadership transferred"), moved);
    String removed = etcdctl(endpoint("n1"), "member", "remove", id("n1"));
    assertTrue(removed.contains("removed from cluster"), removed);
    ServerProcess gone = members.process("n1");
    assertEquals(1, gone.exitCode());
    String errors = gone.errors();
    assertTrue(errors.contains("was removed from cluster"), errors);
    put("n2", "alone", "v");
  }

  @Test
  void aMemberThatJoinsWaitsForAnotherToAnswerAndMayBeStoppedMeanwhile() throws Exception {
    members.list(List.of("n1"));
    start("n1");
    members.list(List.of("n1", "n2"));
    String added =
        etcdctl(endpoint("n1"), "member", "add", "n2", "--peer-urls=" + members.peerUrl("n2"));
    assertTrue(added.contains("added to cluster"), added);
    members.process("n1").kill();
    String waits = "still waiting for a member of the cluster to join";
    ServerProcess stopped = launch("n2", "--initial-cluster-state=existing");
    stopped.awaitLine(waits);
    stopped.terminate();
    assertEquals(0, stopped.exitCode());
    ServerProcess joining = launch("n2", "--initial-cluster-state=existing");
    joining.awaitLine(waits);
    start("n1");
    joining.awaitServing();
    put("n2", "k", "v");
  }
}
