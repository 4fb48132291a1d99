package io.metastore.raft.lifecycle;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.member.MemberTable;
import io.metastore.core.message.AlarmType;
import io.metastore.core.message.Member;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.quota.Alarms;
import io.metastore.core.task.Signals;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.log.LogReader;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.ratis.RatisRaftLog;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Task that follows a member from its start until it is ready: it has caught up with a leader, and
 * the table of members has its name and client URLs (etcd {@code server/etcdserver/server.go},
 * publishV3).
 *
 * <p>A member that finds no leader may still serve what needs none, such as serializable reads and
 * snapshots, if its store is older than neither its join nor its log: it has caught up in an
 * earlier run, which a file records, and it has applied every command in its log. It then knows as
 * much as a member that kept running and was cut off.
 *
 * <p>Thread-safe; one task runs {@link #run}.
 */
public final class Startup implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Startup.class);

  /** Name of the empty file that says that the member has caught up once with this directory. */
  public static final String JOINED = "joined";

  private static final Duration LOOK_INTERVAL = Duration.ofMillis(10);
  private static final Duration READY_INTERVAL = Duration.ofMillis(100);

  private final NodeOptions options;
  private final Path joined;
  private final CatchUpGate catchUp;
  private final PublishedViews views;
  private final RatisRaftLog log;
  private final LogReader entries;
  private final BooleanSupplier intact;
  // Has a permit while a fall behind is not yet recorded.
  private final Semaphore behind = new Signals();
  private final CompletableFuture<Void> ready = new CompletableFuture<>();

  /**
   * Creates the task without starting it.
   *
   * @param intact false while the member is known to have lost entries
   */
  public Startup(
      NodeOptions options,
      Path dataDirectory,
      CatchUpGate catchUp,
      PublishedViews views,
      RatisRaftLog log,
      LogReader entries,
      BooleanSupplier intact) {
    this.options = options;
    this.joined = dataDirectory.resolve(JOINED);
    this.catchUp = catchUp;
    this.views = views;
    this.log = log;
    this.entries = entries;
    this.intact = intact;
  }

  /** Returns a future of the member's readiness; see {@code Node.ready}. */
  public CompletableFuture<Void> ready() {
    return ready.copy();
  }

  /** Records that the member needs a snapshot, so that a restart does not trust its store. */
  public void fellBehind() {
    catchUp.fellBehind();
    behind.release();
  }

  /** Runs until interrupted. */
  public void run() throws InterruptedException {
    if (Files.exists(joined)) {
      serveUntilLeader();
    }
    boolean recorded = false;
    while (true) {
      if (behind.drainPermits() > 0) {
        recordJoin(false);
        recorded = false;
      }
      if (catchUp.isConfirmed()) {
        if (!recorded) {
          recordJoin(true);
          recorded = true;
        }
        if (!ready.isDone() && !catchUp.isCatchingUp() && !catchUp.isFarBehind() && isPublished()) {
          ready.complete(null);
        }
      }
      if (ready.isDone() && recorded) {
        // Nothing is left to do until the member falls behind.
        behind.acquire();
        behind.release();
      } else {
        TaskScope.pause((ready.isDone() ? READY_INTERVAL : LOOK_INTERVAL).toNanos());
      }
    }
  }

  private void serveUntilLeader() throws InterruptedException {
    // A leader that exists gets this time to show what the member has missed.
    long missedAt = System.nanoTime() + options.tuning().leaderMissedWithin().toNanos();
    long checkedIndex = Long.MIN_VALUE;
    while (!log.status().hasLeader() && !catchUp.isConfirmed()) {
      long applied = views.state().appliedIndex();
      if (!intact.getAsBoolean()) {
        checkedIndex = Long.MIN_VALUE;
        catchUp.acceptWithoutLeader(false);
      } else if (System.nanoTime() - missedAt >= 0 && applied != checkedIndex) {
        checkedIndex = applied;
        catchUp.acceptWithoutLeader(hasNoCommandAfter(applied));
      }
      TaskScope.pause(LOOK_INTERVAL.toNanos());
    }
    catchUp.acceptWithoutLeader(false);
  }

  /** Returns true if the rest of the log has only entries that the log made for itself. */
  private boolean hasNoCommandAfter(long applied) {
    try {
      for (long index = applied + 1; index <= log.lastIndex(); index++) {
        if (entries.read(index).filter(entry -> entry.group().isEmpty()).isEmpty()) {
          return false;
        }
      }
      return true;
    } catch (IOException e) {
      LOG.debug("the end of the log cannot be read, clients wait for a leader", e);
      return false;
    }
  }

  private void recordJoin(boolean caughtUp) {
    try {
      if (!caughtUp) {
        Files.deleteIfExists(joined);
      } else if (Files.notExists(joined)) {
        // Not synced: without the file, the next start only waits for a leader.
        Files.createFile(joined);
      }
    } catch (IOException e) {
      LogLine.warn(LOG)
          .addKeyValue("name", options.member().name())
          .addKeyValue("because", e.toString())
          .log("cannot record whether this member has caught up");
    }
  }

  private boolean isPublished() {
    try (PublishedView view = views.acquire()) {
      // With this alarm no member can publish anything.
      return Alarms.isRaised(view.state().alarms(), AlarmType.CORRUPT)
          || MemberTable.find(view.view(), log.status().memberId())
              .filter(this::isComplete)
              .isPresent();
    }
  }

  private boolean isComplete(Member own) {
    return own.getName().equals(options.member().name())
        && own.getClientURLsList()
            .equals(options.member().advertiseClientUrls().stream().map(URI::toString).toList())
        // A new voter is ready only when it has its vote.
        && (own.getIsLearner() || !log.status().learner());
  }

  /** Fails the future of a member that is not ready yet. */
  @Override
  public void close() {
    ready.completeExceptionally(MetastoreException.of(ErrorCode.STOPPED));
  }
}
