package io.metastore.api;

import io.metastore.api.host.Arguments;
import io.metastore.api.host.CheckReturnValue;
import java.util.OptionalLong;

/**
 * Limits of the keys that begin with a prefix. Immutable.
 *
 * <pre>{@code
 * store.admin().setQuota(PrefixQuota.of("/registry/").withBytes(2L << 30).withKeys(100_000));
 * }</pre>
 *
 * @param prefix beginning of keys of the whole store, also if a namespace sets the quota
 * @param bytesMax limit of {@link QuotaUse#bytes()}; empty for none
 * @param keysMax limit of {@link QuotaUse#keys()}; empty for none
 */
@CheckReturnValue
public record PrefixQuota(Bytes prefix, OptionalLong bytesMax, OptionalLong keysMax) {
  /**
   * Checks the components.
   *
   * @throws IllegalArgumentException if the prefix is empty, or a limit is not positive
   */
  public PrefixQuota {
    if (Arguments.present(prefix, "prefix").isEmpty()) {
      throw new IllegalArgumentException("the prefix is empty, but a quota needs one");
    }
    requirePositive(Arguments.present(bytesMax, "bytesMax").orElse(1), "bytes");
    requirePositive(Arguments.present(keysMax, "keysMax").orElse(1), "keys");
  }

  private static void requirePositive(long limit, String name) {
    if (limit < 1) {
      throw new IllegalArgumentException(name + ": must be at least 1, is " + limit);
    }
  }

  /** Begins a quota, which has no limits yet. The prefix must not be empty. */
  public static PrefixQuota of(String prefix) {
    return of(Bytes.of(Arguments.present(prefix, "prefix")));
  }

  /** Begins a quota, which has no limits yet. The prefix must not be empty. */
  public static PrefixQuota of(Bytes prefix) {
    return new PrefixQuota(prefix, OptionalLong.empty(), OptionalLong.empty());
  }

  /** Returns a copy that limits the size of the keys, their values and their history. */
  public PrefixQuota withBytes(long bytes) {
    return new PrefixQuota(prefix, OptionalLong.of(bytes), keysMax);
  }

  /** Returns a copy that limits the number of keys. */
  public PrefixQuota withKeys(long keys) {
    return new PrefixQuota(prefix, bytesMax, OptionalLong.of(keys));
  }
}
