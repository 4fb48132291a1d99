package io.metastore.api;

import io.metastore.api.Range.Revisions;
import io.metastore.api.Range.SortBy;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnknownOutcomeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Queue of the contenders for one name, kept in the store. Each contender has a key {@code
 * name/<lease in hexadecimal>}. The front consists of the keys that were created first: one for a
 * lock or an election, several for a semaphore.
 *
 * <p>With a front of two and the keys a b c d e, a and b are at the front. e cannot get there while
 * c and d both exist, so it reads the queue again only when one of these is deleted. A deletion
 * therefore causes at most as many reads as the front is wide.
 *
 * <p>With a front of one, keys and algorithm are those of etcd's {@code client/concurrency}, whose
 * clients can join the same queue. Thread-safe.
 */
final class ContenderQueue {
  /** Default TTL of a lease that the queue makes, the same as in etcd. */
  private static final Duration TTL = Duration.ofSeconds(60);

  /** Longest time until a waiting contender notices that its lease has ended, or a reconnection. */
  static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /**
   * Place at the front of the queue.
   *
   * @param ownsLease true if the lease was made for this place and ends with it
   */
  record Front(ContenderQueue queue, Place place, boolean ownsLease, Tenure tenure) {}

  private final Metastore store;
  private final Bytes prefix;
  private final Duration ttl;
  private final int width;
  private final Consumer<KeyValue> checkOfOthers;

  /** Creates a queue with a front of one. */
  ContenderQueue(Metastore store, String name) {
    this(store, name, 1, other -> {});
  }

  /**
   * Creates a queue.
   *
   * @param width number of places at the front
   * @param checkOfOthers throws if a contender must not wait behind the given one
   */
  ContenderQueue(Metastore store, String name, int width, Consumer<KeyValue> checkOfOthers) {
    this(store, Bytes.of(Arguments.present(name, "name") + "/"), TTL, width, checkOfOthers);
  }

  private ContenderQueue(
      Metastore store, Bytes prefix, Duration ttl, int width, Consumer<KeyValue> checkOfOthers) {
    this.store = store;
    this.prefix = prefix;
    this.ttl = ttl;
    this.width = width;
    this.checkOfOthers = checkOfOthers;
  }

  /** Returns the same queue with another TTL for the leases that it makes. */
  ContenderQueue withTtl(Duration other) {
    return new ContenderQueue(store, prefix, Arguments.ttl(other), width, checkOfOthers);
  }

  /**
   * Joins the queue and waits until the place is at the front, on a new lease that ends with it.
   *
   * @param nanos longest time to wait
   * @return empty if the time has passed; the contender has left the queue then
   * @throws RefusedException if the place is lost while waiting
   */
  Optional<Front> awaitFront(Bytes value, long nanos) {
    long start = System.nanoTime();
    Lease lease = store.lease(ttl);
    Optional<Front> front = Optional.empty();
    try {
      front = new Contender(lease, true, value, start, nanos).awaitFront();
      return front;
    } finally {
      if (front.isEmpty()) {
        Background.despiteInterrupt(lease::close);
      }
    }
  }

  /**
   * Joins the queue and waits until the place is at the front, on a lease of the caller.
   *
   * @param nanos longest time to wait
   * @return empty if the time has passed; the contender has left the queue then
   * @throws RefusedException if the place is lost while waiting
   */
  Optional<Front> awaitFront(Lease lease, Bytes value, long nanos) {
    Contender contender =
        new Contender(Arguments.present(lease, "lease"), false, value, System.nanoTime(), nanos);
    Optional<Front> front;
    try {
      front = contender.awaitFront();
    } catch (RuntimeException e) {
      try {
        contender.giveUp();
      } catch (MetastoreException refused) {
        // The place ends with its lease.
        e.addSuppressed(refused);
      }
      throw e;
    }
    if (front.isEmpty()) {
      contender.giveUp();
    }
    return front;
  }

  /**
   * Replaces the value of a place.
   *
   * @throws RefusedException if the place was lost
   */
  void update(Place place, Bytes value) {
    Txn update =
        Txn.when(place.stillTaken()).then(Put.of(place.key(), value).withLease(place.lease()));
    if (!store.txn(update).succeeded()) {
      throw placeLost(place);
    }
  }

  /** Leaves the queue, if the place still exists. Works on an interrupted thread too. */
  void leave(Place place) {
    Background.despiteInterrupt(
        () -> new Departure(place.lease(), place.key()).run(() -> delete(place)));
  }

  private void delete(Place place) {
    store.txn(Txn.when(place.stillTaken()).then(Delete.of(place.key())));
  }

  /** Reads the first entry. */
  RangeResult front() {
    return store.range(Range.of(allKeys()).ascending(SortBy.CREATE_REVISION).limit(1));
  }

  /** Selects the keys of all contenders. */
  Keys allKeys() {
    return Keys.prefix(prefix);
  }

  private static RefusedException placeLost(Place place) {
    return place.lease().isAlive()
        ? new RefusedException(
            ErrorCode.KEY_NOT_FOUND,
            place.key() + ": the place in the queue is lost because its key was deleted")
        : new RefusedException(
            ErrorCode.LEASE_NOT_FOUND,
            place.key() + ": the place in the queue is lost because its lease has ended");
  }

  /** One call's way to the front. Not thread-safe. */
  private final class Contender {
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

    Contender(Lease lease, boolean ownsLease, Bytes value, long start, long nanos) {
      this.lease = lease;
      this.ownsLease = ownsLease;
      this.key = prefix.concat(Bytes.of(Long.toString(lease.id(), 16)));
      this.value = value;
      this.start = start;
      this.nanos = nanos;
    }

    Optional<Front> awaitFront() {
      new Departure(lease, key).await(left());
      Place place = persistently(this::join);
      Range nearest =
          Range.of(allKeys())
              .createdIn(new Revisions(0, place.revision() - 1))
              .descending(SortBy.CREATE_REVISION)
              .limit(width);
      while (true) {
        TxnResult now = persistently(() -> store.txn(Txn.when(place.stillTaken()).then(nearest)));
        if (!now.succeeded() || !lease.isAlive()) {
          throw placeLost(place);
        }
        List<KeyValue> ahead = now.range(0).entries();
        ahead.forEach(checkOfOthers);
        if (ahead.size() < width) {
          Tenure tenure = Tenure.begin(store, place, now.revision());
          return Optional.of(new Front(ContenderQueue.this, place, ownsLease, tenure));
        }
        if (left() <= 0 || !persistently(() -> awaitDeletion(ahead, now.revision(), place))) {
          return Optional.empty();
        }
      }
    }

    /** Joins at the end of the queue. If the lease has a place already, returns that one. */
    private Place join() {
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
      if (!entry.value().equals(value)) {
        update(place, value);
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
        leave(created);
      } else if (unanswered) {
        new Departure(lease, key).runLater(this::deleteIfCreated);
      }
    }

    private void deleteIfCreated() {
      store.get(key).ifPresent(entry -> delete(new Place(key, entry.createRevision(), lease)));
    }

    /** Repeats a step during an outage, so that an election of the cluster costs no place. */
    private <T> T persistently(Supplier<T> step) {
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
    private boolean awaitDeletion(List<KeyValue> ahead, long seen, Place place) {
      Set<Bytes> keys = ahead.stream().map(KeyValue::key).collect(Collectors.toSet());
      Keys watched = width == 1 ? Keys.one(ahead.getFirst().key()) : allKeys();
      // From a revision that is known already: older releases of etcd omit a deletion in the first
      // revision of a watch if the history was compacted at exactly that revision.
      try (Watch watch = store.watch(WatchOptions.of(watched).from(seen).deletesOnly())) {
        for (long left = left(); left > 0; left = left()) {
          Optional<WatchEvent> event =
              watch.poll(Duration.ofNanos(Math.min(left, CHECK_INTERVAL.toNanos())));
          if (!lease.isAlive()) {
            throw placeLost(place);
          }
          // After a lost connection, the store may be a restored one without these keys.
          if (watch.reconnections() > 0
              || (event.isPresent() && keys.contains(event.get().key()))) {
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
}
