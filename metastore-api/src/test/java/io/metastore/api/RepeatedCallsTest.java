package io.metastore.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.backup.BackupPlan;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.util.List;
import java.util.Map;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A second call of a builder adds to a list or a restriction, and loses nothing of the first. */
final class RepeatedCallsTest {
  private static final URI FIRST = URI.create("http://127.0.0.1:1");
  private static final URI SECOND = URI.create("http://127.0.0.1:2");

  @Test
  void conditionsAndOperationsOfATransactionAddUp() {
    Compare first = Compare.exists("a");
    Compare second = Compare.missing("b");
    Put put = Put.of("a", "");
    Delete delete = Delete.of("b");
    assertEquals(
        Txn.of(List.of(first, second), List.of(put, delete), List.of(delete, put)),
        Txn.when(first).then(put).otherwise(delete).and(second).then(delete).otherwise(put));
  }

  /** Java lets a static method of a class be called on an instance, and ignores the instance. */
  @Test
  void aSecondWhenCannotDropTheFirst(@TempDir Path folder) throws Exception {
    assertEquals(0, compile(folder, "Txn.when(a).and(b)"));
    assertEquals(1, compile(folder, "Txn.when(a).when(b)"));
    assertEquals(1, compile(folder, "Txn.when(a).then().when(b)"));
  }

  private static int compile(Path folder, String txn) throws Exception {
    Path source =
        Files.writeString(
            folder.resolve("Use.java"),
            "import io.metastore.api.*; class Use { Txn of(Compare a, Compare b) { return %s; } }"
                .formatted(txn));
    Path api = Path.of(Txn.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    PrintWriter messages = new PrintWriter(new StringWriter());
    return ToolProvider.findFirst("javac")
        .orElseThrow()
        .run(messages, messages, "-proc:none", "-cp", api.toString(), source.toString());
  }

  @Test
  void filtersOfARangeAllApply() {
    Range range =
        Range.of("a")
            .modifiedIn(new Range.Revisions(5, 0))
            .modifiedIn(new Range.Revisions(0, 9))
            .createdIn(new Range.Revisions(1, 7))
            .createdIn(new Range.Revisions(2, 0));
    assertEquals(
        new Range.Filter(new Range.Revisions(5, 9), new Range.Revisions(2, 7)), range.filter());
  }

  @Test
  void watchCannotLeaveOutBothKindsOfChanges() {
    WatchOptions all = WatchOptions.of(Keys.all());
    assertThrows(IllegalArgumentException.class, () -> all.putsOnly().deletesOnly().puts());
    assertThrows(IllegalArgumentException.class, () -> all.deletesOnly().putsOnly().puts());
  }

  @Test
  void timesOfABackupAddUp() {
    BackupPlan plan = BackupPlan.snapshots(URI.create("file:/backups"));
    assertEquals(
        plan.dailyAt(List.of(LocalTime.NOON, LocalTime.MIDNIGHT)),
        plan.dailyAt(List.of(LocalTime.NOON)).dailyAt(List.of(LocalTime.MIDNIGHT)));
  }

  @Test
  void membersToJoinAddUp() {
    EmbeddedSetup setup = Metastore.inMemory().asMember("me", FIRST, "token");
    assertEquals(
        setup.joining(FIRST, SECOND).options().bootstrap,
        setup.joining(FIRST).joining(SECOND).options().bootstrap);
    assertEquals(
        setup.asReplicaOf(FIRST, SECOND).options().bootstrap,
        setup.asReplicaOf(FIRST).asReplicaOf(SECOND).options().bootstrap);
  }

  @Test
  void settingsOfOneEngineAddUp() {
    EmbeddedSetup setup = Metastore.inMemory().withStorage("one", Map.of("a", "1", "b", "1"));
    assertEquals(
        Map.of("a", "1", "b", "2"),
        setup.withStorage("one", Map.of("b", "2")).withStorage("one").options().storageSettings);
    assertEquals(Map.of(), setup.withStorage("two").options().storageSettings);
  }
}
