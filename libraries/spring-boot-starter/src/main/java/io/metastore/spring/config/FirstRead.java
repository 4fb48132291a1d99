package io.metastore.spring.config;

import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.RangeResult;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.spring.store.SetupException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Read of an import at the start, which waits for the store's quorum for a limited time. */
final class FirstRead {
  private static final Logger LOG = LoggerFactory.getLogger(FirstRead.class);

  private static final Duration REQUIRED_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration OPTIONAL_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration ATTEMPT_MAX = Duration.ofSeconds(5);
  private static final Duration ATTEMPT_MIN = Duration.ofSeconds(1);
  private static final Duration PAUSE = Duration.ofMillis(200);

  private FirstRead() {}

  /**
   * Reads all keys of an import. Without a quorum, an optional import gets the member's own copy,
   * or else nothing.
   *
   * @param timeout null for the default
   * @throws SetupException if the store refuses the read, or a required import gets no answer
   */
  static RangeResult of(Metastore store, ConfigImport location, @Nullable Duration timeout) {
    Duration limit =
        Objects.requireNonNullElse(
            timeout, location.required() ? REQUIRED_TIMEOUT : OPTIONAL_TIMEOUT);
    Range range = Range.of(Keys.prefix(location.prefix()));
    long start = System.nanoTime();
    for (boolean first = true; ; first = false) {
      Duration left = limit.minusNanos(System.nanoTime() - start);
      try {
        return store
            .withTimeout(left.compareTo(ATTEMPT_MAX) < 0 ? left.plus(ATTEMPT_MIN) : ATTEMPT_MAX)
            .range(range);
      } catch (RefusedException e) {
        throw refused(location, e);
      } catch (MetastoreException e) {
        if (Thread.currentThread().isInterrupted()
            || limit.minusNanos(System.nanoTime() - start).isNegative()) {
          return withoutQuorum(store, location, range, limit, e);
        }
        if (first) {
          LOG.info("{} waits up to {} s for a quorum of the store", location, limit.toSeconds());
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
  }

  /** Explains why the store does not let the application read an import. */
  static SetupException refused(ConfigImport location, RefusedException why) {
    return new SetupException(
        "The store refuses to read " + location + ": " + why.getMessage() + ".",
        "Check metastore.remote.username and metastore.remote.password, and that the user may"
            + " read the prefix "
            + location.prefix()
            + ".");
  }

  private static RangeResult withoutQuorum(
      Metastore store, ConfigImport location, Range range, Duration limit, MetastoreException why) {
    String problem =
        "%s got no answer of a quorum in %d ms: %s."
            .formatted(location, limit.toMillis(), why.getMessage());
    if (location.required()) {
      throw new SetupException(
          problem,
          "Start a majority of the members, and check their addresses. Or raise"
              + " metastore.config.timeout, or import optional:"
              + location
              + ".");
    }
    try {
      RangeResult copy = store.withTimeout(ATTEMPT_MIN).range(range.serializable());
      LOG.warn("{} The application starts with one member's copy, which may be old.", problem);
      return copy;
    } catch (MetastoreException e) {
      LOG.warn("{} The application starts without it.", problem);
      return new RangeResult(0, List.of(), false, 0);
    }
  }
}
