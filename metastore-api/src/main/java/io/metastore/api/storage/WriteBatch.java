package io.metastore.api.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Ordered list of puts and deletes that an engine commits atomically. If two operations have the
 * same keyspace and key, the later one wins.
 *
 * <p>Not thread-safe. The batch keeps the arrays that it receives and passes the same arrays to the
 * engine, which may keep them. The arrays must not be changed afterwards.
 */
public final class WriteBatch {
  /** Receiver of the operations of a batch, in the order in which they were added. */
  public interface Visitor {
    /** Sets {@code key} to {@code value}. */
    void put(Keyspace keyspace, byte[] key, byte[] value);

    /** Removes {@code key}. Has no effect if the key is absent. */
    void delete(Keyspace keyspace, byte[] key);
  }

  // The value of a delete is null. Nothing compares these records, so the arrays are not wrapped.
  @SuppressWarnings("ArrayRecordComponent")
  private record Operation(Keyspace keyspace, byte[] key, byte @Nullable [] value) {}

  private final List<Operation> operations = new ArrayList<>();
  private long bytes;

  /** Creates an empty batch. */
  public WriteBatch() {}

  /**
   * Adds a put. Key and value may be empty.
   *
   * @param key kept without a copy
   * @param value kept without a copy
   */
  public void put(Keyspace keyspace, byte[] key, byte[] value) {
    Objects.requireNonNull(value, "value");
    add(keyspace, key, value);
    bytes += value.length;
  }

  /**
   * Adds a delete of one key.
   *
   * @param key kept without a copy
   */
  public void delete(Keyspace keyspace, byte[] key) {
    add(keyspace, key, null);
  }

  private void add(Keyspace keyspace, byte[] key, byte @Nullable [] value) {
    Objects.requireNonNull(keyspace, "keyspace");
    Objects.requireNonNull(key, "key");
    operations.add(new Operation(keyspace, key, value));
    bytes += key.length;
  }

  /** Returns the number of operations. */
  public int size() {
    return operations.size();
  }

  /** Returns true if there are no operations. */
  public boolean isEmpty() {
    return operations.isEmpty();
  }

  /** Returns the total size of all keys and values in bytes. */
  public long bytes() {
    return bytes;
  }

  /** Passes the operations to a visitor, in the order in which they were added. */
  public void forEach(Visitor visitor) {
    for (Operation operation : operations) {
      byte[] value = operation.value();
      if (value == null) {
        visitor.delete(operation.keyspace(), operation.key());
      } else {
        visitor.put(operation.keyspace(), operation.key(), value);
      }
    }
  }

  /** Removes all operations, so that the batch can be filled again. */
  public void clear() {
    operations.clear();
    bytes = 0;
  }
}
