package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.Lease;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.host.Backoff;
import io.metastore.api.host.TaskErrors;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Claim of one call to its key in a queue, on a lease of the caller. Calls with the same lease have
 * the same key, so only the last of them removes it. A key that stayed would block the queue as
 * long as the lease is renewed, so a removal that fails is repeated in the background.
 *
 * <p>No call may join during a removal: it would adopt the key, and the removal would take the lock
 * from its new holder. Thread-safe.
 */
final class KeyClaim {
  private enum State {
    IN_USE,
    REMOVING,
    REMOVING_LATER
  }

  /** The claims of one lease. They must not refer to the lease, or it would never be collected. */
  private static final class OfLease {
    // By the key with its namespaces, because one lease can have equal keys in two of them.
    final Map<Bytes, List<KeyClaim>> byKey = new HashMap<>();
    final Condition changed = LOCK.newCondition();

    List<KeyClaim> of(Bytes wholeKey) {
      return byKey.getOrDefault(wholeKey, List.of());
    }
  }

  // Guards LEASES and all mutable fields. No call to the store is made under it.
  private static final ReentrantLock LOCK = new ReentrantLock();
  // Static, because any store may be used with the lease. Weak, because a program may close a lease
  // without closing its locks.
  private static final Map<Lease, OfLease> LEASES = new WeakHashMap<>();

  private final OfLease claims;
  private final Bytes key;
  private final Bytes wholeKey;
  private final long threadId = Thread.currentThread().threadId();
  private State state = State.IN_USE;
  // Revision in which the key was created; 0 while that is unknown.
  private long revision;
  // False if only another program has used the key so far, which may still need it.
  private boolean mustRemove;

  private KeyClaim(OfLease claims, RecipeHost store, Bytes key) {
    this.claims = claims;
    this.key = key;
    wholeKey = store.wholeKey(key);
  }

  /**
   * Claims the key of a lease in a queue, when no removal of the key is pending.
   *
   * @param perThread true to get a further key if another thread has that one. Readers need this:
   *     on one key, they could overlap for ever and starve a writer
   * @throws UnavailableException if a removal is still being repeated when the time has passed
   */
  static KeyClaim of(RecipeHost store, Bytes prefix, Lease lease, boolean perThread, long nanos) {
    LOCK.lock();
    try {
      OfLease claims = LEASES.computeIfAbsent(lease, first -> new OfLease());
      KeyClaim claim = new KeyClaim(claims, store, Place.keyOf(prefix, lease));
      for (int number = 2; perThread && claim.meetsAnotherThread(); number++) {
        Bytes further = prefix.concat(Bytes.of(number + "/"));
        claim = new KeyClaim(claims, store, Place.keyOf(further, lease));
      }
      claim.awaitRemovals(nanos);
      claim.enter(State.IN_USE);
      return claim;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw MetastoreException.of(ErrorCode.CANCELED);
    } finally {
      LOCK.unlock();
    }
  }

  private boolean meetsAnotherThread() {
    return claims.of(wholeKey).stream().anyMatch(other -> other.threadId != threadId);
  }

  private void awaitRemovals(long nanos) throws InterruptedException {
    long left = nanos;
    while (meets(State.REMOVING) || meets(State.REMOVING_LATER)) {
      if (left > 0) {
        left = claims.changed.awaitNanos(left);
      } else if (meets(State.REMOVING)) {
        // One request, which has its own timeout. It is no reason to fail a call that must not
        // wait.
        claims.changed.await();
      } else {
        throw new UnavailableException(
            ErrorCode.TIMEOUT, key + ": the store has not confirmed the previous release yet");
      }
    }
  }

  private boolean meets(State wanted) {
    return claims.of(wholeKey).stream().anyMatch(other -> other.state == wanted);
  }

  Bytes key() {
    return key;
  }

  /** Notes the place that the call has got. Calls that have lost an earlier place do not count. */
  void joined(Place place) {
    locked(() -> revision = place.revision());
  }

  /**
   * Ends the claim, and removes the key unless another call needs it. After an exception, this
   * method may be called again.
   *
   * @param used true if the call has held the place, or may have created the key
   * @param removal removes the key, and can be repeated
   */
  void end(Lease lease, boolean used, Runnable removal) {
    if (!beginRemoval(used)) {
      return;
    }
    boolean later = false;
    try {
      removal.run();
    } catch (MetastoreException e) {
      if (Backoff.isTransient(e) || Thread.currentThread().isInterrupted()) {
        removeLater(lease, removal);
        later = true;
      } else if (!Backoff.isStopped(e)) {
        throw e;
      }
    } finally {
      if (!later) {
        locked(this::exit);
      }
    }
  }

  /** Like {@link #end}, but in the background, for a call whose request has just timed out. */
  void endLater(Lease lease, boolean used, Runnable removal) {
    if (beginRemoval(used)) {
      removeLater(lease, removal);
    }
  }

  private boolean beginRemoval(boolean used) {
    LOCK.lock();
    try {
      exit();
      mustRemove |= used;
      List<KeyClaim> heirs = claims.of(wholeKey).stream().filter(this::maySharePlace).toList();
      heirs.forEach(heir -> heir.mustRemove |= mustRemove);
      if (!heirs.isEmpty() || !mustRemove) {
        return false;
      }
      enter(State.REMOVING);
      return true;
    } finally {
      LOCK.unlock();
    }
  }

  private boolean maySharePlace(KeyClaim other) {
    return other.state == State.IN_USE
        && (other.revision == revision || other.revision == 0 || revision == 0);
  }

  private void removeLater(Lease lease, Runnable removal) {
    Runnable removing = TaskErrors.restarting(() -> repeat(lease, removal));
    locked(() -> enter(State.REMOVING_LATER));
    Background.start(
        "departure",
        () -> {
          try {
            removing.run();
          } finally {
            locked(this::exit);
          }
        });
  }

  private static void repeat(Lease lease, Runnable removal) {
    Backoff backoff = Backoff.forOutage();
    while (lease.isAlive() && backoff.pause()) {
      try {
        removal.run();
        return;
      } catch (MetastoreException e) {
        if (!Backoff.isTransient(e)) {
          return;
        }
      }
    }
  }

  private void enter(State next) {
    exit();
    state = next;
    claims.byKey.computeIfAbsent(wholeKey, first -> new ArrayList<>()).add(this);
  }

  private void exit() {
    List<KeyClaim> all = claims.byKey.get(wholeKey);
    if (all != null && all.remove(this) && all.isEmpty()) {
      claims.byKey.remove(wholeKey);
    }
    claims.changed.signalAll();
  }

  private static void locked(Runnable change) {
    LOCK.lock();
    try {
      change.run();
    } finally {
      LOCK.unlock();
    }
  }
}
