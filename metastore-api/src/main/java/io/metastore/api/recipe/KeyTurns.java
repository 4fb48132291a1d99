package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Lets the transactions of one store take turns at keys for which they compete. Of 30 that commit
 * the same key at once, 29 would lose. In turn, each commits at its first try, on the keys as its
 * predecessor has left them.
 *
 * <p>A turn only saves work. The store still checks each commit. So the next transaction can take
 * the turn from one whose function is slow, while all others keep their places. Thread-safe.
 */
final class KeyTurns {
  /** Longest turn while another transaction waits. */
  private static final long TURN_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  /**
   * Number of successors in a row that need no read. The read of the next one leaves a gap, without
   * which another program would never win.
   */
  private static final int HANDOVERS_MAX = 7;

  /**
   * Queue for the keys of the transaction that has lost first. It ends with its last user. Guarded
   * by the lock of all turns.
   */
  private static final class Queue {
    private final Set<Bytes> keys;
    private final SequencedSet<Turn> waiting = new LinkedHashSet<>();
    private @Nullable Turn holder;
    private long heldSinceNanos;
    private KnownKeys left = KnownKeys.NONE;
    private int handovers;

    Queue(Set<Bytes> keys) {
      this.keys = keys;
    }
  }

  /** Place of one transaction in a queue. */
  final class Turn {
    private final Queue queue;
    private final Condition advanced = lock.newCondition();
    private KnownKeys inherited = KnownKeys.NONE;

    private Turn(Queue queue) {
      this.queue = queue;
    }

    /** Returns what the predecessor has left, unless that is older than a revision. */
    KnownKeys inheritedSince(long revision) {
      return inherited.revision() >= revision ? inherited : KnownKeys.NONE;
    }

    /** Ends the turn, and leaves keys to the successor. */
    void pass(KnownKeys left) {
      lock.lock();
      try {
        if (equals(queue.holder)) {
          queue.handovers = (queue.handovers + 1) % (HANDOVERS_MAX + 1);
          queue.left = queue.handovers == 0 ? KnownKeys.NONE : left;
          queue.holder = null;
          advance(queue);
        }
      } finally {
        lock.unlock();
      }
    }

    private boolean take(long nanos) throws InterruptedException {
      long start = System.nanoTime();
      long turnNanos = Math.min(TURN_NANOS_MAX, nanos / 2);
      for (long now = start; ; now = System.nanoTime()) {
        long wait = nanos - (now - start);
        if (equals(queue.waiting.getFirst())) {
          long rest = queue.holder == null ? 0 : turnNanos - (now - queue.heldSinceNanos);
          if (rest <= 0) {
            inherited = queue.left;
            queue.left = KnownKeys.NONE;
            queue.holder = this;
            queue.heldSinceNanos = now;
            return true;
          }
          wait = Math.min(wait, rest);
        }
        if (wait <= 0) {
          return false;
        }
        var _ = advanced.awaitNanos(wait);
      }
    }
  }

  private final ReentrantLock lock = new ReentrantLock();
  // Written under lock.
  private final Map<Bytes, Queue> queues = new ConcurrentHashMap<>();

  /** Returns true if transactions take turns at one of these keys. */
  boolean areTaken(Set<Bytes> keys) {
    return keys.stream().anyMatch(queues::containsKey);
  }

  /** Waits for a turn, which the caller must pass on. Empty if the time has passed. */
  Optional<Turn> await(Set<Bytes> keys, long nanos) throws InterruptedException {
    lock.lock();
    try {
      Turn turn = new Turn(queueOf(keys));
      turn.queue.waiting.add(turn);
      try {
        return turn.take(nanos) ? Optional.of(turn) : Optional.empty();
      } finally {
        turn.queue.waiting.remove(turn);
        advance(turn.queue);
      }
    } finally {
      lock.unlock();
    }
  }

  /** A queue does not grow by the keys of its users, or all keys would soon be in one queue. */
  private Queue queueOf(Set<Bytes> keys) {
    return keys.stream()
        .map(queues::get)
        .filter(Objects::nonNull)
        .findFirst()
        .orElseGet(
            () -> {
              Queue queue = new Queue(keys);
              keys.forEach(key -> queues.put(key, queue));
              return queue;
            });
  }

  private void advance(Queue queue) {
    if (!queue.waiting.isEmpty()) {
      queue.waiting.getFirst().advanced.signal();
    } else if (queue.holder == null) {
      queue.keys.forEach(queues::remove);
    }
  }
}
