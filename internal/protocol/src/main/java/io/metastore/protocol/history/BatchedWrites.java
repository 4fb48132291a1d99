package io.metastore.protocol.history;

import io.metastore.api.Bytes;
import io.metastore.api.Compare;
import io.metastore.api.Delete;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Operation;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.api.Txn;
import io.metastore.api.TxnResult;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * Writer of any number of keys in as few transactions as a server's default limits allow. A
 * transaction that a server refuses as too large is halved. Belongs to one thread.
 */
public final class BatchedWrites {
  private static final int OPERATIONS_MAX = 128;

  /** Below the 1.5 MiB of a request. */
  private static final long BATCH_BYTES_MAX = 1_500_000;

  /** Upper bound of the bytes that a write needs in a request besides its key and value. */
  private static final int FRAMING_BYTES = 64;

  private final Metastore store;
  private final LongConsumer progress;
  private final TxnCount batches = new TxnCount();
  private final List<Write> batch = new ArrayList<>();
  private final List<Bytes> conflicts = new ArrayList<>();
  // The keys of the batch that were found on a lease.
  private final Set<Bytes> leased = new HashSet<>();
  private long keptLeases;
  private long written;
  private long transactions;
  private long revision;
  private long previousRevision;

  /**
   * Put or deletion of one key.
   *
   * @param value the new value; empty to delete the key
   * @param expected the revision of the last put that the key must have, 0 if it must be absent;
   *     empty for no condition
   * @param keepsLease true if the key keeps its lease. With a condition, the key must exist then
   */
  public record Write(Bytes key, Optional<Bytes> value, OptionalLong expected, boolean keepsLease) {
    /** Returns a put without a condition and without a lease. */
    public static Write put(Bytes key, Bytes value) {
      return new Write(key, Optional.of(value), OptionalLong.empty(), false);
    }

    /** Returns a put without a condition, after which the key has the lease that it had, if any. */
    public static Write keepingAnyLease(Bytes key, Bytes value) {
      return new Write(key, Optional.of(value), OptionalLong.empty(), true);
    }

    /** Returns true if the key may be absent. etcd refuses to keep the lease of such a key. */
    private boolean keepsAnyLease() {
      return keepsLease && expected.isEmpty();
    }

    private Operation operation(boolean keepingLease) {
      if (value.isEmpty()) {
        return Delete.of(key);
      }
      Put put = Put.of(key, value.get());
      return keepingLease ? put.keepingLease() : put;
    }

    private Operation operation() {
      return operation(keepsLease);
    }
  }

  /**
   * Result of the writes. Immutable.
   *
   * @param written the number of keys that have their new state
   * @param transactions the number of transactions that wrote them
   * @param revision the revision of the last of these transactions; 0 if there was none
   * @param conflicts keys that did not have the expected revision. If there are any, the writes
   *     ended before their transaction, and later keys may have conflicts too
   */
  public record Written(long written, long transactions, long revision, List<Bytes> conflicts) {
    /** Copies the list. */
    public Written {
      conflicts = List.copyOf(conflicts);
    }
  }

  /** Count of the transactions that a sequence of writes needs. Belongs to one thread. */
  public static final class TxnCount {
    private long transactions;
    private int operations = OPERATIONS_MAX;
    private long bytes;

    /** Creates a count without writes. */
    public TxnCount() {}

    /** Counts a write, and returns true if it is the first of a transaction. */
    public boolean add(Write write) {
      long size =
          2L * write.key().size() + write.value().map(Bytes::size).orElse(0) + FRAMING_BYTES;
      boolean first = operations == OPERATIONS_MAX || bytes + size > BATCH_BYTES_MAX;
      if (first) {
        transactions++;
        operations = 0;
        bytes = 0;
      }
      operations++;
      bytes += size;
      return first;
    }

    /** Returns the number of transactions. */
    public long transactions() {
      return transactions;
    }
  }

  /**
   * Creates a writer.
   *
   * @param progress gets the number of keys that are written, after each transaction
   */
  public BatchedWrites(Metastore store, LongConsumer progress) {
    this.store = store;
    this.progress = progress;
  }

  /**
   * Adds a write of a key that was not added before, and may send the earlier ones.
   *
   * @return false after a conflict; nothing more is written then
   */
  public boolean add(Write write) {
    if (batches.add(write)) {
      flush();
    }
    batch.add(write);
    return conflicts.isEmpty();
  }

  /** Sends the remaining writes. */
  public Written finish() {
    flush();
    return new Written(written, transactions, revision, conflicts);
  }

  /** Returns the revision before the first acknowledged write; 0 if there was none. */
  public long previousRevision() {
    return previousRevision;
  }

  /** Returns the number of written keys that were found on a lease, and have stayed on it. */
  public long keptLeases() {
    return keptLeases;
  }

  private void flush() {
    send(List.copyOf(batch));
    batch.clear();
    leased.clear();
  }

  private void send(List<Write> writes) {
    if (writes.isEmpty() || !conflicts.isEmpty()) {
      return;
    }
    TxnResult result;
    try {
      result = store.txn(txn(writes));
    } catch (RefusedException e) {
      if (e.code() == ErrorCode.PERMISSION_DENIED
          && writes.stream().allMatch(Write::keepsAnyLease)) {
        sendWithoutReading(writes);
        return;
      }
      if (!isTooLarge(e)) {
        throw e;
      }
      if (writes.size() == 1) {
        sendAlone(writes.getFirst());
      } else {
        send(writes.subList(0, writes.size() / 2));
        send(writes.subList(writes.size() / 2, writes.size()));
      }
      return;
    }
    if (result.succeeded()) {
      keptLeases += writes.stream().map(Write::key).filter(leased::contains).count();
      count(writes.size(), result.revision());
    } else {
      send(stillToDo(writes));
    }
  }

  private static boolean isTooLarge(RefusedException e) {
    return e.code() == ErrorCode.TOO_MANY_OPS || e.code() == ErrorCode.REQUEST_TOO_LARGE;
  }

  /** Sends puts that keep leases for a user who may write, but may not compare. */
  private void sendWithoutReading(List<Write> writes) {
    try {
      List<Operation> puts = writes.stream().map(Write::operation).toList();
      count(writes.size(), store.txn(Txn.of(List.of(), puts, List.of())).revision());
    } catch (RefusedException e) {
      if (e.code() != ErrorCode.KEY_NOT_FOUND && !isTooLarge(e)) {
        throw e;
      }
      writes.forEach(this::sendAlone);
    }
  }

  /**
   * Sends a write that leaves no room for a transaction around it. A read checks its condition. A
   * change between the two requests is overwritten, and is then reported as a failure.
   */
  private void sendAlone(Write write) {
    if (write.expected().isPresent() && stillToDo(List.of(write)).isEmpty()) {
      return;
    }
    try {
      count(1, execute(write.operation()));
    } catch (RefusedException e) {
      // The request to keep a lease is two bytes larger than a plain put.
      boolean hasNoLease =
          write.keepsAnyLease()
              && (e.code() == ErrorCode.KEY_NOT_FOUND
                  || (isTooLarge(e) && isUnleased(write.key())));
      if (!hasNoLease) {
        throw e;
      }
      count(1, execute(write.operation(false)));
    }
    write.expected().ifPresent(expected -> checkOverwritten(write.key(), expected));
  }

  private long execute(Operation write) {
    return write instanceof Put put
        ? store.put(put).revision()
        : store.delete((Delete) write).revision();
  }

  private boolean isUnleased(Bytes key) {
    try {
      return store.get(key).map(KeyValue::lease).orElse(0L) == 0;
    } catch (RefusedException mayNotRead) {
      return false;
    }
  }

  private void checkOverwritten(Bytes key, long expected) {
    long before = revision - 1;
    Optional<KeyValue> entry = store.range(Range.of(key).keysOnly().at(before)).first();
    if (entry.map(KeyValue::modRevision).orElse(0L) != expected) {
      throw new RefusedException(
          ErrorCode.OTHER,
          "%s is too large for a transaction, and a concurrent change was overwritten: revision %d has that change"
              .formatted(key, before));
    }
  }

  private void count(int keys, long at) {
    if (transactions == 0) {
      previousRevision = at - 1;
    }
    transactions++;
    revision = at;
    written += keys;
    progress.accept(written);
  }

  private Txn txn(List<Write> writes) {
    List<Compare> conditions = new ArrayList<>();
    List<Operation> operations = new ArrayList<>();
    for (Write write : writes) {
      Keys key = Keys.one(write.key());
      write.expected().ifPresent(last -> conditions.add(Compare.modRevision(key).equalTo(last)));
      if (write.keepsAnyLease()) {
        boolean found = leased.contains(write.key());
        conditions.add(found ? Compare.lease(key).notEqualTo(0L) : Compare.lease(key).equalTo(0L));
        operations.add(write.operation(found));
      } else {
        operations.add(write.operation());
      }
    }
    return Txn.of(conditions, operations, List.of());
  }

  /**
   * Sorts out the writes of a transaction whose conditions failed. A key that already has its new
   * state is no conflict, so the same writes can be repeated after an interruption.
   */
  private List<Write> stillToDo(List<Write> writes) {
    List<Write> open = new ArrayList<>();
    for (Write write : writes) {
      Optional<KeyValue> entry = store.get(write.key());
      long last = entry.map(KeyValue::modRevision).orElse(0L);
      if (write.keepsAnyLease()) {
        if (entry.map(KeyValue::lease).orElse(0L) == 0) {
          leased.remove(write.key());
        } else {
          leased.add(write.key());
        }
        open.add(write);
      } else if (entry.map(KeyValue::value).equals(write.value())) {
        progress.accept(++written);
      } else if (write.expected().orElse(last) == last) {
        open.add(write);
      } else {
        conflicts.add(write.key());
      }
    }
    return open;
  }
}
