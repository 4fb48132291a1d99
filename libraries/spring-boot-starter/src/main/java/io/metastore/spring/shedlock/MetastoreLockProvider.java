package io.metastore.spring.shedlock;

import io.metastore.api.Metastore;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * ShedLock's locks in a store. It needs no Spring, has no threads, and needs no close. Thread-safe.
 *
 * <p><b>A lock is never free early.</b> Unless its holder unlocks it, nobody else gets a lock for
 * {@code lockAtMostFor} after {@code lock} or {@code extend} has returned. After an unlock, nobody
 * gets it until {@code lockAtLeastFor} has passed since that call began. Only monotonic clocks
 * measure these times, so the wall clocks of the instances may differ.
 *
 * <p><b>A lock may be free late.</b> The store ends it a few seconds after its time, and begins to
 * count again when its leader changes. So each provider also counts, from the first time that it is
 * refused. Keep one provider for the life of the program.
 */
public final class MetastoreLockProvider implements ExtensibleLockProvider {
  private static final Logger LOG = LoggerFactory.getLogger(MetastoreLockProvider.class);

  private final Metastore store;
  private final String prefix;
  private final LockAges ages;

  /** Creates a provider whose keys are below {@code /shedlock/}. */
  public MetastoreLockProvider(Metastore store) {
    this(store, "/shedlock/");
  }

  /** Creates a provider in which a lock has the key {@code prefix + name}. */
  public MetastoreLockProvider(Metastore store, String prefix) {
    this(store, prefix, System::nanoTime);
  }

  MetastoreLockProvider(Metastore store, String prefix, LongSupplier monotonicNanos) {
    this.store = store;
    this.prefix = prefix;
    this.ages = new LockAges(monotonicNanos);
  }

  /**
   * Takes a lock if it is free. The result's {@code extend} throws like this method, and the lock
   * then keeps its former time or has the new one. Its {@code unlock} only logs a failure.
   *
   * @throws LockException if the store fails or refuses. The lock may then be taken until {@code
   *     lockAtMostFor} has passed, without anybody running the job
   */
  @Override
  public Optional<SimpleLock> lock(LockConfiguration configuration) {
    Acquisition acquisition = new Acquisition(store, prefix + configuration.getName(), ages);
    return acquisition.acquire(configuration.getLockAtMostFor())
        ? Optional.of(new Held(acquisition, configuration))
        : Optional.empty();
  }

  private final class Held extends AbstractSimpleLock {
    private final Acquisition acquisition;
    private final long sinceNanos = ages.now();

    Held(Acquisition acquisition, LockConfiguration configuration) {
      super(configuration);
      this.acquisition = acquisition;
    }

    private boolean hasExpired() {
      Duration atMost = lockConfiguration.getLockAtMostFor();
      return ages.since(sinceNanos).compareTo(atMost) > 0;
    }

    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration next) {
      return !hasExpired() && acquisition.extend(next.getLockAtMostFor())
          ? Optional.of(new Held(acquisition, next))
          : Optional.empty();
    }

    @Override
    protected void doUnlock() {
      if (hasExpired()) {
        LOG.warn(
            "The job {} took longer than its lockAtMostFor, so another run may have overlapped it",
            lockConfiguration.getName());
      }
      acquisition.release(lockConfiguration.getLockAtLeastFor());
    }
  }
}
