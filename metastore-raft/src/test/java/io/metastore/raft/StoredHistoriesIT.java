package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.metastore.backup.BackupException;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.archive.SeriesCheck;
import io.metastore.backup.location.Location;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.raft.backup.MemberRestore;
import io.metastore.raft.options.NodeOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A release's archive with several histories opens, whole. See {@code write-histories.sh}. */
final class StoredHistoriesIT {
  @TempDir private Path temp;

  static List<Fixture> fixtures() {
    return List.of(
        new Fixture("histories-0.6.0", "rocksdb"),
        new Fixture("histories-0.7.0", "rocksdb"),
        new Fixture("histories-0.8.0", "rocksdb"),
        new Fixture("histories-0.9.0", "rocksdb"));
  }

  private List<ArchiveSeries> unpack(Fixture fixture) throws IOException {
    fixture.unpackFromRoot("answers", temp.resolve("answers"));
    Path archive = fixture.unpackFromRoot("archive", temp.resolve("archive"));
    List<ArchiveSeries> all = ArchiveSeries.in(Location.of(archive));
    assertEquals(fixture.equals(fixtures().getFirst()) ? 3 : 4, all.size());
    return all;
  }

  @ParameterizedTest
  @MethodSource("fixtures")
  void eachSeriesIsIntactAndCoversWhatTheReleaseSaid(Fixture fixture) throws Exception {
    List<String> found = new ArrayList<>();
    for (ArchiveSeries series : unpack(fixture)) {
      SeriesCheck check = SeriesCheck.of(series);
      assertEquals(List.of(), check.faults());
      found.add("archive/" + series.name());
      check.intervals().forEach(interval -> found.add("  " + interval.text()));
    }
    List<String> recorded = Files.readAllLines(temp.resolve("answers/verify"));
    // The other lines have the choice, which the restores check.
    assertEquals(recorded.stream().filter(line -> line.matches("(archive/|  ).*")).toList(), found);
  }

  @ParameterizedTest
  @MethodSource("fixtures")
  void eachRestoreGivesTheHistoryAndTheKeysThatTheReleaseGave(Fixture fixture) throws Exception {
    List<ArchiveSeries> histories = unpack(fixture);
    List<String> restores = Files.readAllLines(temp.resolve("answers/restores"));
    assertEquals(9 + histories.size(), restores.size());
    for (String line : restores) {
      String[] fields = line.split(" ", -1);
      RestorePoint point = point(fields[1]);
      int history = Integer.parseInt(fields[2]);
      long revision = Long.parseLong(fields[3]);
      Location source = Location.of(temp.resolve(fields[0]));
      ArchiveSeries chosen = ArchiveChoice.in(source).choose(point).orElseThrow().series();
      assertEquals(histories.get(history - 1).name(), chosen.name(), line);

      Path data = Files.createTempDirectory(temp, "restored");
      NodeOptions options = Fixture.all().getLast().alone(1, data);
      new MemberRestore("n1", data, options.engine(), options.cluster()).run(chosen, point, 0);
      try (Node node = Nodes.startReady(options)) {
        assertEquals(revision, Nodes.all(node).getHeader().getRevision(), line);
        for (long past = 2; past <= revision; past++) {
          assertEquals(
              recorded(history, past).getKvsList(),
              range(node, past).getKvsList(),
              line + " at revision " + past);
        }
      }
    }
  }

  @ParameterizedTest
  @MethodSource("fixtures")
  void aRevisionThatTwoHistoriesHaveMadeIsRefused(Fixture fixture) throws Exception {
    List<ArchiveSeries> histories = unpack(fixture);
    ArchiveChoice choice = ArchiveChoice.in(Location.of(temp.resolve("archive")));
    assertThrows(BackupException.class, () -> choice.choose(point("6")));
    assertEquals(histories.getFirst(), choice.choose(point("5")).orElseThrow().series());
  }

  private static RestorePoint point(String until) {
    if (until.equals("end")) {
      return RestorePoint.NEWEST;
    }
    return until.matches("\\d+")
        ? RestorePoint.atRevision(Long.parseLong(until))
        : RestorePoint.atTime(Instant.parse(until));
  }

  /** Returns the keys at a revision, which a history has made or has inherited. */
  private RangeResponse recorded(int history, long revision) throws IOException {
    Path file = temp.resolve("answers/range-" + history + "-" + revision);
    return Files.exists(file) || history == 1
        ? RangeResponse.parseFrom(Files.readAllBytes(file))
        : recorded(history - 1, revision);
  }

  private static RangeResponse range(Node node, long revision) throws Exception {
    ByteString all = ByteString.copyFrom(new byte[] {0});
    RangeRequest request =
        RangeRequest.newBuilder().setKey(all).setRangeEnd(all).setRevision(revision).build();
    return Nodes.read(() -> node.store().range(request, Nodes.TIMEOUT));
  }
}
