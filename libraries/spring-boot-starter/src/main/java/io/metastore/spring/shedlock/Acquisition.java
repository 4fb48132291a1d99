package io.metastore.spring.shedlock;

import io.metastore.api.Compare;
import io.metastore.api.KeyValue;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.Txn;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import net.javacrumbs.shedlock.support.LockException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One acquisition of a lock, with its extensions and its release. One thread uses it at a time.
 *
 * <p>Each step reads the key, checks the holder, and writes only if the key has not changed since.
 * So a step cannot change the lock of another holder. For the same reason a step can be repeated
 * after a write with an unknown outcome: the read shows whose lock it is.
 */
final class Acquisition {
  private static final Logger LOG = LoggerFactory.getLogger(Acquisition.class);

  private static final int ATTEMPTS_MAX = 4;

  /** Time that a lock lasts longer than was asked, to cover the calls that take it. */
  private static final Duration MARGIN_MIN = Duration.ofSeconds(1);

  /** Refused instances write a lock's age down at most so many times in a period. */
  private static final int AGE_WRITES_MAX = 10;

  private static final Duration AGE_STEP_MIN = Duration.ofSeconds(1);

  private enum Outcome {
    DONE,
    REFUSED,
    REPEAT
  }

  private final Metastore store;
  private final String key;
  private final LockAges ages;
  private final String holder = UUID.randomUUID().toString();

  /** Leases of this holder that it has not revoked. Only its own values are ever put on them. */
  private final List<Long> leases = new ArrayList<>();

  // Used by the holder's thread: the margin for the next period, and the start of the last one.
  private Duration margin = MARGIN_MIN;
  private long startNanos;

  Acquisition(Metastore store, String key, LockAges ages) {
    this.store = store;
    this.key = key;
    this.ages = ages;
  }

  /** Returns true if this holder has the lock for the whole time from now on. */
  boolean acquire(Duration atMost) {
    boolean acquired = false;
    try {
      KeyValue found = store.get(key).orElse(null);
      // A later attempt does not take a free lock: another instance may have run the job meanwhile.
      acquired =
          (found == null || hasEnded(found))
              && repeat("acquired", n -> n == 1 ? beginPeriod(found, atMost) : renew(atMost));
      return acquired;
    } catch (MetastoreException e) {
      throw failure("acquired", e);
    } finally {
      if (!acquired) {
        // The job does not run, so this may undo a write whose outcome is unknown.
        despiteInterrupt(
            () -> {
              discardLeases(0);
              return Outcome.DONE;
            });
      }
    }
  }

  /** Returns true if this holder still has the lock, and for the whole time from now on. */
  boolean extend(Duration atMost) {
    // A failure revokes no lease: the job still runs, and the key may be on any of them.
    return repeat("extended", attempt -> renew(atMost));
  }

  /** Frees the lock when its period has the given age, or now if the period is older. */
  void release(Duration atLeast) {
    try {
      // An interrupt may also arrive during an attempt, and must not cancel the next one.
      repeat("released", attempt -> despiteInterrupt(() -> shorten(atLeast)));
    } catch (LockException e) {
      // Not thrown, because ShedLock would report it in place of the job's own result.
      LOG.warn("{} The lock ends after lockAtMostFor.", e.getMessage());
    }
  }

  /** Runs a clean-up on a thread whose interrupt would cancel the calls. Keeps the interrupt. */
  private static Outcome despiteInterrupt(Supplier<Outcome> cleanUp) {
    boolean interrupted = Thread.interrupted();
    try {
      return cleanUp.get();
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Checks the lock of another holder, and leaves its age for instances that start later. */
  private boolean hasEnded(KeyValue entry) {
    LockValue value = LockValue.of(entry);
    Duration age = ages.see(key, value);
    if (age.compareTo(value.length()) >= 0) {
      return true;
    }
    Duration step = age.minus(value.passed());
    if (step.compareTo(AGE_STEP_MIN) > 0
        && step.compareTo(value.length().dividedBy(AGE_WRITES_MAX)) > 0) {
      replace(entry, Put.of(key, value.with(value.length(), age).text()).keepingLease());
    }
    return false;
  }

  private Outcome renew(Duration atMost) {
    return ownEntry().map(entry -> beginPeriod(entry, atMost)).orElse(Outcome.REFUSED);
  }

  private Outcome beginPeriod(@Nullable KeyValue entry, Duration atMost) {
    long start = ages.now();
    LockValue value =
        new LockValue(holder, UUID.randomUUID().toString(), atMost.plus(margin), Duration.ZERO);
    if (!write(entry, value)) {
      return Outcome.REPEAT;
    }
    startNanos = start;
    Duration taken = ages.since(start);
    ages.see(key, value.with(value.length(), taken));
    if (taken.compareTo(margin) > 0) {
      // The job would not get all of its time.
      margin = taken.multipliedBy(2);
      return Outcome.REPEAT;
    }
    margin = MARGIN_MIN;
    return Outcome.DONE;
  }

  private Outcome shorten(Duration atLeast) {
    Duration age = ages.since(startNanos);
    if (age.compareTo(atLeast) >= 0) {
      // This deletes the key, unless another holder has put it on a lease of its own.
      revokeLeases(0);
      return Outcome.DONE;
    }
    KeyValue entry = ownEntry().orElse(null);
    if (entry == null) {
      return Outcome.REFUSED;
    }
    return write(entry, LockValue.of(entry).with(atLeast, age)) ? Outcome.DONE : Outcome.REPEAT;
  }

  private Optional<KeyValue> ownEntry() {
    return store.get(key).filter(entry -> LockValue.of(entry).holder().equals(holder));
  }

  /** Replaces an entry by a value on a new lease. Returns false if the key has changed. */
  private boolean write(@Nullable KeyValue entry, LockValue value) {
    Duration left = value.length().minus(value.passed());
    // Rounded up, because the store cuts off fractions of a second.
    long lease = store.grantLease(0, Duration.ofSeconds(left.minusNanos(1).toSeconds() + 1));
    leases.add(lease);
    boolean written = replace(entry, Put.of(key, value.text()).withLease(lease));
    if (written) {
      discardLeases(1);
    }
    return written;
  }

  private boolean replace(@Nullable KeyValue entry, Put put) {
    long revision = entry == null ? 0 : entry.modRevision();
    return store.txn(Txn.when(Compare.modRevision(key).equalTo(revision)).then(put)).succeeded();
  }

  /** Revokes the leases, except for a number of the newest. */
  private void revokeLeases(int kept) {
    while (leases.size() > kept) {
      store.revokeLease(leases.getFirst());
      leases.removeFirst();
    }
  }

  private void discardLeases(int kept) {
    try {
      revokeLeases(kept);
    } catch (MetastoreException e) {
      LOG.debug("A lease of the lock {} is left, and ends by its TTL: {}", key, e.getMessage());
    }
  }

  /** Makes attempts, numbered from 1, until one has a result. Returns false if it is refused. */
  private boolean repeat(String goal, IntFunction<Outcome> step) {
    for (int attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
      try {
        Outcome outcome = step.apply(attempt);
        if (outcome != Outcome.REPEAT) {
          return outcome == Outcome.DONE;
        }
      } catch (MetastoreException e) {
        if (e instanceof RefusedException || attempt == ATTEMPTS_MAX) {
          throw failure(goal, e);
        }
        LOG.warn("The lock {} may not be {}, so it is read again: {}", key, goal, e.getMessage());
      }
    }
    throw new LockException("The lock " + key + " cannot be " + goal + ": the store is too slow.");
  }

  private LockException failure(String goal, MetastoreException cause) {
    return new LockException(
        "The lock " + key + " cannot be " + goal + ": " + cause.getMessage() + ".", cause);
  }
}
