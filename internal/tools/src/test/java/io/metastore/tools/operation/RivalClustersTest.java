package io.metastore.tools.operation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.backup.BackupException;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.Choice;
import io.metastore.backup.archive.Promotion;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.archive.SeriesRole;
import io.metastore.backup.archive.SeriesSummary;
import io.metastore.backup.location.Location;
import io.metastore.core.message.Ancestor;
import io.metastore.core.message.Descent;
import io.metastore.core.message.LineDecision;
import io.metastore.core.message.LogPosition;
import io.metastore.core.message.SeriesMark;
import io.metastore.core.message.SeriesOrigin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The example of docs/backup.md. No file is read or written. */
final class RivalClustersTest {
  private static final Location FOLDER = Location.of(Path.of("shop"));
  private static final long OLD = 0xbf0f41fc170e8923L;

  private static LogPosition place(long revision, String time) {
    long millis = Instant.parse("2026-12-" + time + ":00Z").toEpochMilli();
    return LogPosition.newBuilder().setRevision(revision).setTimeMillis(millis).build();
  }

  private static SeriesSummary series(
      ArchiveSeries series, Descent descent, LogPosition end, LineDecision decision) {
    var start =
        LogPosition.newBuilder()
            .setRevision(Math.max(1, descent.getFirstRevision()))
            .setTimeMillis(series.begun().toEpochMilli())
            .build();
    return new SeriesSummary(
        series,
        SeriesOrigin.newBuilder().setDescent(descent).setStart(start).build(),
        SeriesMark.newBuilder().setName(series.name()).setEnd(end).build(),
        new SeriesSummary.Log(end, end, Map.of(), Set.of(), true, 0, 0),
        SeriesSummary.Snapshots.READABLE,
        Optional.of(new ArchiveSeries.Coverage(start, end)),
        new SeriesSummary.Standing(SeriesRole.of(decision), decision));
  }

  private static ArchiveChoice example(Location archive) {
    SeriesSummary old =
        series(
            ArchiveSeries.begin(
                archive, OLD, 0x2de656699def7c46L, Instant.parse("2026-12-01T09:00:00Z")),
            Descent.newBuilder().setId(1).build(),
            place(48213, "22T18:05"),
            LineDecision.getDefaultInstance());
    var parent = Ancestor.newBuilder().setClusterId(OLD).setId(1).setRevision(48100);
    SeriesSummary restored =
        series(
            ArchiveSeries.begin(
                archive,
                0x5c1e07a2d94b3f68L,
                0x71a9c0de44f2b815L,
                Instant.parse("2026-12-22T17:50:00Z")),
            Descent.newBuilder()
                .setId(2)
                .setFirstRevision(6_227_220_000_000L)
                .addAncestors(parent)
                .build(),
            place(6_227_220_000_290L, "22T18:20"),
            LineDecision.newBuilder().setSide(true).addSilent(old.mark()).build());
    return ArchiveChoice.of(List.of(old, restored));
  }

  private static String refusal(Location archive, ArchiveChoice choice, RestorePoint point) {
    var refused = assertInstanceOf(Choice.Refused.class, choice.find(point));
    return String.join("\n", new RivalClusters(archive, choice, refused.rivals(), point).lines())
        + "\nmetastore: "
        + refused.reason();
  }

  @Test
  void theGuideShowsTheRefusalAndWhatThePromotionDoes() throws IOException {
    ArchiveChoice choice = example(FOLDER);
    String text = refusal(FOLDER, choice, RestorePoint.NEWEST);
    String guide = Files.readString(Path.of("../../docs/backup.md"));
    assertTrue(guide.contains(text.replace(" shop", " s3://backups/shop")), text);

    String old = choice.all().getFirst().name();
    String restored = choice.all().getLast().name();
    for (Promotion.Step step : Promotion.of(choice, restored).steps()) {
      choice = choice.with(choice.series(step.series().name()), step.decision());
    }
    assertEquals(restored, choice.choose(RestorePoint.NEWEST).orElseThrow().name());
    var early = RestorePoint.atTime(Instant.parse("2026-12-22T17:49:00Z"));
    assertEquals(old, choice.choose(early).orElseThrow().name());
    assertEquals(old, choice.choose(RestorePoint.atRevision(48200)).orElseThrow().name());
  }

  @Test
  void keysComeFromAnAncestorOnlyBeforeTheClusterBegan() throws IOException {
    ArchiveChoice choice = example(FOLDER);
    SeriesSummary restored = choice.all().getLast();
    var undo = new UndoSeries(FOLDER, choice, restored.series().clusterId());
    var early = RestorePoint.atTime(Instant.parse("2026-12-22T17:29:00Z"));
    assertEquals(choice.all().getFirst(), undo.having(early, note -> {}));

    List<String> notes = new ArrayList<>();
    var both = RestorePoint.atTime(Instant.parse("2026-12-22T18:00:00Z"));
    assertThrows(BackupException.class, () -> undo.having(both, notes::add));
    assertEquals(
        "  2  --from " + restored.series().folder() + "  # has this cluster's id", notes.getLast());
  }

  @Test
  void theCommandsKeepTheOptionsOfTheAddressAndQuoteThem() {
    String options = "?endpoint=http://127.0.0.1:9000&region=r";
    Location archive = new Location(FOLDER.target(), "", options);
    List<String> commands =
        refusal(archive, example(archive), RestorePoint.NEWEST)
            .lines()
            .filter(line -> line.contains("metastore snapshot"))
            .toList();
    assertEquals(4, commands.size());
    commands.forEach(line -> assertTrue(line.contains(options + "'"), line));
  }
}
