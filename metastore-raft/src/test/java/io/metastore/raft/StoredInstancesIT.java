package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.location.Location;
import io.metastore.raft.backup.MemberRestore;
import io.metastore.raft.options.NodeOptions;
import io.metastore.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The directories and the archive of a release's cluster with automatic membership open, whole. */
final class StoredInstancesIT {
  @TempDir private Path temp;

  static List<Fixture> fixtures() {
    return List.of(
        new Fixture("automatic-0.4.0", "rocksdb"),
        new Fixture("automatic-0.5.0", "rocksdb"),
        new Fixture("automatic-0.6.0", "rocksdb"),
        new Fixture("automatic-0.7.0", "rocksdb"),
        new Fixture("automatic-0.8.0", "rocksdb"),
        new Fixture("automatic-0.9.0", "rocksdb"));
  }

  @ParameterizedTest
  @MethodSource("fixtures")
  void killedVotersGoOnAtNewAddressesAndAReplacedOneReturns(Fixture fixture) throws Exception {
    RecordedAnswers answers = unpack(fixture);
    try (Instances all = new Instances(temp)) {
      // An instance that starts slowly must keep its id.
      all.settings = all.settings.withReplaceAfter(Duration.ofMinutes(1));
      all.start("n1", "n2", "n4");
      for (String name : all.names()) {
        answers.assertContents(all.node(name));
        answers.assertIds(all.node(name));
        answers.assertQuotasAndOperations(all.node(name));
      }
      Await.answer("a put", () -> all.store("n4").put("new", "release"));
      all.start("n3");
      all.awaitMembers(3, 1);
      answers.assertContents(all.node("n3"));
      assertEquals(Nodes.all(all.node("n4")).getKvsList(), Nodes.all(all.node("n3")).getKvsList());
    }
  }

  @ParameterizedTest
  @MethodSource("fixtures")
  void theSharedArchiveRestores(Fixture fixture) throws Exception {
    RecordedAnswers answers = unpack(fixture);
    try (Node node = restore(RestorePoint.NEWEST)) {
      answers.assertContents(node);
      answers.assertQuotasAndOperations(node);
    }
    long past = answers.revision() - 1;
    try (Node node = restore(RestorePoint.atRevision(past))) {
      assertEquals(past, Nodes.all(node).getHeader().getRevision());
      assertEquals(answers.keys(past), Nodes.all(node).getCount());
    }
  }

  private RecordedAnswers unpack(Fixture fixture) throws Exception {
    return new RecordedAnswers(fixture.unpackFromRoot(fixture.engine(), temp).resolve("answers"));
  }

  private Node restore(RestorePoint point) throws Exception {
    Path data = Files.createTempDirectory(temp, "restored");
    NodeOptions options = Fixture.all().getLast().alone(1, data);
    new MemberRestore("n1", data, options.engine(), options.cluster())
        .run(ArchiveSeries.in(Location.of(temp.resolve("archive"))).getLast(), point, 0);
    return Nodes.startReady(options);
  }
}
