package io.metastore.api;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnknownOutcomeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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
  private final Metastore store;
  private final Lease lease;
  private final boolean ownsLease;
  private final Bytes key;
  private final Bytes value;
  private final long start;
  private final long nanos;
  // The place, if this call created it. Another call with the same lease may have done that.
  private @Nullable Place created;
  // True if a request to create the key got no answer.
  private boolean unanswered;

  Contender(
      Metastore store,
      Bytes prefix,
      Lease lease,
      boolean ownsLease,
      Bytes value,
      long start,
      long nanos) {
    this.store = store;
    this.lease = lease;
    this.ownsLease = ownsLease;
    this.key = prefix.concat(Bytes.of(Long.toString(lease.id(), 16)));
    this.value = value;
    this.start = start;
    this.nanos = nanos;
  }

  Lease lease() {
    return lease;
  }

  /** Joins at the end of the queue. If the lease has a place already, returns that one. */
  Place join() {
    Departure.of(store, lease, key).await(left());
    return persistently(this::joinOnce);
  }

  /**
   * Reads keys, at a revision at which the place exists.
   *
   * @throws RefusedException if the place is lost
   */
  TxnResult readInPlace(Place place, Range... ranges) {
    TxnResult now = persistently(() -> store.txn(Txn.when(place.stillTaken()).then(ranges)));
    if (!now.succeeded() || !lease.isAlive()) {
      throw place.lost();
    }
    return now;
  }

  private Place joinOnce() {
    // Read first: after a write without an answer, nothing would show who has created the key.
    Optional<KeyValue> present = ownsLease ? Optional.empty() : store.get(key);
    if (present.isEmpty()) {
      TxnResult joined = create();
      if (joined.succeeded()) {
        created = new Place(key, joined.revision(), lease);
        return created;
      }
      present = joined.range(0).first();
    }
    KeyValue entry = present.orElseThrow();
    Place place = new Place(key, entry.createRevision(), lease);
    if (unanswered) {
      created = place;
    }
    // On its own lease, the key has another value only if a barrier has marked it meanwhile.
    if (!ownsLease && !entry.value().equals(value)) {
      place.update(store, value);
    }
    return place;
  }

  private TxnResult create() {
    try {
      return store.txn(
          Txn.when(Compare.missing(key))
              .then(Put.of(key, value).withLease(lease))
              .otherwise(Range.of(key)));
    } catch (UnknownOutcomeException e) {
      unanswered = true;
      throw e;
    }
  }

  /** Leaves the queue, unless another call created the place and may still wait. */
  void giveUp() {
    if (created != null) {
      created.leave(store);
    } else if (unanswered) {
      Departure.of(store, lease, key).runLater(this::deleteIfCreated);
    }
  }

  private void deleteIfCreated() {
    store.get(key).ifPresent(entry -> new Place(key, entry.createRevision(), lease).delete(store));
  }

  /** Repeats a step during an outage, so that an election of the cluster costs no place. */
  <T> T persistently(Supplier<T> step) {
    Backoff backoff = Backoff.forOutage();
    while (true) {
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
    try (Watch watch = store.watch(options)) {
      for (long left = left(); left > 0; left = left()) {
        Optional<WatchEvent> event =
            watch.poll(Duration.ofNanos(Math.min(left, ContenderQueue.CHECK_INTERVAL.toNanos())));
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
      }
      return false;
    }
  }

  private long left() {
    return nanos - (System.nanoTime() - start);
  }
}
