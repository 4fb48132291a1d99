package io.metastore.vertx;

import io.metastore.api.Delete;
import io.metastore.api.Lease;
import io.metastore.api.Metastore;
import io.metastore.api.Operation;
import io.metastore.api.Put;
import io.metastore.api.Txn;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.api.host.LastingLog;
import io.metastore.api.host.TaskErrors;
import io.vertx.core.Completable;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The keys on a node's lease: its address and its consumers. This class knows which keys should
 * exist, and writes until the store agrees. Thread-safe.
 *
 * <p>If a caller is told of a failure, the change is still repeated, because Vert.x keeps a
 * consumer whose registration has failed. Only a key that is too large is given up.
 */
final class NodeKeys implements AutoCloseable {
  private static final System.Logger LOG = LastingLog.of(NodeKeys.class);

  /** Half of the operations that a transaction may have by default. */
  private static final int BATCH_MAX = 64;

  private static final Duration RETRY_PAUSE = Duration.ofMillis(500);
  private static final Set<ErrorCode> TOO_LARGE =
      Set.of(ErrorCode.REQUEST_TOO_LARGE, ErrorCode.KEY_TOO_LONG, ErrorCode.TOO_MANY_OPS);
  private static final Completable<Void> NOBODY = (nothing, failure) -> {};

  /** A key that may differ from the wanted one in the store, and who waits for it. */
  private record Change(String key, Completable<Void> done) {}

  private final Metastore store;
  // Sorted, so that a new lease gets the node's address before its consumers.
  private final Map<String, String> wanted = new ConcurrentSkipListMap<>();
  private final BlockingQueue<Change> changes = new LinkedBlockingQueue<>();
  // Held during each write, so that none uses a former lease or overtakes another.
  private final ReentrantLock writing = new ReentrantLock();
  private final Thread writer;
  // The changes that the writer has taken. They outlast its failure.
  private final List<Change> taken = new ArrayList<>(BATCH_MAX);
  // Written under writing; 0 until the first lease.
  private volatile long lease;
  // Written before the writer empties the queue. A caller reads it after it has added a change.
  private volatile boolean closed;

  NodeKeys(Metastore store) {
    this.store = store;
    // A platform thread needs no carrier, for which the program's virtual threads compete.
    writer =
        Thread.ofPlatform()
            .daemon()
            .name("metastore-vertx-keys")
            .unstarted(TaskErrors.restarting(this::run));
  }

  /** Returns true until the first lease. Changes succeed meanwhile, and are written with it. */
  boolean isDeferring() {
    return lease == 0;
  }

  /** Starts to write changes. */
  void start() {
    writer.start();
  }

  void put(String key, String value, Completable<Void> done) {
    wanted.put(key, value);
    add(new Change(key, done));
  }

  void remove(String key, Completable<Void> done) {
    wanted.remove(key);
    add(new Change(key, done));
  }

  /** Corrects a key that the store should not have, or should have: as after a restore. */
  void observed(String key, boolean exists) {
    if (wanted.containsKey(key) != exists) {
      add(new Change(key, NOBODY));
    }
  }

  private void add(Change change) {
    changes.add(change);
    if (closed) {
      failWaiting();
    }
  }

  /** Puts all keys on a new lease, and waits for that. */
  void moveTo(Lease next) {
    writing.lock();
    try {
      lease = next.id();
      List<String> keys = List.copyOf(wanted.keySet());
      for (int from = 0; from < keys.size(); from += BATCH_MAX) {
        write(keys.subList(from, Math.min(from + BATCH_MAX, keys.size())), new HashMap<>());
      }
    } finally {
      writing.unlock();
    }
  }

  private void run() {
    try {
      while (!closed) {
        if (taken.isEmpty()) {
          taken.add(changes.take());
          changes.drainTo(taken, BATCH_MAX - 1);
        }
        if (!attempt(taken)) {
          LockSupport.parkNanos(RETRY_PAUSE.toNanos());
        }
      }
    } catch (InterruptedException e) {
      // The node is leaving.
      Thread.currentThread().interrupt();
    }
    closed = true;
    changes.addAll(taken);
    failWaiting();
  }

  /** Writes and empties a batch, and tells its callers. Returns false if it must be repeated. */
  private boolean attempt(List<Change> batch) {
    Map<String, MetastoreException> refused = new HashMap<>();
    try {
      try {
        write(keys(batch), refused);
      } catch (UnknownOutcomeException e) {
        // An election of the store ends the writes in flight. It should not fail a deployment.
        write(keys(batch), refused);
      }
    } catch (MetastoreException e) {
      // The later callers too: each of their batches would wait for a timeout of its own.
      changes.drainTo(batch);
      keys(batch).forEach(key -> changes.add(new Change(key, NOBODY)));
      while (!batch.isEmpty()) {
        batch.removeFirst().done().fail(e);
      }
      return false;
    }
    while (!batch.isEmpty()) {
      Change change = batch.removeFirst();
      MetastoreException refusal = refused.get(change.key());
      if (refusal == null) {
        change.done().succeed();
      } else {
        change.done().fail(refusal);
      }
    }
    return true;
  }

  private static List<String> keys(List<Change> batch) {
    return batch.stream().map(Change::key).distinct().toList();
  }

  /** Writes the wanted state of some keys. Adds the keys that are too large to a map. */
  private void write(List<String> keys, Map<String, MetastoreException> refused) {
    writing.lock();
    try {
      if (!isDeferring()) {
        store.txn(Txn.when().then(keys.stream().map(this::operation).toArray(Operation[]::new)));
      }
    } catch (MetastoreException e) {
      if (!TOO_LARGE.contains(e.code())) {
        throw e;
      } else if (keys.size() > 1) {
        keys.forEach(key -> write(List.of(key), refused));
      } else if (wanted.remove(keys.getFirst()) != null) {
        refused.put(keys.getFirst(), e);
        LOG.log(Level.WARNING, "the store refuses an address of the event bus: " + e.getMessage());
      }
    } finally {
      writing.unlock();
    }
  }

  private Operation operation(String key) {
    String value = wanted.get(key);
    return value == null ? Delete.of(key) : Put.of(key, value).withLease(lease);
  }

  private void failWaiting() {
    for (Change change = changes.poll(); change != null; change = changes.poll()) {
      change.done().fail(StoreCalls.notJoined());
    }
  }

  /** Stops writing. The keys end with their lease. */
  @Override
  public void close() {
    closed = true;
    writer.interrupt();
  }
}
