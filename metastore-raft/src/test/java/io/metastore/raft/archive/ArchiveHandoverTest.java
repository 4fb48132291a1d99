package io.metastore.raft.archive;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.backup.BackupPlan;
import io.metastore.api.storage.StorageEngine;
import io.metastore.backup.archive.ArchiveChoice;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.MemberLog;
import io.metastore.backup.archive.SeriesSummary;
import io.metastore.backup.archive.SeriesWriter;
import io.metastore.backup.archive.WriterRules;
import io.metastore.backup.location.Location;
import io.metastore.core.apply.Commit;
import io.metastore.core.apply.EntryCodec;
import io.metastore.core.apply.LocalProposals;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.message.ArchivedEntry;
import io.metastore.core.message.Descent;
import io.metastore.core.message.LineDecision;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberCommand;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.PutRequest;
import io.metastore.core.mvcc.StoredDescent;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.Nodes;
import io.metastore.raft.log.LogReader;
import io.metastore.raft.options.EngineOptions;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a member which has joined within the archive's interval continues the series. */
@Tag("long")
final class ArchiveHandoverTest {
  private static final Duration DAY = Duration.ofDays(1);
  private static final Proposal PUT =
      Proposal.newBuilder()
          .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")))
          .build();

  private final TaskScope scope = TaskScope.open("test");
  private final AtomicBoolean oldLeads = new AtomicBoolean(true);
  private final AtomicBoolean hasLeader = new AtomicBoolean(true);
  private volatile boolean entryMissed;
  private volatile long unreadable;
  private volatile long logEnd = Long.MAX_VALUE;
  @TempDir private Path temp;
  @TempDir private Path archive;
  private StorageEngine engine;
  private StateMachine store;
  private Archiver old;

  @BeforeEach
  void archiveTheFirstEntry(@TempDir Path data) throws Exception {
    engine = new EngineOptions(Nodes.provider("memory"), Map.of()).open(data);
    store = StateMachine.open(engine, LocalProposals.NONE);
    apply(1, PUT);
    old = start(1, oldLeads);
    awaitArchived(old, 1);
  }

  @AfterEach
  void close() {
    scope.close();
    store.close();
    engine.close();
  }

  private void apply(long index, Proposal proposal) {
    byte[] entry = EntryCodec.encode(new EntryCodec.Header(1, index), List.of(proposal));
    var _ = store.apply(List.of(new Commit(index, 1, List.of(ByteBuffer.wrap(entry)))));
  }

  /** Starts the archiver of a member whose id is the first index of its log. */
  private Archiver start(long first, AtomicBoolean leads) {
    return start(first, leads, DAY);
  }

  private Archiver start(long first, AtomicBoolean leads, Duration interval) {
    LogReader log =
        index -> {
          if (index == unreadable) {
            throw new IOException("bad sector");
          }
          if (index < first || index > logEnd) {
            entryMissed = true;
            return Optional.empty();
          }
          return Optional.of(
              new LogReader.LoggedEntry(index, 1, ByteString.copyFromUtf8("entry " + index)));
        };
    Archiver archiver =
        new Archiver(
            BackupPlan.archive(archive.toUri()).withLogInterval(interval),
            new Archiver.Source(
                "n" + first,
                1,
                first,
                temp,
                log,
                store,
                () -> leads.get() ? first : hasLeader.get() ? -1 : 0),
            InstantSource.system(),
            NodeMetrics.NONE);
    archiver.start(scope);
    return archiver;
  }

  private static void awaitArchived(Archiver archiver, long index) {
    Await.until("entry " + index + " in the archive", () -> archiver.archivedIndex() == index);
  }

  @Test
  void newLeaderWaitsForTheLastPartOfItsPredecessor() throws IOException {
    apply(2, PUT);
    apply(3, PUT);
    Archiver successor = start(3, new AtomicBoolean(true));
    Await.until("the successor sees a gap", () -> entryMissed);
    oldLeads.set(false);
    awaitArchived(successor, 3);
    assertEquals(1, ArchiveSeries.in(Location.of(archive)).size());
  }

  @Test
  void anEntryThatStaysUnreadableEndsTheSeries() throws Exception {
    old.finish();
    unreadable = 2;
    apply(2, PUT);
    apply(3, PUT);
    awaitArchived(start(1, oldLeads, Duration.ofSeconds(1)), 3);
    assertEquals(2, ArchiveSeries.in(Location.of(archive)).size());
  }

  @Test
  void aSeriesThatACopyHasContinuedIsLeftToIt() throws Exception {
    ArchiveSeries series = continueAs(1, "other");
    apply(2, PUT);
    apply(3, PUT);
    old.finish();
    awaitArchived(start(1, oldLeads), 3);
    assertEquals(2, series.complete().orElseThrow().getIndex());
  }

  /** Adds entry 2 to the series as another writer. */
  private ArchiveSeries continueAs(long member, String entry) throws IOException {
    ArchiveSeries series = ArchiveSeries.in(Location.of(archive)).getFirst();
    try (var writer = new SeriesWriter(series, member, series.complete().orElseThrow(), temp)) {
      writer.add(
          ArchivedEntry.newBuilder().setIndex(2).setGroup(ByteString.copyFromUtf8(entry)).build());
      writer.finish(3, 0);
    }
    return series;
  }

  @Test
  void aMemberThatFindsACopyInItsLastLookLeavesADoubt() throws Exception {
    continueAs(1, "delete");
    logEnd = 1;
    old.finish();
    awaitSecondSeries();
    assertEquals(2, ArchiveChoice.in(Location.of(archive)).ends().size());
  }

  @Test
  void aCopyThatHasCrashedBeforeItsManifestIsNoticed() throws Exception {
    ArchiveSeries series = continueAs(1, "delete");
    series.files().manifests().getLast().delete();
    apply(2, PUT);
    apply(3, PUT);
    old.finish();
    awaitSecondSeries();
    assertEquals(1, series.files().pieces().size());
  }

  private void awaitSecondSeries() {
    Await.until(
        "a second series",
        () -> assertDoesNotThrow(() -> ArchiveChoice.in(Location.of(archive))).all().size() == 2);
  }

  @Test
  void aLeaderThatHasMissedItsSuccessorClaimsNothing() throws Exception {
    continueAs(2, "entry 2");
    logEnd = 1;
    old.finish();
    assertEquals(1, ArchiveSeries.in(Location.of(archive)).size());
  }

  @Test
  void aRestoredClusterWaitsForThreeIntervalsOfTheOldOne() throws Exception {
    old.finish();
    Location at = Location.of(archive);
    SeriesSummary first = ArchiveChoice.in(at).all().getFirst();
    Descent descent = StoredDescent.after(1, Descent.getDefaultInstance(), 2).build();
    LineDecision decision =
        WriterRules.decide(ArchiveChoice.in(at), new MemberLog(1, 2, descent, 1, true, Map.of()));
    var alarm = new ArchiveAlarm("n1", NodeMetrics.NONE);
    var member = new Archiver.Source("n1", 2, 1, temp, any -> Optional.empty(), store, () -> 1);
    var own = new OwnSeries(at, member, alarm, Duration.ofSeconds(3));
    try (var restored =
        SeriesWriter.begin(
            at, 2, descent, 1, first.log().end(), temp, decision, List.of(first.mark()))) {
      for (int days : List.of(2, 4)) {
        FileTime written = FileTime.from(Instant.now().minus(Duration.ofDays(days)));
        for (String file : first.series().files().entries().keySet()) {
          Files.setLastModifiedTime(archive.resolve(first.series().name()).resolve(file), written);
        }
        own.check(restored.series());
        assertEquals(
            days < 3, ArchiveChoice.in(at).series(restored.series().name()).decision().getSide());
        assertEquals(days < 3, alarm.isFailing(ArchiveAlarm.Work.HISTORY));
      }
    }
  }

  @Test
  void anIdleLeaderNoticesACopyThatAnotherMemberLeads(@TempDir Path other) throws Exception {
    old.finish();
    logEnd = 1;
    Archiver idle = start(1, oldLeads, Duration.ofSeconds(1));
    awaitArchived(idle, 1);
    ArchiveSeries series = ArchiveSeries.in(Location.of(archive)).getFirst();
    try (var copy = new SeriesWriter(series, 2, series.complete().orElseThrow(), other)) {
      var delete = ByteString.copyFromUtf8("delete");
      copy.add(ArchivedEntry.newBuilder().setIndex(2).setGroup(delete).build());
      copy.finish(3, 0);
    }
    Await.until("the report", () -> !idle.unchosenSeries().isEmpty());
    assertEquals(2, ArchiveChoice.in(Location.of(archive)).ends().size());
  }

  @Test
  void damageThatNoListingOfOtherSeriesShowsIsFoundInTime() throws Exception {
    old.finish();
    Location at = Location.of(archive);
    SeriesSummary first = ArchiveChoice.in(at).all().getFirst();
    var replaces = LineDecision.newBuilder().addSilent(first.mark()).build();
    ArchiveSeries next;
    try (var writer =
        SeriesWriter.begin(
            at,
            2,
            Descent.getDefaultInstance(),
            1,
            first.log().end(),
            temp,
            replaces,
            List.of(first.mark()))) {
      next = writer.series();
    }
    var alarm = new ArchiveAlarm("n1", NodeMetrics.NONE);
    var member = new Archiver.Source("n1", 2, 1, temp, any -> Optional.empty(), store, () -> 1);
    var own = new OwnSeries(at, member, alarm, DAY);
    own.check(next);
    assertFalse(alarm.isFailing(ArchiveAlarm.Work.HISTORY));
    Files.writeString(archive.resolve(next.name() + "/manifest-decision-0000000001-member"), "?");
    for (int i = 0; i < 30; i++) {
      own.check(next);
    }
    assertTrue(alarm.isFailing(ArchiveAlarm.Work.HISTORY));
  }

  @Test
  void aMemberWithoutALeaderArchivesItsEntriesAndThenFallsSilent() throws Exception {
    old.finish();
    oldLeads.set(false);
    hasLeader.set(false);
    apply(2, PUT);
    Archiver survivor = start(1, oldLeads, Duration.ofSeconds(1));
    awaitArchived(survivor, 2);
    ArchiveSeries series = ArchiveSeries.in(Location.of(archive)).getFirst();
    List<Location> manifests = series.files().manifests();
    // The last look is due at once.
    survivor.finish();
    assertEquals(manifests, series.files().manifests());
  }

  @Test
  void changeOfMembersEndsAPartInCaseTheLeaderIsKilled() {
    Member.Builder added = Member.newBuilder().setID(2).addPeerURLs(Nodes.PEER.toString());
    MemberCommand.Builder change = MemberCommand.newBuilder();
    change.getBootstrapBuilder().addMembers(added);
    apply(2, Proposal.newBuilder().setMember(change).build());
    awaitArchived(old, 2);
  }
}
