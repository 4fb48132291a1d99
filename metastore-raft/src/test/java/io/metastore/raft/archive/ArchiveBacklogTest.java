package io.metastore.raft.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.backup.BackupPlan;
import io.metastore.api.storage.StorageEngine;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.SeriesWriter;
import io.metastore.backup.location.Location;
import io.metastore.core.apply.Commit;
import io.metastore.core.apply.EntryCodec;
import io.metastore.core.apply.LocalProposals;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.message.ArchivedEntry;
import io.metastore.core.message.LogPosition;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.PutRequest;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.Figures;
import io.metastore.raft.Nodes;
import io.metastore.raft.log.LogReader;
import io.metastore.raft.options.EngineOptions;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of an archiver that was held up at entry 2, while 40 MiB were applied twice. */
@Tag("long")
final class ArchiveBacklogTest {
  private static final ByteString GROUP = ByteString.copyFrom(new byte[1 << 20]);
  private static final Proposal PUT =
      Proposal.newBuilder()
          .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")))
          .build();

  private final TaskScope scope = TaskScope.open("test");
  private final Figures figures = new Figures();
  private final CompletableFuture<Void> resumed = new CompletableFuture<>();
  private final AtomicInteger clockReadings = new AtomicInteger();
  private volatile boolean heldUp;
  private volatile long lostIndex;
  @TempDir private Path temp;
  @TempDir private Path archive;
  private StorageEngine engine;
  private StateMachine store;
  private Archiver archiver;

  @BeforeEach
  void fallBehind(@TempDir Path data) throws Exception {
    engine = new EngineOptions(Nodes.provider("memory"), Map.of()).open(data);
    store = StateMachine.open(engine, LocalProposals.NONE);
    applyUpTo(1);
    archiver =
        new Archiver(
            BackupPlan.archive(archive.toUri()).withLogInterval(Duration.ofDays(1)),
            new Archiver.Source("n1", 1, 1, temp, this::read, store, () -> 1),
            this::now,
            figures);
    archiver.start(scope);
    Await.until("the first part", () -> archiver.archivedIndex() == 1);
    applyUpTo(2);
    Await.until("a look at entry 2", () -> heldUp);
    for (long index : List.of(42, 82)) {
      applyUpTo(index);
      int before = clockReadings.get();
      Await.until("an observation", () -> clockReadings.get() > before + 1);
    }
  }

  @AfterEach
  void close() {
    resumed.complete(null);
    scope.close();
    store.close();
    engine.close();
  }

  /** A second passes with each entry. */
  private Instant now() {
    clockReadings.incrementAndGet();
    return Instant.ofEpochSecond(store.state().appliedIndex());
  }

  private Optional<LogReader.LoggedEntry> read(long index) {
    if (index == 2) {
      heldUp = true;
      resumed.join();
    }
    return Optional.of(new LogReader.LoggedEntry(index, 1, GROUP))
        .filter(any -> index != lostIndex);
  }

  private void applyUpTo(long last) {
    for (long index = store.state().appliedIndex() + 1; index <= last; index++) {
      byte[] entry = EntryCodec.encode(new EntryCodec.Header(1, index), List.of(PUT));
      var _ = store.apply(List.of(new Commit(index, 1, List.of(ByteBuffer.wrap(entry)))));
    }
  }

  private ArchiveSeries series() throws IOException {
    return ArchiveSeries.in(Location.of(archive)).getFirst();
  }

  @Test
  void whatWasCopiedBeforeTheLogLostAnEntryStays() throws Exception {
    lostIndex = 80;
    resumed.complete(null);
    Await.until("a part of the backlog", () -> archiver.archivedIndex() > 2);
    archiver.finish();
    LogPosition end = series().complete().orElseThrow();
    assertEquals(end.getIndex() + 1, end.getRevision());
    assertTrue(end.getTimeMillis() < 82_000, "the part has its own time, not that of the look");
    assertEquals(List.of(), figures.archiveFailures());
  }

  @Test
  void aPartOfAStandInThatTheLogHasLostSinceIsNoSignOfACopy() throws Exception {
    try (var standIn = new SeriesWriter(series(), 2, series().complete().orElseThrow(), archive)) {
      standIn.add(ArchivedEntry.newBuilder().setIndex(80).setGroup(GROUP).build());
      standIn.finish(81, 80_000);
    }
    lostIndex = 80;
    resumed.complete(null);
    Await.until(
        "a part or a failure",
        () -> archiver.archivedIndex() > 2 || !figures.archiveFailures().isEmpty());
    assertEquals(List.of(), figures.archiveFailures());
  }
}
