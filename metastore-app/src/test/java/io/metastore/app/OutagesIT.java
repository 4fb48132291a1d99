package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.app.cluster.SmallDisk;
import io.metastore.app.tls.Authority;
import io.metastore.core.tls.CertificateRequest;
import io.metastore.core.tls.CertificateRequest.Usage;
import io.metastore.core.tls.CertifiedKey;
import io.metastore.core.tls.KeyFiles;
import io.metastore.protocol.Diagnosis;
import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import io.metastore.support.MemberNetwork;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import io.metastore.testkit.network.LinkFault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The situations for which a diagnosis names the remedy, with and without authentication. {@code
 * status}, the console and the log must name the same cause, and their remedy must work.
 */
final class OutagesIT {
  private static final String[] SMALL = {"--storage=memory", "--bcrypt-cost=4"};

  @TempDir private Path folder;

  private static String[] with(String... flags) {
    return Stream.concat(Stream.of(SMALL), Stream.of(flags)).toArray(String[]::new);
  }

  private static String[] peerTls(KeyFiles keys, Authority authority) {
    return with(
        "--peer-cert-file=" + keys.certificate(),
        "--peer-key-file=" + keys.key(),
        "--peer-trusted-ca-file=" + authority.certificate(),
        "--peer-client-cert-auth");
  }

  private static void launch(ServerProcesses cluster, String name, String... flags)
      throws IOException {
    List<String> all = new ArrayList<>(List.of(flags));
    all.add("--listen-peer-urls=" + cluster.peerUrl(name));
    cluster.launch(name, all.toArray(String[]::new));
  }

  private static KeyFiles expired(Authority authority, String name) throws IOException {
    Instant yesterday = Instant.now().minus(Duration.ofDays(1));
    return authority.issue(
        CertifiedKey.newKey(),
        new CertificateRequest(
            name,
            List.of("127.0.0.1"),
            Set.of(Usage.SERVER, Usage.CLIENT),
            yesterday.minus(Duration.ofDays(1)),
            yesterday));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void stoppedMembersAndTheirCertificates(boolean authentication) throws Exception {
    Authority authority = new Authority(folder, "ca");
    String[] tls = peerTls(authority.member("member"), authority);
    try (ServerProcesses cluster = ServerProcesses.planWithPeerTls(folder, ServerProcesses.THREE)) {
      for (String name : cluster.names()) {
        launch(cluster, name, tls);
      }
      cluster.awaitServing();
      int port = cluster.clientPort("n1");
      Verdicts verdicts = new Verdicts(port, authentication);

      cluster.process("n3").kill();
      verdicts.awaitAgreement(1, "n3 does not answer (connection refused", cluster);

      launch(cluster, "n3", peerTls(new Authority(folder, "other").member("third"), authority));
      awaitCutOff(verdicts, cluster, "its certificate was not issued by a trusted authority");
      cluster.process("n3").kill();
      launch(cluster, "n3", peerTls(expired(authority, "third"), authority));
      awaitCutOff(verdicts, cluster, "its certificate has expired");
      authority.member("third");
      verdicts.awaitHealthy(3);

      cluster.process("n3").kill();
      cluster.process("n2").kill();
      String lost = verdicts.awaitConsole(port, "critical", "no quorum: 1 of 3 voters answer");
      Verdicts.awaitLog(cluster, "WARN  " + lost);
      String status = verdicts.awaitStatus(port, 2, lost);
      assertTrue(status.contains("n2 does not answer (connection refused"), status);
      assertFalse(status.contains("remove") || status.contains("empty data"), status);
      assertTrue(
          verdicts.http(port, "/health?explain=true", "").text("summary").contains("quorum"));
      assertEquals(7, verdicts.run(port, "get", "k", "--command-timeout=1s").exitCode());

      // The remedies: start the missing member, and that with a lost disk on an empty directory.
      launch(cluster, "n2", tls);
      verdicts.awaitStatus(port, 1, "start it with an empty data directory");
      Files.move(cluster.data("n3"), folder.resolve("lost"));
      List<String> again = new ArrayList<>(List.of(tls));
      again.add("--initial-cluster-state=existing");
      launch(cluster, "n3", again.toArray(String[]::new));
      verdicts.awaitHealthy(3);
    }
  }

  /** Only a client can see that n3 runs. The reason and the remedy are the same for all. */
  private static void awaitCutOff(Verdicts verdicts, ServerProcesses cluster, String reason) {
    int port = cluster.clientPort("n1");
    String text = verdicts.awaitConsole(port, "degraded", "n3 does not answer (" + reason + ")");
    verdicts.awaitStatus(port, 1, text.substring(text.indexOf('(')));
    Verdicts.awaitLog(cluster, text);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void partitionFromBothSides(boolean authentication) throws Exception {
    Map<String, Integer> ports = new LinkedHashMap<>();
    for (String name : ServerProcesses.THREE) {
      Path own = Files.createDirectories(folder.resolve(name));
      ports.put(name, Integer.parseInt(ServerProcess.peerPort(own)));
    }
    try (MemberNetwork network = MemberNetwork.open(ports);
        ServerProcesses cluster =
            ServerProcesses.plan(
                folder, ServerProcesses.THREE, name -> "http://" + network.authority(name))) {
      for (String name : cluster.names()) {
        Path hosts = Files.writeString(folder.resolve(name + ".hosts"), network.hosts(name));
        cluster.launch(
            name,
            Map.of(
                "METASTORE_JAVA_OPTS",
                ServerProcess.JAVA_OPTIONS + " -Djdk.net.hosts.file=" + hosts),
            with("--initial-advertise-peer-urls=" + cluster.peerUrl(name)));
      }
      cluster.awaitServing();
      int majority = cluster.clientPort("n1");
      int minority = cluster.clientPort("n3");
      Verdicts verdicts = new Verdicts(majority, authentication);
      if (authentication) {
        Await.until(
            "n3 knows ann",
            () -> {
              verdicts.http(
                  majority, "/v3/auth/user/add", "{\"name\":\"ann\",\"password\":\"old\"}");
              return asAnn("old", minority, "events").exitCode() == 0;
            });
      }
      verdicts.awaitHealthy(3);

      network.setFaultAround("n3", new LinkFault.Silence());
      String remedy = "heck the network to " + cluster.peerUrl("n3");
      Verdicts.awaitLog(cluster, verdicts.awaitConsole(majority, "degraded", remedy));
      String status = verdicts.awaitStatus(majority, 1, "n3 runs, but is cut off from n1");
      assertTrue(status.contains(remedy) && !status.contains("empty data"), status);
      Verdicts.awaitLog(
          cluster, verdicts.awaitConsole(minority, "critical", "1 of 3 voters answer, as n3 sees"));
      // Without a token, the command cannot ask the other side.
      verdicts.awaitStatus(minority, 2, authentication ? "as n3 sees" : "cut off from n3");
      if (authentication) {
        assertOldPasswordGetsOnlyReports(verdicts, majority, minority);
      }

      network.heal();
      verdicts.awaitHealthy(3);
      if (authentication) {
        Await.until("n3 refuses", () -> asAnn("old", minority, "events").exitCode() == 9);
      }
    }
  }

  private static Command asAnn(String password, int port, String command) {
    return Command.inThisJvm(command, "--user=ann:" + password, "--endpoints=127.0.0.1:" + port);
  }

  private static void assertOldPasswordGetsOnlyReports(Verdicts root, int majority, int minority) {
    Await.until(
        "the password has changed",
        () -> {
          root.http(majority, "/v3/auth/user/changepw", "{\"name\":\"ann\",\"password\":\"new\"}");
          return asAnn("old", majority, "events").exitCode() == 9;
        });
    assertEquals(0, asAnn("old", minority, "events").exitCode());
    assertEquals(7, asAnn("old", minority, "ls").exitCode());
    Command status = asAnn("new", minority, "status");
    assertEquals(2, status.exitCode(), status::toString);
    assertTrue(status.output().matches("(?s).*no quorum.*refuses the password.*"), status::output);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void fullDisk(boolean authentication) throws Exception {
    Path directory = folder.resolve("disk");
    Optional<SmallDisk> mounted = SmallDisk.mount(directory, 128);
    assumeTrue(mounted.isPresent(), "a file system of its own needs root, and unshare and nsenter");
    try (SmallDisk disk = mounted.orElseThrow();
        ServerProcesses cluster = ServerProcesses.plan(folder, List.of("n1"))) {
      cluster.launch(
          "n1",
          (own, port, flags) -> ServerProcess.launch(disk.wrapper(), own, port, Map.of(), flags),
          with("--data-dir=" + directory.resolve("data")));
      cluster.awaitServing();
      int port = cluster.clientPort("n1");
      Verdicts verdicts = new Verdicts(port, authentication);

      disk.fillUpTo(6 << 20);
      String full = Diagnosis.fullDisk().text();
      verdicts.awaitStatus(port, 2, verdicts.awaitConsole(port, "critical", "n1: " + full));
      Verdicts.awaitLog(cluster, full);

      disk.free();
      verdicts.awaitHealthy(1);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void upgradeInProgress(boolean authentication) throws Exception {
    Path release = Releases.require(Releases.PREVIOUS);
    try (ServerProcesses cluster = ServerProcesses.plan(folder, List.of("n1", "n2"))) {
      for (String name : cluster.names()) {
        cluster.launch(
            name,
            (own, port, flags) -> ServerProcess.launchRelease(release, own, port, flags),
            SMALL);
      }
      cluster.awaitServing();
      cluster.stop("n1");
      cluster.launch("n1", SMALL).awaitServing();
      Verdicts verdicts = new Verdicts(cluster.clientPort("n1"), authentication);

      String mixed = verdicts.awaitAgreement(0, Releases.PREVIOUS + " on n2", cluster);
      verdicts.awaitStatus(cluster.clientPort("n2"), 0, mixed);

      cluster.stop("n2");
      cluster.launch("n2", SMALL).awaitServing();
      String status = verdicts.awaitStatus(cluster.clientPort("n1"), 0, "2 of 2 members up");
      assertFalse(status.contains("different versions"), status);
    }
  }

  @Test
  void firstMemberOfANewClusterLogsTheAddressOfAMissingOne() throws Exception {
    try (ServerProcesses cluster = ServerProcesses.plan(folder, List.of("n1", "n2"))) {
      cluster.launch("n1", SMALL);
      String address = cluster.peerUrl("n2").replace("http://", "");
      Verdicts.awaitLog(cluster, "check the network to " + address);
    }
  }

  @Test
  void membersThatOnlyTheCommandCannotReachAreUp() throws Exception {
    try (ServerProcesses cluster = ServerProcesses.plan(folder, List.of("n1", "n2"))) {
      for (String name : cluster.names()) {
        cluster.launch(name, with("--advertise-client-urls=http://127.0.0.1:" + FreePorts.next()));
      }
      cluster.awaitServing();
      int port = cluster.clientPort("n1");
      // The note needs the client URL of n2, which n2 publishes a little after its start.
      String note = "Note: Member n2 is up, but does not answer this command";
      String status = new Verdicts(port, false).awaitStatus(port, 0, note);
      assertTrue(status.contains("2 of 2 members up"), status);
    }
  }

  @Test
  void etcdGetsOnlyWhatTheEvidenceShows() throws Exception {
    Installed.require(Etcd.EXECUTABLE, "etcd-server");
    try (ServerProcesses cluster = ServerProcesses.plan(folder, ServerProcesses.THREE)) {
      for (String name : cluster.names()) {
        cluster.launch(
            name,
            ServerProcess::launchEtcd,
            "--initial-advertise-peer-urls=" + cluster.peerUrl(name));
      }
      int port = cluster.clientPort("n1");
      Verdicts verdicts = new Verdicts(port, false);
      verdicts.awaitHealthy(3);
      cluster.process("n3").kill();
      String status = verdicts.awaitStatus(port, 1, "2 of 3 members up, 1 unknown");
      assertFalse(status.contains("remove") || status.contains("empty data"), status);
      cluster.process("n2").kill();
      verdicts.awaitStatus(port, 2, "The cluster has no quorum: 1 of 3");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"--json", "--user=root:secret"})
  void commandsFailEarlyAtAClosedPortOrInTls(String more) throws Exception {
    Authority authority = new Authority(folder, "ca");
    Authority other = new Authority(folder, "other");
    KeyFiles server = authority.member("server");
    KeyFiles client = authority.client("client");
    int port = FreePorts.next();
    String url = "https://127.0.0.1:" + port;
    // Only a command that gives up before its timeout has the remedy in its message.
    Command closed = Command.inThisJvm("put", "k", "v", "--endpoints=127.0.0.1:" + port, more);
    assertEquals(7, closed.exitCode(), closed::toString);
    assertTrue(closed.errors().contains("the port is closed. Start"), closed::toString);
    closed = Command.inThisJvm("status", "--endpoints=127.0.0.1:" + port, more);
    assertEquals(2, closed.exitCode(), closed::toString);
    assertTrue(closed.output().contains("the port is closed. Start"), closed::toString);
    String[] flags =
        with(
            "--listen-client-urls=" + url,
            "--cert-file=" + server.certificate(),
            "--key-file=" + server.key(),
            "--trusted-ca-file=" + authority.certificate(),
            "--client-cert-auth");
    // A server starts with an expired certificate, and takes a valid one while it runs.
    expired(authority, "server");
    try (ServerProcess member = ServerProcess.launch(folder, port, Map.of(), flags)) {
      member.awaitServing();
      member.awaitLine("for clients has expired");
      assertFailsAtOnce("has expired. Replace", url, authority, client, more);
      authority.member("server");
      member.awaitLine("files for TLS have changed");
      assertFailsAtOnce("trusted authority. Give --cacert", url, other, client, more);
      assertFailsAtOnce("Give --cert and --key", url, authority, other.client("guest"), more);
      Command plain =
          Command.inThisJvm("get", "k", "--endpoints=127.0.0.1:" + port, "--command-timeout=2m");
      assertTrue(plain.errors().contains("use https://. Give --cacert"), plain::toString);
    }
  }

  private static void assertFailsAtOnce(
      String words, String url, Authority trusted, KeyFiles own, String more) {
    for (String command :
        List.of("status", "get k", "put k v", "watch k", "events", "top --callers")) {
      List<String> all = new ArrayList<>(List.of(command.split(" ", -1)));
      all.addAll(List.of("--endpoints=" + url, "--cacert=" + trusted.certificate(), more));
      all.addAll(List.of("--cert=" + own.certificate(), "--key=" + own.key()));
      all.add("--command-timeout=2m");
      long began = System.nanoTime();
      Command run = Command.inThisJvm(all.toArray());
      assertTrue(System.nanoTime() - began < Duration.ofMinutes(1).toNanos(), run::toString);
      assertEquals(command.equals("status") ? 2 : 7, run.exitCode(), run::toString);
      assertTrue((run.output() + run.errors()).contains(words), run::toString);
    }
  }

  @Test
  void memberStartsWithTheFlagsOfMemberAddInAClusterWithTls() throws Exception {
    Authority authority = new Authority(folder, "ca");
    String[] tls = peerTls(authority.member("member"), authority);
    try (ServerProcesses cluster = ServerProcesses.planWithPeerTls(folder, List.of("n1"))) {
      launch(cluster, "n1", tls);
      cluster.awaitServing();
      int port = cluster.clientPort("n1");
      Verdicts verdicts = new Verdicts(port, false);
      String added =
          verdicts
              .run(port, "member", "add", "n2", "--peer-urls=" + cluster.peerUrl("n2"))
              .output();
      assertTrue(added.contains("--peer-cert-file"), added);
      List<String> flags = new ArrayList<>(List.of(tls));
      added
          .lines()
          .filter(line -> line.startsWith("  --"))
          .forEach(line -> flags.addAll(List.of(line.strip().split(" ", -1))));
      cluster.launch("n2", flags.toArray(String[]::new)).awaitServing();
      verdicts.awaitHealthy(2);
    }
  }
}
