package io.metastore.core.quota;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageView;
import io.metastore.core.auth.AuthSize;
import io.metastore.core.auth.AuthState;
import io.metastore.core.message.AlarmRequest.AlarmAction;
import io.metastore.core.message.AlarmType;
import io.metastore.core.message.ProposalOrBuilder;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.mvcc.LeaseTable;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.VersionKey;
import io.metastore.core.task.Chore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Limits for the contents of the store that take memory: leases, long keys, users and roles,
 * alarms, and all data of an engine on the heap (ADR 55).
 *
 * <p>It refuses only commands that add to such contents, and only before they are proposed. It
 * raises no alarm. So members with other limits apply the same log, and a store beyond a limit
 * serves everything else.
 *
 * <p>Thread-safe; {@link #run} belongs to one task.
 */
public final class MemoryGuard {
  /** Length up to which a key is not long. Only the bytes beyond it count. */
  static final int KEY_BYTES_FREE = 4 << 10;

  /** Heap for each lease that is allowed. A lease takes 185 bytes, a fixed-term one 100 more. */
  private static final int HEAP_BYTES_PER_LEASE = 1024;

  /** RocksDB's indexes take four times the size of long keys, outside the heap. */
  private static final int HEAP_PER_LONG_KEYS = 16;

  private static final int HEAP_PER_AUTH = 16;

  /** Each answer to {@code Status} lists all alarms. */
  private static final int HEAP_BYTES_PER_ALARM = 256 << 10;

  /** A delete of all keys, and the change to a snapshot, hold the data twice for a moment. */
  private static final int HEAP_PER_DATA = 3;

  /** Rows of a scan for long keys after which the other counts have their turn. */
  private static final int ROWS_PER_TURN = 1 << 16;

  private static final Duration IDLE_PAUSE = Duration.ofHours(1);

  private static final String MORE = ", or raise the member's memory-limit or heap";

  private final Supplier<PublishedView> views;
  private final Quota data;
  private final EstimatedTally leases;
  private final EstimatedTally longKeys;
  private final EstimatedTally auth;
  private final EstimatedTally alarms;
  private final Chore chore = new Chore();
  // True while the task waits to be woken. Written by that task.
  private volatile boolean idle = true;

  /**
   * Creates the limits for a size of the heap.
   *
   * @param dataBytes returns the heap that the engine's data take; null for an engine on a disk
   * @param views returns the newest published view, which the guard closes
   */
  public MemoryGuard(
      long heapBytes,
      @Nullable LongSupplier dataBytes,
      Supplier<PublishedView> views,
      LongSupplier nanoTime) {
    this.views = views;
    data =
        dataBytes == null
            ? new Quota(Quota.UNLIMITED, () -> 0, nanoTime)
            : new Quota(heapBytes / HEAP_PER_DATA, dataBytes, nanoTime);
    leases = new EstimatedTally(heapBytes / HEAP_BYTES_PER_LEASE, nanoTime);
    longKeys = new EstimatedTally(heapBytes / HEAP_PER_LONG_KEYS, nanoTime);
    auth = new EstimatedTally(heapBytes / HEAP_PER_AUTH, nanoTime);
    alarms = new EstimatedTally(heapBytes / HEAP_BYTES_PER_ALARM, nanoTime);
  }

  /**
   * Checks a command that is about to be proposed.
   *
   * @param cost estimated size of the command in bytes; 0 if it adds no key and no lease
   * @param users the newest users and roles
   * @throws MetastoreException if the command would exceed a limit
   */
  public void check(ProposalOrBuilder command, long cost, AuthState users) {
    long growth = AuthSize.growth(users, command.getAuth());
    if (growth > 0 && !admits(auth, growth)) {
      throw refusal("the memory allows no more users, roles or permissions; delete some");
    }
    // The alarms that a member raises itself are few, and must not be refused.
    if (command.getAlarm().getAction() == AlarmAction.ACTIVATE
        && command.getFromClient()
        && !admits(alarms, 1)) {
      throw refusal("the memory allows no more than " + alarms.limit() + " alarms; disarm some");
    }
    if (cost == 0) {
      return;
    }
    if (!data.admits(cost)) {
      throw refusal("the data fill a third of the heap; delete keys and compact");
    }
    if (command.hasLeaseGrant() && !admits(leases, 1)) {
      throw refusal("the memory allows no more than " + leases.limit() + " leases; revoke leases");
    }
    long excess = command.hasTxn() ? excess(command.getTxn()) : excess(command.getPut());
    if (excess > 0 && !admits(longKeys, excess)) {
      throw refusal("the memory allows no more keys above 4 KiB; delete such keys and compact");
    }
  }

  private static MetastoreException refusal(String cause) {
    return MetastoreException.of(
        ErrorCode.NO_SPACE, ErrorCode.NO_SPACE.text() + ": " + cause + MORE);
  }

  private boolean admits(EstimatedTally tally, long amount) {
    boolean admitted = tally.admits(amount);
    if (idle && tally.wantsCount()) {
      chore.wake();
    }
    return admitted;
  }

  private static long excess(PutRequest put) {
    return Math.max(0, put.getKey().size() - KEY_BYTES_FREE);
  }

  private static long excess(TxnRequest txn) {
    return Math.max(excess(txn.getSuccessList()), excess(txn.getFailureList()));
  }

  private static long excess(List<RequestOp> branch) {
    long bytes = 0;
    for (RequestOp op : branch) {
      bytes += op.hasRequestTxn() ? excess(op.getRequestTxn()) : excess(op.getRequestPut());
    }
    return bytes;
  }

  /** Counts on demand, until the thread is interrupted. */
  public void run() throws InterruptedException {
    chore.repeat(
        0,
        () -> {
          idle = false;
          count();
          // Before the question, so that a demand is either seen here or wakes this task.
          idle = true;
          if (Stream.of(leases, longKeys, auth, alarms).noneMatch(EstimatedTally::wantsCount)) {
            return IDLE_PAUSE.toNanos();
          }
          idle = false;
          return EstimatedTally.PAUSE_MIN.toNanos();
        });
  }

  /** Makes the counts that are due. */
  public void count() throws InterruptedException {
    countSmallTables();
    longKeys.countIfDue(this::countLongKeys);
  }

  private void countSmallTables() throws InterruptedException {
    leases.countIfDue(this::countLeases);
    auth.countIfDue(() -> count(AuthSize::of));
    alarms.countIfDue(() -> count(view -> Alarms.list(view, AlarmType.NONE).size()));
  }

  private long count(ToLongFunction<StorageView> table) {
    try (PublishedView view = views.get()) {
      return table.applyAsLong(view.view());
    }
  }

  private long countLeases() {
    AtomicLong count = new AtomicLong();
    try (PublishedView view = views.get()) {
      LeaseTable.forEach(view.view(), lease -> count.incrementAndGet());
    }
    return count.get();
  }

  /**
   * Each version of a key has the whole key. Versions up to the compacted revision do not count. A
   * compaction keeps those of its own revision, and would make no room directly after a delete.
   */
  private long countLongKeys() throws InterruptedException {
    long bytes = 0;
    try (PublishedView view = views.get()) {
      for (Keyspace keyspace : List.of(Keyspace.CURRENT, Keyspace.VERSIONS)) {
        try (Cursor rows = view.view().scan(keyspace, KeyRange.all(), ScanDirection.FORWARD)) {
          for (long row = 1; rows.next(); row++) {
            if (Thread.interrupted()) {
              throw new InterruptedException();
            }
            byte[] key = rows.key();
            if (key.length > KEY_BYTES_FREE
                && (keyspace == Keyspace.CURRENT
                    || VersionKey.decode(key).revision().main() > view.compactedRevision())) {
              bytes += key.length - KEY_BYTES_FREE;
            }
            if (row % ROWS_PER_TURN == 0) {
              countSmallTables();
            }
          }
        }
      }
    }
    return bytes;
  }
}
