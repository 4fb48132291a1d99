package io.metastore.raft.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageOptions;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.message.SnapshotFile;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.Damage;
import io.metastore.raft.Figures;
import io.metastore.raft.HookedProvider;
import io.metastore.raft.Nodes;
import io.metastore.raft.apply.ReplaceableEngine;
import io.metastore.raft.apply.StoreDamage;
import io.metastore.raft.directory.StoreFolders;
import io.metastore.raft.disk.WatchedDisk;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.testkit.storage.TestThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Transfer of a snapshot from one member's store to another's, without running members. */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class SnapshotTransferTest {
  private static final PeerAddress LEADER = new PeerAddress(1, "127.0.0.1:1");
  private static final PeerAddress NEXT_LEADER = new PeerAddress(2, "127.0.0.1:2");
  private static final byte[] KEY = {1};
  private static final int VALUE_BYTES = 3 * StoreSnapshots.PIECE_BYTES_MAX / 2;

  @TempDir private Path temp;
  private StorageEngine source;
  private StoreSnapshots snapshots;
  private StoreFolders folders;
  private final TaskScope scope = TaskScope.open("test");
  private final StoreDamage damage = new StoreDamage();
  private final List<PeerRequest> asked = new CopyOnWriteArrayList<>();
  // Pieces from this offset on wait for the gate.
  private volatile long heldFrom = Long.MAX_VALUE;
  private final CompletableFuture<Void> gate = new CompletableFuture<>();
  private final Figures figures = new Figures();
  private final Semaphore restores = new Semaphore(0);
  private final AtomicBoolean restoreFails = new AtomicBoolean();
  // Changes responses on the way, or throws.
  private volatile UnaryOperator<PeerResponse> wire = UnaryOperator.identity();

  @BeforeEach
  void open() throws Exception {
    open("memory");
  }

  private void open(String engine) throws Exception {
    source =
        Nodes.provider(engine)
            .open(StorageOptions.of(Files.createDirectories(temp.resolve(engine))));
    WriteBatch batch = new WriteBatch();
    batch.put(Keyspace.META, KEY, new byte[VALUE_BYTES]);
    source.commit(batch);
    setState(new StoreState(1, 1, 1, StoreState.NEVER_COMPACTED, 0, 0));
    snapshots =
        new StoreSnapshots(
            source, damage, engine, temp.resolve("snapshots"), StoreSnapshots.IDLE_MAX);
    folders = new StoreFolders(Files.createDirectories(temp.resolve("member")));
    var _ = Files.createDirectories(folders.current());
  }

  private void setState(StoreState state) {
    WriteBatch batch = new WriteBatch();
    batch.put(Keyspace.META, StoreMeta.STATE_KEY, state.encoded());
    source.commit(batch);
  }

  @AfterEach
  void close() {
    scope.close();
    snapshots.close();
    source.close();
  }

  private StorageEngine memory(String folder) throws IOException {
    Path directory = Files.createDirectories(temp.resolve(folder));
    return Nodes.provider("memory").open(StorageOptions.of(directory));
  }

  private SnapshotInstaller installer() {
    return installer("memory");
  }

  private SnapshotInstaller installer(String engine) {
    return new SnapshotInstaller(
        (peer, question, timeout) ->
            answer(question).thenApply(PeerResponse.Builder::build).thenApply(a -> wire.apply(a)),
        folders,
        HookedProvider.restoring(
            engine,
            () -> {
              restores.release();
              if (restoreFails.get()) {
                throw new StorageException("of this test");
              }
            }),
        Map.of(),
        MemoryBudget.ofHeap(),
        figures);
  }

  private CompletableFuture<PeerResponse.Builder> answer(PeerRequest.Builder question) {
    asked.add(question.build());
    return switch (question.getCallCase()) {
      case SNAPSHOT_BEGIN -> snapshots.begin(question.build());
      case SNAPSHOT_PIECE ->
          question.getSnapshotPiece().getOffset() < heldFrom
              ? snapshots.piece(question.getSnapshotPiece())
              : gate.thenCompose(open -> snapshots.piece(question.getSnapshotPiece()));
      case SNAPSHOT_END -> snapshots.end(question.getSnapshotEnd(), question.getSnapshotRefused());
      default -> throw new IllegalStateException(question.toString());
    };
  }

  private static boolean isPiece(PeerResponse answer) {
    return answer.getPiece().size() > 0;
  }

  private static long entries(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return 0;
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.count();
    }
  }

  private boolean leaderHasNone() {
    try {
      return entries(temp.resolve("snapshots")) == 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void assertNothingCounts() throws Exception {
    assertEquals(temp.resolve("member").resolve("store"), folders.current());
    folders.removeOthers(folders.current());
    assertEquals(1, entries(temp.resolve("member")), "something was left behind");
  }

  @Test
  void whatWasSentIsInTheStore() throws Exception {
    SnapshotInstaller installer = installer();
    SnapshotInstaller.Installed snapshot = installer.fetch(LEADER, 0);
    try (StorageView view = snapshot.engine().view()) {
      assertEquals(VALUE_BYTES, view.get(Keyspace.META, KEY).orElseThrow().length);
    }
    assertEquals(temp.resolve("member").resolve("store-2"), snapshot.directory());
    assertEquals(temp.resolve("member").resolve("store"), folders.current(), "counts too early");
    assertEquals(List.of(true, false), figures.snapshots());
    TestThreads.await("the leader's snapshot is gone", this::leaderHasNone);
    installer.discard();
  }

  @Test
  void aPieceThatIsNotAsItWasSentIsRefused() throws Exception {
    wire =
        answer ->
            isPiece(answer)
                ? answer.toBuilder().setPieceCrc(answer.getPieceCrc() + 1).build()
                : answer;
    IOException refused = assertThrows(IOException.class, () -> installer().fetch(LEADER, 0));
    assertTrue(refused.toString().contains("was damaged on the way"), refused::toString);
    assertEquals(0, restores.availablePermits());
    assertEquals(List.of(true, false), figures.snapshots());
    TestThreads.await("the leader's snapshot is gone", this::leaderHasNone);
    assertNothingCounts();
  }

  /** A bit that flips before the piece gets its checksum is left to the engine's own ones. */
  @ParameterizedTest(name = "{0}, before the checksum: {1}")
  @CsvSource({"memory, false", "memory, true", "rocksdb, false", "rocksdb, true"})
  void aFlippedBitInAnyPieceIsRefused(String engine, boolean beforeChecksum) throws Exception {
    close();
    open(engine);
    SnapshotInstaller installer = installer(engine);
    AtomicInteger ahead = new AtomicInteger();
    wire =
        answer ->
            isPiece(answer) && ahead.decrementAndGet() == 0
                ? flipped(answer, beforeChecksum)
                : answer;
    installer.discard(installer.fetch(LEADER, 0));
    int pieces = -ahead.get();
    assertTrue(pieces > 1);
    Class<? extends Exception> refusal =
        beforeChecksum ? StorageException.class : IOException.class;
    for (int piece = 1; piece <= pieces; piece++) {
      TestThreads.await("the leader's snapshot is gone", this::leaderHasNone);
      ahead.set(piece);
      assertThrows(refusal, () -> installer.fetch(LEADER, 0), "piece " + piece);
      assertEquals(beforeChecksum, damage.awaitSuspicion(0), "the sender verifies its files");
      assertNothingCounts();
    }
  }

  private static PeerResponse flipped(PeerResponse answer, boolean beforeChecksum) {
    byte[] piece =
        Damage.flipped(answer.getPiece().toByteArray(), answer.getPiece().size() * Byte.SIZE / 2);
    return answer.toBuilder()
        .setPiece(ByteString.copyFrom(piece))
        .setPieceCrc(
            beforeChecksum ? StoreSnapshots.crc(ByteBuffer.wrap(piece)) : answer.getPieceCrc())
        .build();
  }

  private long count(Predicate<PeerRequest> kind) {
    return asked.stream().filter(kind).count();
  }

  /** Drops a fetch that has got no further than its first piece. */
  private void dropHalfWay(SnapshotFetches fetches, SnapshotInstaller installer) {
    heldFrom = Download.PIECE_BYTES;
    var _ = fetches.start(installer, LEADER, 0);
    TestThreads.await("pieces in flight", () -> count(PeerRequest::hasSnapshotPiece) >= 2);
    fetches.drop(installer);
    TestThreads.await("the fetch has ended", () -> figures.snapshots().contains(false));
    heldFrom = Long.MAX_VALUE;
  }

  @Test
  void aPieceIsAskedForBeforeTheLastOneHasCome() {
    heldFrom = 0;
    var _ = new SnapshotFetches(scope, false).start(installer(), LEADER, 0);
    TestThreads.await("two pieces in flight", () -> count(PeerRequest::hasSnapshotPiece) == 2);
  }

  @ParameterizedTest(name = "the next leader needs index {0}, the former one answers: {1}")
  @CsvSource({"1, true, 1", "2, true, 2", "1, false, 2"})
  void aTransferOutlastsItsLeaderIfThatHelps(long indexMin, boolean answers, int made)
      throws Exception {
    SnapshotFetches fetches = new SnapshotFetches(scope, false);
    SnapshotInstaller installer = installer();
    dropHalfWay(fetches, installer);
    if (answers) {
      gate.complete(null);
    }
    fetches.start(installer, NEXT_LEADER, indexMin).get();
    assertEquals(made, count(PeerRequest::hasSnapshotBegin));
    assertEquals(
        made, count(one -> one.hasSnapshotPiece() && one.getSnapshotPiece().getOffset() == 0));
    TestThreads.await("the leader's snapshot is gone", this::leaderHasNone);
    installer.discard();
  }

  @Test
  void aTransferDoesNotGoOnWithTheFilesOfASenderThatHasRestarted() throws Exception {
    SnapshotFetches fetches = new SnapshotFetches(scope, false);
    SnapshotInstaller installer = installer();
    dropHalfWay(fetches, installer);
    snapshots.close();
    snapshots =
        new StoreSnapshots(
            source, damage, "memory", temp.resolve("again"), StoreSnapshots.IDLE_MAX);
    snapshots.begin(false).get(); // with the same names and sizes
    gate.complete(null);
    fetches.start(installer, NEXT_LEADER, 0).get();
    assertEquals(2, count(PeerRequest::hasSnapshotBegin));
    installer.discard();
  }

  @Test
  void aTransferThatNoLeaderTakesUpIsRemovedOnBothSides() {
    dropHalfWay(new SnapshotFetches(scope, false, Duration.ZERO), installer());
    TestThreads.await("it is gone", () -> leaderHasNone() && !Files.exists(folders.incoming()));
  }

  @Test
  void aCopyAfterARefusedOneIsProgress() {
    restoreFails.set(true);
    SnapshotInstaller installer = installer();
    assertTrue(failsWithProgress(installer));
    assertTrue(failsWithProgress(installer), "another member may send this one");
  }

  @Test
  void aCopyThatAlwaysFailsHalfWayIsNoProgress() {
    heldFrom = Download.PIECE_BYTES;
    gate.completeExceptionally(MetastoreException.of(ErrorCode.UNHEALTHY));
    SnapshotInstaller installer = installer();
    for (int i = 0; i < 3; i++) {
      assertTrue(failsWithProgress(installer));
    }
    assertFalse(failsWithProgress(installer), "a start would never time out");
  }

  private static boolean failsWithProgress(SnapshotInstaller installer) {
    long began = System.nanoTime();
    assertThrows(Exception.class, () -> installer.fetch(LEADER, 0));
    return installer.progress().idleNanos(began) <= 0;
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "removes an open file")
  void aSenderThatHasLostAFileVerifiesItsStore() throws Exception {
    snapshots.close();
    source.close();
    open("rocksdb");
    source.flush();
    try (Stream<Path> files = Files.list(temp.resolve("rocksdb"))) {
      Files.delete(files.filter(file -> file.toString().endsWith(".sst")).findAny().orElseThrow());
    }
    var engine = new ReplaceableEngine(source, NodeMetrics.NONE, new WatchedDisk("store", temp));
    assertThrows(StorageException.class, () -> engine.checkpoint(temp.resolve("checkpoint")));
    assertTrue(engine.damage().awaitSuspicion(0));
    assertThrows(StorageException.class, () -> engine.verifications().forEach(Runnable::run));
    assertTrue(engine.damage().known().isPresent());
  }

  @Test
  void aTransferGoesOnAfterALostConnection() throws Exception {
    AtomicInteger pieces = new AtomicInteger();
    wire =
        answer -> {
          if (isPiece(answer) && pieces.incrementAndGet() % 3 == 0) {
            throw MetastoreException.of(ErrorCode.LEADER_CHANGED);
          }
          return answer;
        };
    SnapshotInstaller installer = installer();
    installer.discard(installer.fetch(LEADER, 0));
    assertEquals(1, count(PeerRequest::hasSnapshotBegin));
  }

  @Test
  void aRestoreThatFailsLeavesNothingAndNobodyWaiting() throws Exception {
    restoreFails.set(true);
    SnapshotFetches fetches = new SnapshotFetches(scope, false);
    CompletableFuture<?> fetched = fetches.start(installer(), LEADER, 0);
    TestThreads.await("it has failed", fetched::isCompletedExceptionally);
    assertTrue(scope.failure().isEmpty(), "the leader asks again");
    assertFalse(Files.exists(temp.resolve("member").resolve("store-2")));
    assertNothingCounts();
  }

  @Test
  void aSnapshotFromBeforeTheLeadersFirstCommandIsFetchedAgain() throws Exception {
    setState(StoreState.empty());
    SnapshotFetches fetches = new SnapshotFetches(scope, false);
    SnapshotInstaller installer = installer();
    assertThrows(ExecutionException.class, fetches.start(installer, LEADER, 0)::get);
    assertFalse(installer.hasStore());

    setState(new StoreState(4, 1, 1, StoreState.NEVER_COMPACTED, 0, 0));
    assertEquals(4, fetches.start(installer, LEADER, 0).get().appliedIndex());
    installer.discard();
  }

  @Test
  void aSnapshotThatIsDroppedIsClosedBeforeAndAfterItHasCome() throws Exception {
    SnapshotFetches fetches = new SnapshotFetches(scope, false);
    SnapshotInstaller installer = installer();
    CompletableFuture<?> late = fetches.start(installer, LEADER, 0);
    TestThreads.await("it has come", late::isDone);
    fetches.drop(installer);
    Path store = temp.resolve("member").resolve("store-2");
    TestThreads.await("it is gone", () -> !Files.exists(store));
    Semaphore asked = new Semaphore(0);
    CompletableFuture<PeerResponse> never = new CompletableFuture<>();
    SnapshotInstaller waiting =
        new SnapshotInstaller(
            (peer, question, timeout) -> {
              asked.release();
              return never;
            },
            folders,
            Nodes.provider("memory"),
            Map.of(),
            MemoryBudget.ofHeap(),
            figures);
    CompletableFuture<?> early = fetches.start(waiting, LEADER, 0);
    asked.acquire();
    fetches.drop(waiting);
    assertTrue(early.isCompletedExceptionally());
    // The dropped fetch does not delay the next one.
    CompletableFuture<?> next = fetches.start(installer, LEADER, 0);
    TestThreads.await("the next one has come", next::isDone);
    assertFalse(next.isCompletedExceptionally());
    installer.discard();
    assertNothingCounts();
  }

  @Test
  void aMemberWithAnotherEngineStopsBeforeTheLeaderMakesASnapshot() throws Exception {
    var _ = new SnapshotFetches(scope, false).start(installer("rocksdb"), LEADER, 0);
    TestThreads.await("the member stops", () -> scope.failure().isPresent());
    assertTrue(scope.failure().toString().contains("start with --storage=memory"));
    assertFalse(Files.exists(temp.resolve("snapshots")));
  }

  @Test
  void aSnapshotThatDoesNotFitIsNotFetchedAndStopsOnlyAReplica() throws Exception {
    var huge = SnapshotFile.newBuilder().setName("huge").setBytes(1L << 62).build();
    wire = answer -> answer.toBuilder().addFiles(huge).build();
    var ofVoter = new SnapshotFetches(scope, false).start(installer(), LEADER, 0);
    var refusal = assertThrows(ExecutionException.class, ofVoter::get);
    assertTrue(refusal.toString().contains("MiB are free"), refusal::toString);
    scope.join();

    var _ = new SnapshotFetches(scope, true).start(installer(), LEADER, 0);
    TestThreads.await("the replica stops", () -> scope.failure().isPresent());
    assertTrue(scope.failure().toString().contains("needs a larger disk"));
  }

  @Test
  void thePauseAfterAFailedFetchGrows() {
    restoreFails.set(true);
    SnapshotFetches fetches = new SnapshotFetches(scope, true);
    long began = System.nanoTime();
    for (int i = 0; i < 3; i++) {
      assertThrows(ExecutionException.class, fetches.start(installer(), LEADER, 0)::get);
    }
    assertTrue(System.nanoTime() - began >= Duration.ofMillis(250 + 500).toNanos());
  }

  @Test
  void replicasLeaveSnapshotsForVoters() throws Exception {
    long first = snapshots.begin(true).get().getNumber();
    snapshots.begin(true).get();
    assertThrows(ExecutionException.class, () -> snapshots.begin(true).get());
    assertTrue(snapshots.begin(false).get().getFilesCount() > 0);
    snapshots.end(first, false).get();
    assertTrue(snapshots.begin(true).get().getFilesCount() > 0);
  }

  @Test
  void aMemberWaitsForItsTurn() throws Exception {
    Semaphore refusals = new Semaphore(1);
    SnapshotInstaller patient =
        new SnapshotInstaller(
            (peer, question, timeout) ->
                refusals.tryAcquire()
                    ? CompletableFuture.failedFuture(
                        MetastoreException.of(ErrorCode.REQUEST_TOO_MANY_REQUESTS))
                    : CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.CORRUPT)),
            folders,
            Nodes.provider("memory"),
            Map.of(),
            MemoryBudget.ofHeap(),
            figures);
    IOException failure = assertThrows(IOException.class, () -> patient.fetch(LEADER, 0));
    assertTrue(
        String.valueOf(failure.getCause()).contains(ErrorCode.CORRUPT.text()), "it asks again");
  }

  @Test
  void aSnapshotThatNobodyAsksForAnyMoreIsRemoved() throws Exception {
    try (StoreSnapshots idle =
        new StoreSnapshots(source, damage, "memory", temp.resolve("idle"), Duration.ofMillis(50))) {
      PeerResponse begun = idle.begin(false).get().build();
      assertTrue(begun.getFilesCount() > 0);
      idle.start(scope);
      TestThreads.await("it is removed", () -> !Files.exists(temp.resolve("idle").resolve("1")));
    }
  }

  @Test
  void anEngineThatWasExchangedIsClosedWithTheLastOne() throws Exception {
    StorageEngine first = memory("a");
    ReplaceableEngine engine =
        new ReplaceableEngine(first, NodeMetrics.NONE, new WatchedDisk("store", temp));
    StorageView open = engine.view();
    ReplaceableEngine.Retired before = engine.replace(memory("b"));
    scope.fork("retired", before::close);
    scope.close(); // Interrupts it: the view is still open.
    open.close();
    first.view().close();
    engine.close();
    assertThrows(IllegalStateException.class, first::view);
  }
}
