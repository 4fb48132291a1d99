package io.metastore.core.mvcc;

import io.metastore.core.message.PutRequest;
import io.metastore.core.message.QuotaCommand;
import io.metastore.core.message.QuotaResponse;
import io.metastore.core.message.RequestOp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The quotas by prefix, as the commands of a drain see them. The defaults are those of a writer
 * without quotas. Only the apply thread changes them. Any thread may run the checks, and then sees
 * a use that may be in the middle of a drain.
 */
public interface KeyQuotas {
  /** For a writer outside a state machine. */
  KeyQuotas NONE = new KeyQuotas() {};

  /** Returns true if there is no quota. */
  default boolean isEmpty() {
    return true;
  }

  /** Throws {@code QUOTA_EXCEEDED} if a put, which is possible otherwise, exceeds a quota. */
  default void check(ReadState state, PutRequest put) {}

  /** Does the same for all operations that a transaction will run, in a flat list. */
  default void check(ReadState state, List<RequestOp> operations) {}

  /** Returns false if the puts among some operations surely fit, given a bound for their bytes. */
  default boolean mayRefuse(List<RequestOp> operations, long bytes) {
    return false;
  }

  /**
   * Counts a new version of a key.
   *
   * @param previous the live record before it; null if the key is created
   * @param next the live record after it; null if the key is deleted
   */
  default void count(byte[] key, @Nullable KeyRecord previous, @Nullable KeyRecord next) {}

  /** Forgets the use of all quotas, because keys have changed without being counted. */
  default void forgetUse() {}

  /** Applies a command. The response has no header. */
  default QuotaResponse.Builder apply(ReadState state, QuotaCommand command) {
    throw new IllegalStateException("this writer has no quotas");
  }
}
