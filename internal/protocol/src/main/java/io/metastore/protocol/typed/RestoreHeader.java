package io.metastore.protocol.typed;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * Header that marks the requests of a restore for the audit log. They are ordinary transactions
 * otherwise, and etcd ignores the header. The typed API has no headers, so the calling thread
 * carries the value to the port.
 */
public final class RestoreHeader {
  /** Name of the header, whose value is the revision that is restored. */
  public static final String NAME = "metastore-restore";

  private static final ScopedValue<String> VALUE = ScopedValue.newInstance();

  private RestoreHeader() {}

  /** Runs a restore, whose requests get the header. */
  public static <T> T during(long revision, Supplier<T> restore) {
    return ScopedValue.where(VALUE, Long.toString(revision)).call(restore::get);
  }

  /** Returns the value for a request of this thread; empty outside a restore. */
  public static Optional<String> value() {
    return VALUE.isBound() ? Optional.of(VALUE.get()) : Optional.empty();
  }
}
