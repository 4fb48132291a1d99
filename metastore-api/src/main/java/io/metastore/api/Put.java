package io.metastore.api;

import io.metastore.api.host.CheckReturnValue;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Write of one key. Immutable.
 *
 * @param key the key, not empty
 * @param value the new value; empty to keep the present one
 * @param lease the id of the lease to attach the key to, 0 for none; empty to keep the present one
 * @param returnsPrevious true if the result shall contain the entry that was replaced
 */
@CheckReturnValue
public record Put(Bytes key, Optional<Bytes> value, OptionalLong lease, boolean returnsPrevious)
    implements Operation {
  /** Returns an operation that writes a key, without a lease. */
  public static Put of(Bytes key, Bytes value) {
    return new Put(key, Optional.of(value), OptionalLong.of(0), false);
  }

  /** Returns an operation that writes a key, without a lease. */
  public static Put of(String key, String value) {
    return of(Bytes.of(key), Bytes.of(value));
  }

  /**
   * Returns an operation that writes an existing key with its present value: the key gets a new
   * revision and loses its lease.
   */
  public static Put keepingValue(Bytes key) {
    return new Put(key, Optional.empty(), OptionalLong.of(0), false);
  }

  /** Returns the same operation with a lease: the key is deleted when the lease ends. */
  public Put withLease(Lease openLease) {
    return withLease(openLease.id());
  }

  /** Returns the same operation with a lease, given by its id. */
  public Put withLease(long id) {
    return new Put(key, value, OptionalLong.of(id), returnsPrevious);
  }

  /** Returns the same operation, which keeps the key's present lease. The key must exist. */
  public Put keepingLease() {
    return new Put(key, value, OptionalLong.empty(), returnsPrevious);
  }

  /** Returns the same operation, whose result contains the entry that was replaced. */
  public Put returningPrevious() {
    return new Put(key, value, lease, true);
  }
}
