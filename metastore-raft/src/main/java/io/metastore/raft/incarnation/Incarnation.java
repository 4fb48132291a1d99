package io.metastore.raft.incarnation;

import com.google.protobuf.InvalidProtocolBufferException;
import io.metastore.core.message.IncarnationState;
import io.metastore.core.message.KnownRun;
import io.metastore.core.message.LastEntry;
import io.metastore.core.message.Leadership;
import io.metastore.raft.disk.WatchedDisk;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.SealedFile;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Durable record of this member's incarnation: its runs, its admission to Raft, and the runs of
 * other members that it has met. The file is in the folder of the log, so that it is lost and
 * copied together with the log.
 *
 * <p>Thread-safe. Reading never waits. A change is on the disk before it can be read, except the
 * run of another member: a stalled disk must not keep members apart.
 */
public final class Incarnation {
  private static final String FILE = "incarnation";

  /** File beside the record, which marks a log that may differ from the cluster's. */
  private static final String FORKED_FILE = "forked";

  /** Incarnation of a founder whose cluster began without records. */
  private static final long UNRECORDED = 1;

  /** Interval at which a handshake that waits for the disk looks for a stall. */
  private static final Duration STALL_INTERVAL = Duration.ofMillis(20);

  // Null for a member that never has others.
  private final @Nullable Path file;
  private final IncarnationState stored;
  private final WatchedDisk disk;
  private final Executor saver;
  private final ReentrantLock writing = new ReentrantLock();
  // Not admitted until this run has begun.
  private final AtomicReference<IncarnationState> state =
      new AtomicReference<>(IncarnationState.getDefaultInstance());
  // Written under the lock: the state on the disk.
  private volatile IncarnationState written = IncarnationState.getDefaultInstance();
  // The one write for which handshakes wait.
  private final AtomicReference<CompletableFuture<Void>> saving =
      new AtomicReference<>(CompletableFuture.allOf());
  private volatile boolean beganBlank;
  // Changes once.
  private volatile boolean forked;
  // Set before the peer port opens.
  private volatile Supplier<Optional<String>> objection = Optional::empty;

  private Incarnation(
      @Nullable Path file, IncarnationState stored, WatchedDisk disk, Executor saver) {
    this.disk = disk;
    this.saver = saver;
    this.file = file;
    this.stored = stored;
  }

  /**
   * Reads the record of a log, if it has one.
   *
   * @param log folder of the member's log
   * @param alone true if the member has no peers and no peer port, and so needs no record
   * @param disk disk of the log
   * @param saver runs a task that waits for the disk
   * @throws StartException if the record is damaged, or the log is forked
   */
  public static Incarnation open(Path log, boolean alone, WatchedDisk disk, Executor saver)
      throws IOException, StartException {
    if (Files.exists(log.resolve(FORKED_FILE))) {
      throw forkRefusal();
    }
    Path file = log.resolve(FILE);
    if (!Files.exists(file)) {
      return new Incarnation(
          alone ? null : file, IncarnationState.getDefaultInstance(), disk, saver);
    }
    Optional<byte[]> content = SealedFile.read(file);
    try {
      if (content.isPresent()) {
        return new Incarnation(file, IncarnationState.parseFrom(content.get()), disk, saver);
      }
    } catch (InvalidProtocolBufferException e) {
      throw new IOException("cannot read " + file, e);
    }
    throw StartException.damaged(file + " is damaged");
  }

  /**
   * Records a start of the member.
   *
   * @param blank true if the log was never used. A used log without a record is of a release
   *     without records, and has kept its promises
   * @param founders members that are known to have founded the cluster of such a log
   */
  public void begin(boolean blank, List<Long> founders) throws IOException {
    beganBlank = blank;
    if (stored.getRunsCount() > 0) {
      long run = Runs.next(stored.getRunsList().getLast());
      change(none -> Runs.withRun(stored, run));
    } else {
      long first = Runs.next(0);
      change(
          none ->
              IncarnationState.newBuilder()
                  .setIncarnation(first)
                  .addRuns(first)
                  .setRunsSince(blank ? first : 0)
                  .setAdmitted(!blank || file == null)
                  .addAllFounders(
                      blank
                          ? List.of()
                          : founders.stream()
                              .map(id -> States.incarnation(id, UNRECORDED))
                              .toList())
                  .build());
    }
  }

  IncarnationState state() {
    return state.get();
  }

  /**
   * Keeps this member, and each that hears it, from founding the cluster while there is a reason.
   * Nothing is recorded, so the founding goes on when the reason has ended.
   */
  public void objectToFounding(Supplier<Optional<String>> reason) {
    objection = reason;
  }

  /** Returns true if this incarnation is admitted, or has met a member with a used log. */
  public boolean knowsItsCluster() {
    return isAdmitted() || state().getClusterUsed();
  }

  Optional<String> objection() {
    return objection.get();
  }

  /** Returns the state by which this member and the others decide on an admission. */
  IncarnationState introduced() {
    IncarnationState now = state();
    return now.getAdmitted() || objection().isEmpty()
        ? now
        : now.toBuilder().setClusterUsed(true).build();
  }

  /** Returns the leaderships that the last run has recorded. */
  List<Leadership> storedLeaderships() {
    return stored.getLeadershipsList();
  }

  void recordLeaderships(List<Leadership> latest) throws IOException {
    change(now -> now.toBuilder().clearLeaderships().addAllLeaderships(latest).build());
  }

  /** Records that the cluster is in use. The member that showed it may be down a moment later. */
  void recordClusterInUse() throws IOException {
    if (!state().getAdmitted() && !state().getClusterUsed()) {
      change(now -> now.toBuilder().setClusterUsed(true).build());
    }
  }

  /** Returns true if the log was never used when this run began. */
  public boolean beganBlank() {
    return beganBlank;
  }

  /** Returns true if this member may take part in Raft. */
  public boolean isAdmitted() {
    return state().getAdmitted() && !forked;
  }

  /** Ends the use of this log at once and for good; see {@link ForkGuard}. */
  void markForked() throws IOException {
    writing.lock();
    try {
      forked = true;
      if (file != null) {
        write(file.resolveSibling(FORKED_FILE), state().toByteArray());
      }
    } finally {
      writing.unlock();
    }
  }

  boolean isForked() {
    return forked;
  }

  /** Returns the reason for which a member with a forked log stops, and does not start again. */
  static StartException forkRefusal() {
    return new StartException(
        "the data directory is a copy from before the cluster grew, and may have taken"
            + " writes that the cluster lacks: empty the data directory, and start this"
            + " member with --initial-cluster-state=existing and all members in"
            + " --initial-cluster; to read those writes first, start the member with"
            + " --force-new-cluster where clients cannot reach it");
  }

  /** Returns the incarnation of another member; 0 if it has not introduced itself. */
  public long of(long member) {
    return States.known(state(), member).map(KnownRun::getIncarnation).orElse(0L);
  }

  /** Returns true if an earlier incarnation may have voted in a term. */
  public boolean mayHaveVotedIn(long term) {
    return term <= state().getSpentTerm();
  }

  /** Returns the last entry that an earlier incarnation may have confirmed. */
  public LastEntry floor() {
    return state().getFloor();
  }

  /** Returns true if a log may lack entries that an earlier incarnation has confirmed. */
  public boolean isBelowFloor(LastEntry last) {
    return States.LOG_ORDER.compare(last, floor()) < 0;
  }

  /**
   * Records the run of another member of the same founding, unless it is an older copy.
   *
   * @param removed true for a member that may be forgotten. Replicas come and go, and must not push
   *     out the record of a voter
   * @throws IOException if the disk stalls and the member is not admitted. Its admission relies on
   *     this record; see {@link Ballot}
   */
  void recordRunOf(long member, IncarnationState other, LongPredicate removed) throws IOException {
    state.updateAndGet(now -> Runs.met(now, member, other, removed));
    while (!disk.isBlocked()) {
      if (written.equals(state())) {
        return;
      }
      awaitSaving();
    }
    if (!other.getAdmitted()) {
      throw stalled();
    }
  }

  /** Waits a moment for the disk. Begins a write unless one is under way. */
  private void awaitSaving() throws IOException {
    CompletableFuture<Void> next = new CompletableFuture<>();
    CompletableFuture<Void> last = saving.get();
    if (last.isDone() && saving.compareAndSet(last, next)) {
      saver.execute(() -> save(next));
    }
    try {
      saving.get().get(STALL_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      // The caller looks for a stall, and waits again.
    } catch (ExecutionException e) {
      throw new IOException("the record of this member was not written", e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("this member stops");
    }
  }

  private void save(CompletableFuture<Void> done) {
    try {
      change(UnaryOperator.identity());
      done.complete(null);
    } catch (IOException | RuntimeException | Error e) {
      done.completeExceptionally(e);
    }
  }

  /** Refuses a handshake that would have to wait for a stalled disk. */
  void requireWorkingDisk() throws IOException {
    if (disk.isBlocked()) {
      throw stalled();
    }
  }

  private static IOException stalled() {
    return new IOException("the disk of this member's log stalls");
  }

  /**
   * Ends an incarnation, because its directory has forgotten something, and begins the next one.
   *
   * @param above a run of this member that another one has met
   */
  void renounce(long incarnation, long above) throws IOException {
    requireWorkingDisk();
    long first = Runs.next(Math.max(above, state().getRunsList().getLast()));
    change(
        now -> {
          if (now.getIncarnation() != incarnation) {
            return now;
          }
          return now.toBuilder()
              .setIncarnation(first)
              .clearRuns()
              .addRuns(first)
              .setRunsSince(first)
              .setAdmitted(false)
              .build();
        });
  }

  /** Admits an incarnation, unless it has ended meanwhile. */
  void admit(long incarnation, AdmissionRules.Admitted terms) throws IOException {
    change(
        now ->
            now.getIncarnation() != incarnation
                ? now
                : now.toBuilder()
                    .setAdmitted(true)
                    .setSpentTerm(Math.max(now.getSpentTerm(), terms.term()))
                    .setFloor(States.later(now.getFloor(), terms.floor()))
                    .clearFounders()
                    .addAllFounders(States.union(now.getFoundersList(), terms.founders()))
                    .build());
  }

  /** Writes a change, and then shows it. It is applied twice, because runs may be met meanwhile. */
  private void change(UnaryOperator<IncarnationState> change) throws IOException {
    writing.lock();
    try {
      IncarnationState after = change.apply(state());
      if (file != null && !after.equals(written)) {
        write(file, after.toByteArray());
      }
      written = after;
      state.updateAndGet(change);
    } finally {
      writing.unlock();
    }
  }

  /**
   * Writes on another thread, which ends with this method. The thread of a connection may be
   * interrupted, which would look like a failure of the disk.
   */
  private static void write(Path file, byte[] content) throws IOException {
    Runnable write =
        () -> {
          try {
            SealedFile.write(file, content);
          } catch (IOException e) {
            throw new CompletionException(e);
          }
        };
    try {
      // A platform thread: a disk may stall.
      CompletableFuture.runAsync(write, Thread.ofPlatform().daemon().name(FILE)::start).join();
    } catch (CompletionException e) {
      throw new IOException("cannot write " + file, e.getCause());
    }
  }
}
