package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.Compare;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Lease;
import io.metastore.api.Operation;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.api.Txn;
import io.metastore.api.TxnResult;
import io.metastore.api.Watch;
import io.metastore.api.WatchEvent;
import io.metastore.api.WatchOptions;
import io.metastore.api.WatchOutcome;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.api.host.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One call that waits in a {@link ContenderQueue}: its key, its lease and its time limit. Each step
 * is repeated during an outage. Not thread-safe.
 */
final class Contender {
  /**
   * Result of joining.
   *
   * @param reads the ranges as they were just before the key was created; null if the key existed
   */
  record Joined(Place place, @Nullable TxnResult reads) {}

  private final RecipeHost store;
  private final RecipeSession session;
  private final Lease lease;
  private final SpareLeases.GrantContext context;
  // Null if no other call has the lease.
  private final @Nullable KeyClaim claim;
  private final Bytes key;
  private final Bytes value;
  private final long start;
  private final long nanos;
  // Null until the call has joined.
  private @Nullable Place taken;
  // True if this call created the key. Another call with the same lease may have done that.
  private boolean created;
  // True if a request to create the key got no answer.
  private boolean unanswered;
  // Null unless the call has joined with a view of the queue.
  private @Nullable DeferredJoins joins;
  // The last watch. The thread that closes the store reads it.
  private volatile @Nullable Watch watching;

  Contender(
      RecipeHost store,
      Bytes prefix,
      Lease lease,
      @Nullable KeyClaim claim,
      Bytes value,
      long start,
      long nanos) {
    this.store = store;
    this.session = RecipeSession.of(store);
    this.lease = lease;
    this.context = SpareLeases.GrantContext.of(store);
    this.claim = claim;
    this.key = claim == null ? Place.keyOf(prefix, lease) : claim.key();
    this.value = value;
    this.start = start;
    this.nanos = nanos;
  }

  /** Joins at the end of the queue. If the lease has a place already, returns that one. */
  Joined join(Range... reads) {
    return adopt(persistently(() -> joinOnce(reads)));
  }

  /** Joins at the end of the queue, if possible in the write of another thread's release. */
  Place joinInView(QueueView view) {
    session.requireOpen();
    joins = view.joins();
    DeferredJoins.Join join = new DeferredJoins.Join(store, Put.of(key, value).withLease(lease));
    boolean patient = left() > Background.CHECK_INTERVAL.toNanos();
    OptionalLong revision = view.joins().await(join, patient && view.hasSeveralWaiters());
    unanswered = join.isUnanswered();
    if (unanswered && left() <= 0) {
      throw MetastoreException.of(ErrorCode.TIMEOUT);
    }
    created = revision.isPresent();
    return created
        ? adopt(new Joined(new Place(key, revision.getAsLong(), lease), null)).place()
        : join().place();
  }

  private Joined adopt(Joined joined) {
    taken = joined.place();
    if (claim != null) {
      claim.joined(joined.place());
    }
    if (!lease.isAlive()) {
      throw joined.place().lost();
    }
    return joined;
  }

  boolean hasJoined() {
    return taken != null;
  }

  /** Ends the present wait, because the store closes. Any thread may call this method. */
  void wake() {
    Watch last = watching;
    if (last != null) {
      last.close();
    }
  }

  /**
   * Reads keys, at a revision at which the place exists.
   *
   * @throws RefusedException if the place is lost
   */
  TxnResult readInPlace(Place place, Range... ranges) {
    Txn read = Txn.when(place.stillTaken()).then(ranges).then(Range.of(key));
    TxnResult now = persistently(() -> readAndRepair(place, read));
    if (!now.succeeded() || !lease.isAlive()) {
      throw place.lost();
    }
    return now;
  }

  private TxnResult readAndRepair(Place place, Txn read) {
    TxnResult now = store.txn(read);
    if (now.succeeded()) {
      now.range(read.success().size() - 1)
          .first()
          .ifPresent(own -> place.returnToLease(store, own));
    }
    return now;
  }

  private Joined joinOnce(Range... reads) {
    // Read first: after a write without an answer, nothing would show who has created the key.
    Optional<KeyValue> present = claim == null ? Optional.empty() : store.get(key);
    if (present.isEmpty()) {
      TxnResult joined = create(reads);
      if (joined.succeeded()) {
        created = true;
        return new Joined(new Place(key, joined.revision(), lease), joined);
      }
      present = joined.range(0).first();
    }
    KeyValue entry = present.orElseThrow();
    Place place = new Place(key, entry.createRevision(), lease);
    // On its own lease, the key has another value only if a barrier has marked it meanwhile.
    if (claim != null && !entry.value().equals(value)) {
      place.update(store, value);
    }
    return new Joined(place, null);
  }

  private TxnResult create(Range... reads) {
    List<Operation> steps = new ArrayList<>(List.of(reads));
    steps.add(Put.of(key, value).withLease(lease));
    try {
      return store.txn(Txn.of(List.of(Compare.missing(key)), steps, List.of(Range.of(key))));
    } catch (UnknownOutcomeException e) {
      unanswered = true;
      throw e;
    }
  }

  /**
   * Leaves the queue: closes the own lease, or ends the claim on a lease of the caller. Works on an
   * interrupted thread too.
   *
   * @param held true if the call has reached the front
   */
  void leave(boolean held) {
    KeyClaim shared = claim;
    Place place = taken;
    boolean used = held || created || unanswered;
    if (shared == null) {
      Background.despiteInterrupt(lease::close);
      if (place != null) {
        place.removeIfDetached(store);
      }
    } else if (place != null) {
      Background.despiteInterrupt(() -> shared.end(lease, used, () -> place.delete(store)));
    } else if (Thread.currentThread().isInterrupted() || session.isClosing()) {
      // Now, because the program may be stopping.
      Background.despiteInterrupt(() -> shared.end(lease, used, this::deleteIfCreated));
    } else {
      shared.endLater(lease, used, this::deleteIfCreated);
    }
  }

  /** Like {@link #leave}, but keeps the own lease as a spare one if it is certain to be empty. */
  void leaveKeepingLease(boolean held, Duration ttl) {
    Place place = taken;
    // A request without an answer could still create the key again.
    if (claim != null || place == null || unanswered || !session.spares().areKept()) {
      leave(held);
    } else {
      Background.despiteInterrupt(() -> giveBack(place, ttl));
    }
  }

  private void giveBack(Place place, Duration ttl) {
    try {
      if (lease.isAlive() && (joins == null ? place.delete(store) : joins.release(store, place))) {
        session.spares().giveBack(lease, ttl, context);
        return;
      }
    } catch (MetastoreException e) {
      if (Backoff.isTransient(e)) {
        // The caller has waited for one timeout already.
        Background.start("revocation", lease::close);
        return;
      }
    }
    Background.despiteInterrupt(lease::close);
  }

  private void deleteIfCreated() {
    store.get(key).ifPresent(entry -> new Place(key, entry.createRevision(), lease).delete(store));
  }

  /** Repeats a step during an outage, so that an election of the cluster costs no place. */
  <T> T persistently(Supplier<T> step) {
    Backoff backoff = Backoff.forOutage();
    while (true) {
      session.requireOpen();
      try {
        return step.get();
      } catch (MetastoreException e) {
        if (!Backoff.isTransient(e) || !lease.isAlive() || left() <= 0) {
          throw e;
        }
      }
      if (!backoff.pause()) {
        throw MetastoreException.of(ErrorCode.CANCELED);
      }
    }
  }

  /** Returns true if the call has a key of its own, and time to wait. */
  boolean canUseView() {
    return claim == null && left() > 0;
  }

  /** Waits until a view shows the place as the first; see {@link QueueView#awaitFirst}. */
  OptionalLong awaitFirst(QueueView view, Place place) {
    return view.awaitFirst(new Place(store.wholeKey(key), place.revision(), lease), left());
  }

  /** Waits until one of some keys may be gone; returns false if the time has passed before. */
  boolean awaitDeletion(Place place, List<KeyValue> ahead, Keys all, long seen) {
    Set<Bytes> keys = ahead.stream().map(KeyValue::key).collect(Collectors.toSet());
    Keys watched = ahead.size() == 1 ? Keys.one(ahead.getFirst().key()) : all;
    // From a revision that is known already: older releases of etcd omit a deletion in the first
    // revision of a watch if the history was compacted at exactly that revision.
    WatchOptions deletions = WatchOptions.of(watched).from(seen).deletesOnly();
    return left() > 0
        && persistently(() -> await(place, deletions, event -> keys.contains(event.key())));
  }

  /** Waits until the own key may have changed; returns false if the time has passed before. */
  boolean awaitChange(Place place, long seen) {
    WatchOptions changes = WatchOptions.of(Keys.one(key)).from(seen);
    return left() > 0
        && persistently(() -> await(place, changes, event -> event.revision() > seen));
  }

  private boolean await(Place place, WatchOptions options, Predicate<WatchEvent> awaited) {
    Watch edits = null;
    try (Watch watch = store.watch(options)) {
      watching = watch;
      // After the assignment: either this throws, or wake() closes the watch.
      session.requireOpen();
      for (long left = left(); left > 0; left = left()) {
        Optional<WatchEvent> event =
            watch.poll(Duration.ofNanos(Math.min(left, Background.CHECK_INTERVAL.toNanos())));
        if (!lease.isAlive()) {
          throw place.lost();
        }
        // After a lost connection, the store may be a restored one without these keys.
        if (watch.reconnections() > 0 || event.filter(awaited).isPresent()) {
          return true;
        }
        if (watch.outcome().isPresent()) {
          return switch (watch.outcome().get()) {
            // The expected event may be compacted: the caller reads the queue again.
            case WatchOutcome.Compacted compacted -> true;
            case WatchOutcome.Closed closed ->
                throw new RefusedException(ErrorCode.STOPPED, "the store is closed");
            case WatchOutcome.Failed(MetastoreException cause) -> throw cause.withCallerTrace();
          };
        }
        // Only a long wait watches its own key, which a put by hand may take off its lease.
        if (edits == null && event.isEmpty() && left() > 0) {
          edits =
              store.watch(
                  WatchOptions.of(Keys.one(key)).from(options.startRevision() + 1).putsOnly());
        }
        if (edits != null
            && (edits.poll(Duration.ZERO).isPresent() || edits.outcome().isPresent())) {
          return true;
        }
      }
      return false;
    } finally {
      if (edits != null) {
        edits.close();
      }
    }
  }

  private long left() {
    return nanos - (System.nanoTime() - start);
  }
}
