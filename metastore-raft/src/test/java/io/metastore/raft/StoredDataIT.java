package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.etcd.EtcdFile;
import io.metastore.backup.file.BackupFile;
import io.metastore.backup.location.Location;
import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.HashKVRequest;
import io.metastore.core.version.ClusterVersion;
import io.metastore.raft.backup.MemberRestore;
import io.metastore.raft.options.ClusterEntry;
import io.metastore.raft.options.ClusterOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Everything that a release has stored opens, whole. */
final class StoredDataIT {
  @TempDir Path temp;

  static List<Fixture> fixtures() throws IOException {
    return Fixture.all();
  }

  static Stream<Fixture> fixturesWithBackups() throws IOException {
    return Fixture.all().stream().filter(fixture -> !fixture.name().equals("format-1"));
  }

  static Stream<Fixture> fixturesWithReplicas() throws IOException {
    return Fixture.all().stream().filter(fixture -> fixture.version() >= 5);
  }

  @Test
  void theFixturesAreFound() throws IOException {
    assertTrue(fixtures().contains(new Fixture("format-1", "memory")));
    assertTrue(fixtures().contains(new Fixture("format-2", "rocksdb")));
    assertTrue(fixtures().contains(new Fixture("format-3", "rocksdb")));
    assertTrue(fixtures().contains(new Fixture("format-4", "rocksdb")));
    assertTrue(fixtures().contains(new Fixture("format-5", "rocksdb")));
    assertTrue(fixtures().contains(new Fixture("format-6", "rocksdb")));
    assertTrue(fixtures().contains(new Fixture("format-7", "rocksdb")));
    assertTrue(fixtures().contains(new Fixture("format-8", "rocksdb")));
  }

  @ParameterizedTest
  @MethodSource("fixtures")
  void aSingleMemberHasEverythingAndGoesOn(Fixture fixture) throws Exception {
    RecordedAnswers answers = answers(fixture, "single");
    for (String ending : List.of("stopped", "killed")) {
      Path data = fixture.unpack("single/" + ending, temp.resolve(ending));
      try (Node node = Nodes.startReady(fixture.alone(1, data))) {
        answers.assertContents(node);
        answers.assertOrigin(node);
        answers.assertQuotasAndOperations(node);
        answers.assertMembers(node);
        disarm(node);
        assertEquals(answers.revision() + 1, Nodes.put(node, "new", "release"));
      }
      try (Node node = Nodes.startReady(fixture.alone(1, data))) {
        assertTrue(Nodes.keys(node).containsAll(List.of("last", "new")));
      }
    }
  }

  @ParameterizedTest
  @MethodSource("fixtures")
  void aSingleMemberCanBeForcedIntoANewCluster(Fixture fixture) throws Exception {
    NodeOptions old = fixture.alone(2, fixture.unpack("cluster/n2", temp.resolve("n2")));
    try (Node node = Nodes.startReady(with(old, OptionVariants.forcingNew(old.cluster(), false)))) {
      answers(fixture, "cluster").assertContents(node);
    }
  }

  private static NodeOptions with(NodeOptions old, ClusterOptions cluster) {
    return new NodeOptions(
        old.member(),
        old.engine(),
        cluster,
        old.tuning(),
        old.maintenance(),
        old.serverVersion(),
        old.metrics());
  }

  @ParameterizedTest
  @MethodSource("fixturesWithReplicas")
  @SuppressWarnings("try") // The lock is only held.
  void aReplicaCatchesUpAndStaysAReplica(Fixture fixture) throws Exception {
    RecordedAnswers answers = answers(fixture, "replica");
    NodeOptions first = fixture.inCluster(1, fixture.unpack("replica/n1", temp.resolve("n1")));
    NodeOptions second = fixture.inCluster(2, fixture.unpack("replica/n2", temp.resolve("n2")));
    try (ServerSocket lock =
            Await.answer("no other build has the ports", () -> lockPorts(fixture));
        Node voter = Nodes.startReady(first);
        Node replica =
            Nodes.startReady(with(second, second.cluster().withEntry(ClusterEntry.REPLICA)))) {
      assertTrue(replica.isReplica());
      answers.assertContents(replica);
      answers.assertMembers(replica, "n2");
      long revision = Nodes.put(voter, "new", "release");
      assertEquals(Nodes.all(voter).getKvsList(), Nodes.all(replica).getKvsList());
      assertEquals(hash(voter, revision), hash(replica, revision));
    }
  }

  @ParameterizedTest
  @MethodSource("fixtures")
  void anEmbeddedStoreHasItsHistory(Fixture fixture) throws Exception {
    for (String ending : List.of("stopped", "killed")) {
      Path data = fixture.unpack("embedded/" + ending, temp.resolve(ending));
      try (Metastore store = Metastore.embedded(data).withStorage(fixture.engine()).open()) {
        assertEquals("2", store.get("history").orElseThrow().valueText());
        assertEquals("1", store.range(Range.of("history").at(2)).first().orElseThrow().valueText());
        assertEquals(4, store.put("history", "3").revision());
      }
    }
  }

  @ParameterizedTest
  @MethodSource("fixtures")
  void anUncommittedTailIsDroppedIfTheOthersStartFirst(Fixture fixture) throws Exception {
    assertFalse(keysOfCluster(fixture, 2, 1).contains("tail"));
  }

  @ParameterizedTest
  @MethodSource("fixtures")
  void anUncommittedTailReachesAllIfItsMemberLeads(Fixture fixture) throws Exception {
    assertTrue(keysOfCluster(fixture, 1, 2).contains("tail"));
  }

  @Test
  @SuppressWarnings("try") // The lock is only held.
  void aStoppedClusterOfAReleaseThatCannotRollStartsWithAllItsData() throws Exception {
    Fixture fixture = new Fixture("cluster-0.6.0", "rocksdb");
    RecordedAnswers answers = answers(fixture, "cluster");
    List<Node> nodes = new ArrayList<>();
    try (ServerSocket lock =
        Await.answer("no other build has the ports", () -> lockPorts(fixture))) {
      try {
        for (int number = 1; number <= 3; number++) {
          nodes.add(start(fixture, number));
        }
        for (Node node : nodes) {
          assertTrue(node.awaitReady(TIMEOUT));
          answers.assertContents(node);
          answers.assertMembers(node);
          assertEquals(ClusterVersion.V6.number(), node.upgrades().version());
        }
        Node first = nodes.getFirst();
        assertEquals(answers.revision() + 1, Nodes.put(first, "new", "release"));
        Await.until(
            "the finalization",
            () ->
                first
                        .upgrades()
                        .finalizeUpgrade(TIMEOUT)
                        .handle((status, failure) -> first.upgrades().version())
                        .join()
                    == ClusterVersion.NEWEST.number());
      } finally {
        nodes.forEach(Node::close);
      }
    }
  }

  /**
   * Starts a member together with n3, which lacks an acknowledged write, and after a write the
   * remaining one. Checks that all three have the recorded data and agree.
   */
  @SuppressWarnings("try") // The lock is only held.
  private List<String> keysOfCluster(Fixture fixture, int first, int late) throws Exception {
    RecordedAnswers answers = answers(fixture, "cluster");
    List<Node> nodes = new ArrayList<>();
    try (ServerSocket lock =
        Await.answer("no other build has the ports", () -> lockPorts(fixture))) {
      try {
        nodes.add(start(fixture, 3));
        nodes.add(start(fixture, first));
        assertTrue(nodes.getFirst().awaitReady(TIMEOUT));
        long revision = Nodes.put(nodes.getFirst(), "new", "release");
        nodes.add(start(fixture, late));
        for (Node node : nodes) {
          assertTrue(node.awaitReady(TIMEOUT));
          answers.assertContents(node);
          answers.assertMembers(node);
          assertEquals(Nodes.all(nodes.getFirst()).getKvsList(), Nodes.all(node).getKvsList());
          assertEquals(hash(nodes.getFirst(), revision), hash(node, revision));
        }
        return Nodes.keys(nodes.getLast());
      } finally {
        nodes.forEach(Node::close);
      }
    }
  }

  /** Takes the port before those of the members, which their data fixes. */
  private static ServerSocket lockPorts(Fixture fixture) {
    try {
      return new ServerSocket(28100, 1, InetAddress.getByName(fixture.host()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Node start(Fixture fixture, int number) throws Exception {
    Path data = fixture.unpack("cluster/n" + number, temp.resolve("n" + number));
    return Node.start(fixture.inCluster(number, data));
  }

  private static int hash(Node node, long revision) throws Exception {
    HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
    return Nodes.read(() -> node.store().hashKv(request, TIMEOUT)).getHash();
  }

  @ParameterizedTest
  @MethodSource("fixturesWithBackups")
  void backupsAndArchivesRestore(Fixture fixture) throws Exception {
    Path backups = fixture.unpackFromRoot("backups", temp.resolve("backups"));
    RecordedAnswers answers =
        new RecordedAnswers(fixture.unpackFromRoot("rocksdb/single/answers", temp.resolve("was")));
    restore(fixture, "own").run(BackupFile.open(backups.resolve("metastore.snapshot")), 0);
    try (EtcdFile file = EtcdFile.open(backups.resolve("etcd.snapshot"), true)) {
      restore(fixture, "etcd").run(file, 0);
    }
    ArchiveSeries series = ArchiveSeries.in(Location.of(backups.resolve("archive"))).getLast();
    restore(fixture, "archive").run(series, RestorePoint.NEWEST, 0);
    for (String source : List.of("own", "etcd", "archive")) {
      try (Node node = Nodes.startReady(fixture.alone(1, temp.resolve(source)))) {
        answers.assertContents(node);
        if (!source.equals("etcd")) {
          answers.assertOrigin(node);
        }
      }
    }
    assertEquals(
        answers.revision() - 1,
        restore(fixture, "past")
            .run(series, RestorePoint.atRevision(answers.revision() - 1), 0)
            .revision());
  }

  private MemberRestore restore(Fixture fixture, String directory) throws IOException {
    NodeOptions options = fixture.alone(1, Files.createDirectory(temp.resolve(directory)));
    return new MemberRestore(
        "n1", options.member().dataDirectory(), options.engine(), options.cluster());
  }

  private RecordedAnswers answers(Fixture fixture, String kind) throws IOException {
    return new RecordedAnswers(fixture.unpack(kind + "/answers", temp.resolve("answers")));
  }

  static void disarm(Node node) throws Exception {
    for (AlarmMember alarm : node.store().alarms()) {
      AlarmRequest request =
          AlarmRequest.newBuilder()
              .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
              .setMemberID(alarm.getMemberID())
              .setAlarm(alarm.getAlarm())
              .build();
      assertEquals(List.of(alarm), Nodes.get(node.store().alarm(request, TIMEOUT)).getAlarmsList());
    }
  }
}
