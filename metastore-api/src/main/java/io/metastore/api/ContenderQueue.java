package io.metastore.api;

import io.metastore.api.Range.Revisions;
import io.metastore.api.Range.SortBy;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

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
  record Front(Metastore store, Place place, boolean ownsLease, Tenure tenure) {}

  private final Metastore store;
  private final Bytes prefix;
  // The keys behind which a contender waits, if they were created before its own.
  private final Keys rivals;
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
    this(
        store,
        Bytes.of(Arguments.present(name, "name") + "/"),
        Keys.prefix(name + "/"),
        TTL,
        width,
        checkOfOthers);
  }

  private ContenderQueue(
      Metastore store,
      Bytes prefix,
      Keys rivals,
      Duration ttl,
      int width,
      Consumer<KeyValue> checkOfOthers) {
    this.store = store;
    this.prefix = prefix;
    this.rivals = rivals;
    this.ttl = ttl;
    this.width = width;
    this.checkOfOthers = checkOfOthers;
  }

  /** Returns the same queue with another TTL for the leases that it makes. */
  ContenderQueue withTtl(Duration other) {
    return new ContenderQueue(store, prefix, rivals, Arguments.ttl(other), width, checkOfOthers);
  }

  /** Returns a queue with the same keys, whose contenders wait behind those of another queue. */
  ContenderQueue behind(ContenderQueue other) {
    return new ContenderQueue(store, prefix, other.allKeys(), ttl, width, checkOfOthers);
  }

  /**
   * Returns a contender on a new lease, which the caller must close.
   *
   * @param nanos longest time to wait
   */
  Contender contender(Bytes value, long nanos) {
    long start = System.nanoTime();
    return new Contender(store, prefix, store.lease(ttl), true, value, start, nanos);
  }

  /**
   * Joins the queue and waits until the place is at the front, on a new lease that ends with it.
   *
   * @param nanos longest time to wait
   * @return empty if the time has passed; the contender has left the queue then
   * @throws RefusedException if the place is lost while waiting
   */
  Optional<Front> awaitFront(Bytes value, long nanos) {
    Contender contender = contender(value, nanos);
    Optional<Front> front = Optional.empty();
    try {
      front = awaitFront(contender, true);
      return front;
    } finally {
      if (front.isEmpty()) {
        Background.despiteInterrupt(contender.lease()::close);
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
    Arguments.present(lease, "lease");
    Contender contender =
        new Contender(store, prefix, lease, false, value, System.nanoTime(), nanos);
    Optional<Front> front;
    try {
      front = awaitFront(contender, false);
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

  private Optional<Front> awaitFront(Contender contender, boolean ownsLease) {
    Place place = contender.join();
    Range nearest =
        Range.of(rivals)
            .createdIn(new Revisions(0, place.revision() - 1))
            .descending(SortBy.CREATE_REVISION)
            .limit(width);
    while (true) {
      TxnResult now = contender.readInPlace(place, nearest);
      List<KeyValue> ahead = now.range(0).entries();
      ahead.forEach(checkOfOthers);
      if (ahead.size() < width) {
        Tenure tenure = Tenure.begin(store, place, now.revision());
        return Optional.of(new Front(store, place, ownsLease, tenure));
      }
      if (!contender.awaitDeletion(place, ahead, rivals, now.revision())) {
        return Optional.empty();
      }
    }
  }

  /** Reads the first entry. */
  RangeResult front() {
    return store.range(Range.of(allKeys()).ascending(SortBy.CREATE_REVISION).limit(1));
  }

  /** Selects the keys of all contenders. */
  Keys allKeys() {
    return Keys.prefix(prefix);
  }
}
