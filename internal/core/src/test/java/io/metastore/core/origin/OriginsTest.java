package io.metastore.core.origin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageOptions;
import io.metastore.api.storage.StorageView;
import io.metastore.backup.BackupSource;
import io.metastore.backup.file.BackupFile;
import io.metastore.core.Engines;
import io.metastore.core.Texts;
import io.metastore.core.apply.Commit;
import io.metastore.core.apply.EntryCodec;
import io.metastore.core.apply.EntryGroup;
import io.metastore.core.apply.LocalProposals;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.backup.store.StoreSource;
import io.metastore.core.backup.store.StoreWriter;
import io.metastore.core.compact.PeriodicCompaction;
import io.metastore.core.compact.PurgeStep;
import io.metastore.core.compact.RecordedAges;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberCommand;
import io.metastore.core.message.MemberTable;
import io.metastore.core.message.OriginRecord;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RevisionAtRequest;
import io.metastore.core.message.RevisionAtResponse;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.version.ClusterVersion;
import io.metastore.testkit.storage.Seed;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests of the stored origins, against a list of what was proposed. */
final class OriginsTest {
  private static final long START = 1_800_000_000_000_000L;

  private static final Instant LATER = Instant.parse("2100-01-01T00:00:00Z");

  @TempDir private Path temp;
  private final List<Store> stores = new ArrayList<>();
  private long index;

  private final class Store {
    final StorageEngine engine =
        Engines.named("memory").open(StorageOptions.of(Files.createTempDirectory(temp, "store")));
    StateMachine machine;

    Store(BackupHeader.Builder header, @Nullable BackupSource backup) throws IOException {
      try (StoreWriter writer = new StoreWriter(engine, header.build())) {
        if (backup != null) {
          backup.copyTo(writer);
        }
        writer.finish();
      }
      machine = StateMachine.open(engine, LocalProposals.NONE);
      stores.add(this);
    }

    <R> R read(Function<PublishedView, R> read) {
      try (PublishedView view = machine.acquire()) {
        return read.apply(view);
      }
    }

    List<OriginRecord> origins() {
      return read(
          view ->
              LongStream.rangeClosed(0, view.state().revision() + 1)
                  .mapToObj(new OriginReader(view)::find)
                  .flatMap(Optional::stream)
                  .toList());
    }

    /** Returns each row of the origins as its key and its value, in hexadecimal. */
    List<String> rows() {
      List<String> rows = new ArrayList<>();
      HexFormat hex = HexFormat.of();
      try (StorageView view = engine.view()) {
        OriginRows.obsolete(
            view,
            0,
            Long.MAX_VALUE,
            key ->
                rows.add(
                    hex.formatHex(key)
                        + hex.formatHex(view.get(Keyspace.META, key).orElseThrow())));
      }
      return rows;
    }

    RevisionAtResponse at(long time, long present) {
      return at(time, present, Instant.now());
    }

    RevisionAtResponse at(long time, long present, Instant cluster) {
      var request = RevisionAtRequest.newBuilder().setTimeMicros(time).setPresentMicros(present);
      return read(view -> OriginQueries.revisionAt(view, request.build(), () -> cluster));
    }

    void apply(long time, Proposal... proposals) {
      machine.apply(List.of(commit(time, proposals)));
    }

    void compact(long mark) {
      apply(
          START,
          Proposal.newBuilder()
              .setCompaction(CompactionRequest.newBuilder().setRevision(mark))
              .build());
      Optional<PurgeStep> step;
      do {
        step = read(view -> PurgeStep.next(view, 7));
        step.ifPresent(next -> machine.applyMaintenance(next.batch()));
      } while (step.isPresent());
    }

    BackupFile backup(UnaryOperator<StoreSource> contents) throws IOException {
      Path file = Files.createTempFile(temp, "backup", "");
      try (PublishedView view = machine.acquire();
          OutputStream out = Files.newOutputStream(file)) {
        BackupFile.write(contents.apply(new StoreSource(view, 1)), out);
      }
      return BackupFile.open(file);
    }
  }

  private Store storeAt(long revision) throws IOException {
    return new Store(BackupHeader.newBuilder().setRevision(revision), null);
  }

  @AfterEach
  void close() {
    for (Store store : stores) {
      store.machine.close();
      store.engine.close();
    }
  }

  private Commit commit(long time, Proposal... proposals) {
    byte[] entry = EntryCodec.encode(new EntryCodec.Header(1, ++index), List.of(proposals));
    return new Commit(
        index, 1, EntryGroup.split(ByteBuffer.wrap(EntryGroup.join(List.of(entry), time))));
  }

  private static Proposal put(String user) {
    return Texts.put("k", "").toBuilder().setUser(user).build();
  }

  private static Proposal version(ClusterVersion version) {
    return Proposal.newBuilder()
        .setMember(MemberCommand.newBuilder().setVersion(version.record()))
        .build();
  }

  @Test
  void memberThatHasJustStartedCompactsByTheRecordedTimes() throws IOException {
    Store store = storeAt(1);
    var key = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k"));
    Proposal write = Proposal.newBuilder().setPut(key).build();
    var ages = new RecordedAges(store.machine::acquire);
    var policy = new PeriodicCompaction(Duration.ofSeconds(20), 1, 0, ages);
    for (long revision = 2; revision <= 50; revision++) {
      store.apply(START + revision * 1_000_000, write);
      OptionalLong old = revision < 24 ? OptionalLong.empty() : OptionalLong.of(revision - 22);
      assertEquals(old, policy.tick(revision, true, 0));
    }
    store.apply(2 * START, write);
    assertEquals(OptionalLong.of(30), policy.tick(51, true, 0), "despite a jump of the clock");
    store.compact(30);
    assertEquals(OptionalLong.empty(), policy.tick(51, true, 0));
  }

  @Test
  @Tag("long")
  void originsOutlastDrainsRestartsBackupsAndCompactions() throws IOException {
    Random random = Seed.random("OriginsTest");
    long base = OriginRows.EPOCH_REVISIONS - 150;
    Store one = storeAt(base);
    Store other = storeAt(base);
    List<Commit> log = new ArrayList<>();
    List<OriginRecord> expected = new ArrayList<>();
    long newest = 0;
    for (int i = 1; i <= 400; i++) {
      long clock = START + 1000L * i + random.nextInt(5000);
      String user = "ü".repeat(random.nextInt(200));
      log.add(commit(clock, Texts.delete("x", "y"), put(user)));
      newest = Math.max(newest, clock);
      expected.add(
          OriginRecord.newBuilder()
              .setRevision(base + i)
              .setTimeMicros(newest)
              .setUser(user)
              .build());
      one.machine.apply(List.of(log.getLast()));
      one.machine.close();
      one.machine = StateMachine.open(one.engine, LocalProposals.NONE);
    }
    other.machine.apply(log);
    assertEquals(expected, one.origins());
    assertEquals(one.rows(), other.rows());
    for (long time = START; time < newest + 1000; time += 997) {
      long limit = time;
      long made = expected.stream().filter(origin -> origin.getTimeMicros() <= limit).count();
      assertEquals(made == 0 ? 0 : base + made, one.at(time, newest).getRevision());
    }

    for (int first : List.of(0, 100, 148, 149, 300, 399)) {
      one.compact(expected.get(first).getRevision());
      BackupFile backup = one.backup(all -> all);
      assertEquals(expected.subList(first, 400), one.origins());
      assertEquals(one.origins(), new Store(backup.header().toBuilder(), backup).origins());
      assertEquals(expected.get(first).getTimeMicros(), one.at(START, newest).getOldestMicros());
    }
    long names =
        expected.stream()
            .skip(149)
            .map(OriginRecord::getUser)
            .filter(user -> !user.isEmpty())
            .distinct()
            .count();
    assertEquals(1 + names, one.rows().size());
  }

  @Test
  void aBumpedRestoreAndABackupForAnEarlierClientBeginAnew() throws IOException {
    Store store = storeAt(1);
    store.apply(START, put("ann"));
    BackupFile whole = store.backup(all -> all);
    BackupFile earlier = store.backup(StoreSource::withoutOrigins);
    for (Store restored :
        List.of(
            new Store(whole.header().toBuilder().setRevision(9).setCompactedRevision(9), whole),
            new Store(earlier.header().toBuilder(), earlier))) {
      assertEquals(List.of(), restored.rows());
      restored.apply(5, put("bob"));
      assertEquals(5, restored.origins().getFirst().getTimeMicros());
    }
  }

  @Test
  void theStoredFormTellsAnExpiryFromARevoke() throws IOException {
    Store store = storeAt(1);
    Proposal grant =
        Proposal.newBuilder()
            .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(9))
            .build();
    Proposal put = Texts.put(PutRequest.newBuilder().setKey(Texts.bytes("k")).setLease(7));
    Proposal revoke =
        Proposal.newBuilder().setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(7)).build();
    store.apply(5, grant, put, revoke.toBuilder().setUser("a").build());
    store.apply(9, grant, put, revoke.toBuilder().setOnlyInTerm(1).build());
    assertEquals(
        List.of(
            "7768656e0000000000000000" + "0000" + "0105" + "0300" + "0104" + "02000700000000000000",
            "77686f0000000000000000" + "61"),
        store.rows());
    assertEquals(7, store.origins().getLast().getExpiredLease());
  }

  @Test
  void aClusterOfAnEarlierVersionKeepsNone() throws IOException {
    Store store = storeAt(1);
    var founders = MemberTable.newBuilder().addMembers(Member.newBuilder().setID(1));
    store.apply(START, put("early"), version(ClusterVersion.V3));
    store.apply(
        START,
        put("early"),
        Proposal.newBuilder().setMember(MemberCommand.newBuilder().setBootstrap(founders)).build(),
        put("ann"));
    assertEquals(List.of(), store.rows());
    store.apply(START, put("ann"), version(ClusterVersion.V4), put("early"));
    assertEquals(List.of(6L), store.origins().stream().map(OriginRecord::getRevision).toList());
  }

  @Test
  void aHugeNameIsCutBetweenCharacters() throws IOException {
    Store store = storeAt(1);
    String longest = "a" + "😀".repeat(999);
    store.apply(START, put(longest), put(longest + "😀"));
    assertEquals(
        List.of(longest, longest + "…"),
        store.origins().stream().map(OriginRecord::getUser).toList());
  }

  @Test
  void timesInTheFutureAreReported() throws IOException {
    Store store = storeAt(1);
    List.of(10, 900, 30).forEach(clock -> store.apply(clock, put("")));
    assertTrue(store.at(40, 50).getClockAhead());
    assertEquals(RevisionAtResponse.newBuilder().setRevision(4).build(), store.at(900, 50));
    assertTrue(store.at(901, 50).getFuture());
  }

  @Test
  void aShortJumpIsReportedByTheClustersClock() throws IOException {
    Store store = storeAt(1);
    List.of(10, 30_000_000, 20).forEach(clock -> store.apply(clock, put("")));
    assertTrue(store.at(40, 60_000_000, Instant.ofEpochSecond(1)).getClockAhead());
  }

  @Test
  void aTimeThatTheClustersClockHasNotReachedIsReported() throws IOException {
    Store store = storeAt(1);
    List.of(800, 900, 30).forEach(clock -> store.apply(clock, put("")));
    Instant behind = Instant.EPOCH.minusSeconds(3600);
    assertEquals(
        RevisionAtResponse.newBuilder().setRevision(2).build(), store.at(850, 999, behind));
    assertTrue(store.at(950, 999, behind).getFuture());
  }

  /** Writes at these seconds after the start. With an "n", the entry makes no revision. */
  private Store storeWithClock(String seconds) throws IOException {
    Store store = storeAt(1);
    for (String second : seconds.split(" ", -1)) {
      store.apply(
          START + Long.parseLong(second.replace("n", "")) * 1_000_000,
          second.endsWith("n") ? Texts.delete("x", "y") : put(""));
    }
    return store;
  }

  /** Returns the revisions at 5, 15 … 95 s, as a much later reader gets them. A dash is a doubt. */
  private static String answers(Store store) {
    return IntStream.range(0, 10)
        .mapToObj(i -> store.at(START + (10 * i + 5) * 1_000_000L, Long.MAX_VALUE, LATER))
        .map(found -> found.getClockAhead() ? "-" : "" + found.getRevision())
        .collect(Collectors.joining(" "));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "healthy,                    0 10 40 40 40 70,             2 3 3 3 6 6 6 7 7 7",
    "small skew,                 0 10 40 38 39 70,             2 3 3 3 6 6 6 7 7 7",
    "ahead for one write,        0 10 50 21 30 70,             2 - - - - - - 7 7 7",
    "ahead for several,          0 10 50 51 52 23 60,          2 - - - - - 8 8 8 8",
    "ahead without more writes,  0 10 50 21n 50n 80,           2 - - - - 4 4 4 5 5",
    "ahead for long,             0 10 40 48 56 64 72 80 70 90, 2 - - - - - - - - 11",
    "years ahead,                0 10 99999999 21 30 70,       2 - - - - - - - - -",
    "behind,                     0 8 16 24 32 40 28 70,        2 3 - - - - - 9 9 9",
    "further behind,             0 8 16 24 32 40 28 17 70,     2 3 - - - - - 10 10 10",
    "far behind,                 0 8 16 24 32 40 28 7 70,      - - - - - - - 10 10 10",
    "reset to the past,          0 10 20 -999999999 50,        2 3 - - - 6 6 6 6 6"
  })
  void aTimeNearAStepBackOfTheClockIsInDoubt(String name, String clock, String expected)
      throws IOException {
    Store store = storeWithClock(clock);
    assertEquals(expected, answers(store));
    BackupFile backup = store.backup(all -> all);
    assertEquals(expected, answers(new Store(backup.header().toBuilder(), backup)));
  }

  @Test
  void aDoubtOutlastsARestartAndThenEnds() throws IOException {
    Store store = storeWithClock("0 10 50 21");
    store.machine.close();
    store.machine = StateMachine.open(store.engine, LocalProposals.NONE);
    store.apply(START + 60_000_000, put(""));
    assertEquals("2 - - - - - 6 6 6 6", answers(store));
  }

  @Test
  void aClockThatKeepsJumpingTakesLittleRoomAndStaysInDoubt() throws IOException {
    Store store = storeWithClock("0 10 50 21" + " 50n 21n".repeat(500) + " 50");
    assertEquals("2 - - - - 6 6 6 6 6", answers(store));
    assertTrue(store.read(view -> ClockDoubts.stored(view.view())).getSerializedSize() < 2000);
  }

  @Test
  void aHealthyClockLeavesNoRecordAndNoDoubtAsInEarlierReleases() throws IOException {
    BackupFile backup = storeWithClock("0 10 50 50 50 60").backup(all -> all);
    Store store = new Store(backup.header().toBuilder().clearClock(), backup);
    assertEquals("2 3 3 3 3 6 7 7 7 7", answers(store));
    // Earlier releases would add the field to the hash from which a restore makes the cluster id.
    assertFalse(backup.header().hasClock());
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "1, 20", "1000, 0", "1000, 20"})
  void aRevisionTakesFewBytes(int clients, int users) throws IOException {
    Store store = storeAt(1);
    int revisions = 5000;
    for (int done = 0; done < revisions; done += clients) {
      store.apply(
          START + 1000L * done,
          IntStream.range(done, done + clients)
              .mapToObj(i -> put(users == 0 ? "" : "u".repeat(200) + i % users))
              .toArray(Proposal[]::new));
    }
    double bytes = store.rows().stream().mapToInt(String::length).sum() / 2.0 / revisions;
    assertTrue(bytes > 2 && bytes < 5, bytes + " bytes");
  }
}
