package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Lets the transactions of one store take turns at keys for which they compete. Of 30 that commit
 * the same key at once, 29 would lose. In turn, each commits at its first try, on the keys as its
 * predecessor has left them.
 *
 * <p>A turn only saves work. The store still checks each commit. Thread-safe.
 */
final class KeyTurns {
  /**
   * Number of successors in a row that need no read. The read of the next one leaves a gap, without
   * which another program would never win.
   */
  private static final int HANDOVERS_MAX = 7;

  /** Queue for the keys of the transaction that has lost first. It ends with its last user. */
  final class Turn {
    private final Set<Bytes> keys;
    private final ReentrantLock held = new ReentrantLock(true);
    // Guarded by the lock of all turns.
    private int users;
    // Guarded by held, like the next field.
    private KnownKeys inherited = KnownKeys.NONE;
    private int handovers;

    private Turn(Set<Bytes> keys) {
      this.keys = keys;
    }

    /** Returns what the predecessor has left, unless that is older than a revision. */
    KnownKeys inheritedSince(long revision) {
      return inherited.revision() >= revision ? inherited : KnownKeys.NONE;
    }

    /** Ends the turn, and leaves keys to the successor. */
    void pass(KnownKeys left) {
      handovers = (handovers + 1) % (HANDOVERS_MAX + 1);
      inherited = handovers == 0 ? KnownKeys.NONE : left;
      held.unlock();
      leave(this);
    }
  }

  private final ReentrantLock lock = new ReentrantLock();
  // Written under lock.
  private final Map<Bytes, Turn> turns = new ConcurrentHashMap<>();

  /** Returns true if transactions take turns at one of these keys. */
  boolean areTaken(Set<Bytes> keys) {
    return keys.stream().anyMatch(turns::containsKey);
  }

  /** Waits for a turn, which the caller must pass on. Empty if the time has passed. */
  Optional<Turn> await(Set<Bytes> keys, long nanos) {
    Turn turn = join(keys);
    boolean taken = false;
    try {
      taken = turn.held.tryLock(nanos, TimeUnit.NANOSECONDS);
      return taken ? Optional.of(turn) : Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw MetastoreException.of(ErrorCode.CANCELED);
    } finally {
      if (!taken) {
        leave(turn);
      }
    }
  }

  /** A queue does not grow by the keys of its users, or all keys would soon be in one queue. */
  private Turn join(Set<Bytes> keys) {
    lock.lock();
    try {
      Turn turn =
          keys.stream().map(turns::get).filter(Objects::nonNull).findFirst().orElse(new Turn(keys));
      if (turn.users++ == 0) {
        keys.forEach(key -> turns.put(key, turn));
      }
      return turn;
    } finally {
      lock.unlock();
    }
  }

  private void leave(Turn turn) {
    lock.lock();
    try {
      if (--turn.users == 0) {
        turn.keys.forEach(turns::remove);
      }
    } finally {
      lock.unlock();
    }
  }
}
