package io.metastore.app.snapshot;

import io.metastore.app.audit.AuditLine;
import io.metastore.app.audit.AuditLog;
import io.metastore.app.config.SnapshotOptions;
import io.metastore.backup.DiskRoom;
import io.metastore.backup.snapshot.SnapshotFile;
import io.metastore.backup.snapshot.SnapshotStatus;
import io.metastore.client.RemoteSnapshot;
import io.metastore.core.MetadataStore;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.file.NewFile;
import io.metastore.raft.Node;
import io.metastore.raft.options.FileErrors;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Snapshots that a server saves by itself when they are due. Each is read again before it gets its
 * name; then old ones are deleted. If that fails, the server goes on and tries again a minute
 * later.
 *
 * <p>A snapshot that is due waits for a linearizable read. A member that is cut off, or has not
 * caught up, would otherwise displace good snapshots by old or empty ones.
 *
 * <p>The last time is that of the cluster's newest file, so a restart changes nothing. Owns a
 * thread, which alone writes the fields. Thread-safe.
 */
public final class ScheduledSnapshots implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ScheduledSnapshots.class);
  private static final Duration TICK = Duration.ofMillis(250);
  private static final Duration RETRY = Duration.ofMinutes(1);
  private static final int BUFFER_BYTES = 1 << 18;

  /** Step back of the clock from which on the times that it showed before count as wrong. */
  private static final Duration SET_BACK_MIN = Duration.ofMinutes(1);

  /** Newest complete snapshot: when it was begun, and its size. */
  public record Newest(Instant time, long bytes) {}

  private final SnapshotFolder folder;
  private final Predicate<String> departed;
  private final SnapshotOptions options;
  private final MetadataStore store;
  private final InstantSource clock;
  private final AuditLog audit;
  private final AtomicLong failures = new AtomicLong();
  private final TaskScope scope = TaskScope.open("snapshots");
  // Null until there is one.
  private volatile @Nullable Newest newest;
  private Instant next = Instant.MIN;
  // The latest time that the clock has shown since the schedule was read from the files.
  private Instant latest = Instant.MIN;
  // Beginning of a wait for a linearizable read that has not been reported; null without one.
  private @Nullable Instant waitingSince;

  private ScheduledSnapshots(
      String member,
      Predicate<String> departed,
      SnapshotOptions options,
      MetadataStore store,
      InstantSource clock,
      AuditLog audit) {
    this.folder = new SnapshotFolder(options.directory(), member);
    this.departed = departed;
    this.options = options;
    this.store = store;
    this.clock = clock;
    this.audit = audit;
  }

  /**
   * Starts to save snapshots of a member.
   *
   * @param departed returns true for the name of an instance that has left the cluster; may block
   */
  public static ScheduledSnapshots start(
      String member,
      Predicate<String> departed,
      SnapshotOptions options,
      MetadataStore store,
      InstantSource clock,
      AuditLog audit) {
    ScheduledSnapshots snapshots =
        new ScheduledSnapshots(member, departed, options, store, clock, audit);
    // Not a virtual thread, because packing takes the processor for long.
    snapshots.scope.forkPlatformRetrying("scheduled", snapshots::run);
    return snapshots;
  }

  /** Returns true if a node has automatic membership, and its cluster has no member of a name. */
  public static boolean hasDeparted(Node node, String name) {
    return node.isInstance()
        && node
            .cluster()
            .memberList(MemberListRequest.getDefaultInstance(), RETRY)
            .join()
            .getMembersList()
            .stream()
            .noneMatch(member -> member.getName().equals(name));
  }

  /** Looks for earlier snapshots, and then saves one whenever it is due. */
  private void run() throws InterruptedException {
    try {
      folder.removeUnfinished();
    } catch (IOException e) {
      // The first snapshot will fail too, and report it.
      LOG.debug("unfinished snapshots cannot be removed", e);
    }
    resume(clock.instant());
    while (true) {
      Instant now = clock.instant();
      if (now.plus(SET_BACK_MIN).isBefore(latest)) {
        resume(now);
      }
      if (!time().isBefore(next) && isCurrent()) {
        saveNow();
      }
      TaskScope.pause(TICK.toNanos());
    }
  }

  private Instant time() {
    Instant now = clock.instant();
    latest = now.isAfter(latest) ? now : latest;
    return now;
  }

  /** Continues the schedule after the newest file. */
  private void resume(Instant now) {
    Newest found = null;
    try {
      Optional<SnapshotFolder.Saved> last =
          folder.newest(store.status().getHeader().getClusterId(), now);
      if (last.isPresent()) {
        found = new Newest(last.get().time(), Files.size(last.get().file()));
      }
    } catch (IOException | RuntimeException e) {
      // The next snapshot will fail too, and report it.
      LOG.debug("earlier snapshots cannot be read", e);
    }
    newest = found;
    latest = now;
    waitingSince = null;
    next = options.schedule().after(found == null ? Instant.EPOCH : found.time());
  }

  /**
   * Returns true if the store has everything that was committed before the call. An election is no
   * failure, but each minute without success is one.
   */
  private boolean isCurrent() throws InterruptedException {
    Instant since = waitingSince == null ? time() : waitingSince;
    try {
      var unused = store.range(RemoteSnapshot.LINEARIZABLE_READ, RETRY).get();
      waitingSince = null;
      return true;
    } catch (ExecutionException e) {
      Instant now = time();
      boolean overdue = !now.isBefore(since.plus(RETRY));
      if (overdue) {
        failed("the store is not known to be current: " + FileErrors.describeRootCause(e), now);
      }
      waitingSince = overdue ? now : since;
      return false;
    }
  }

  private void saveNow() throws InterruptedException {
    Instant now = time();
    next = options.schedule().after(now);
    try {
      save(now);
    } catch (IOException | RuntimeException e) {
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedException("closed while a snapshot was saved");
      }
      Instant retry = now.plus(RETRY);
      next = retry.isBefore(next) ? retry : next;
      failed(FileErrors.describeRootCause(e), next);
    }
  }

  private void failed(String reason, Instant nextTry) {
    long unused = failures.incrementAndGet();
    audit.add(new AuditLine("Snapshot", AuditLine.Outcome.FAILED).with("error", reason));
    LOG.atWarn()
        .addKeyValue("directory", options.directory())
        .addKeyValue("because", reason)
        .addKeyValue("next-try", nextTry)
        .log("no snapshot saved");
  }

  private void save(Instant now) throws IOException, InterruptedException {
    long started = System.nanoTime();
    if (!Files.isDirectory(options.directory())) {
      // It may be below a mount point whose disk is not mounted.
      throw new IOException(options.directory() + " is no directory: create it, or mount its disk");
    }
    Path target = folder.file(now);
    SnapshotStatus status;
    try (NewFile file = NewFile.begin(target, false)) {
      write(file);
      try (SnapshotFile written = SnapshotFile.open(file.temporary(), true)) {
        status = SnapshotStatus.of(written);
      }
      file.complete();
    }
    newest = new Newest(now, status.bytes());
    audit.add(new AuditLine("Snapshot", AuditLine.Outcome.OK).with("file", target));
    LOG.atInfo()
        .addKeyValue("file", target)
        .addKeyValue("revision", status.revisions().newest())
        .addKeyValue("bytes", status.bytes())
        .addKeyValue("took-ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - started))
        .log("snapshot saved");
    folder.keep(options.kept(), now);
    try {
      folder.removeDeparted(departed, options, now);
    } catch (IOException | RuntimeException e) {
      // No retry: a snapshot in each minute would soon displace all older ones.
      LOG.atWarn()
          .addKeyValue("directory", options.directory())
          .addKeyValue("because", FileErrors.describeRootCause(e))
          .log("files of replaced instances not deleted; the next snapshot tries again");
    }
  }

  private void write(NewFile file) throws IOException, InterruptedException {
    OutputStream guarded = new DiskRoom(options.directory()).guard(file.write());
    try (OutputStream out = new BufferedOutputStream(guarded, BUFFER_BYTES)) {
      var unused = store.writeSnapshot(out).get();
    } catch (ExecutionException e) {
      throw new IOException(FileErrors.describeRootCause(e), e.getCause());
    }
  }

  /** Returns the newest complete snapshot; empty if there is none. */
  public Optional<Newest> newest() {
    return Optional.ofNullable(newest);
  }

  /** Returns the number of snapshots that failed. */
  public long failures() {
    return failures.get();
  }

  /** Ends a snapshot that is being saved, and leaves nothing of it. */
  @Override
  public void close() {
    scope.close();
  }
}
