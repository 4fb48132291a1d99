package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Lease;
import io.metastore.api.Range;
import io.metastore.api.Range.Revisions;
import io.metastore.api.Range.SortBy;
import io.metastore.api.RangeResult;
import io.metastore.api.TxnResult;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.host.Arguments;
import io.metastore.api.host.TaskErrors;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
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

  /**
   * Place at the front of the queue.
   *
   * @param release leaves the queue; may be run again only after it has thrown
   * @param keyShown set for a leader, and when another holder has asked for its key. The holder can
   *     then find the lease, and attach keys that must end with the hold
   */
  record Front(
      RecipeHost store,
      Place place,
      Runnable release,
      Tenure tenure,
      AtomicBoolean keyShown,
      AtomicBoolean closed) {
    /** Gives up the place, once. */
    void close() {
      // First, so that nobody here counts as the holder when the next one begins.
      tenure.release();
      if (!closed.compareAndSet(false, true)) {
        return;
      }
      try {
        release.run();
      } catch (RuntimeException e) {
        // The key still blocks the queue, so the next call must try again.
        closed.set(false);
        throw e;
      }
    }
  }

  private final RecipeHost store;
  private final QueueKeys own;
  // The keys behind which a contender waits, if they were created before its own.
  private final QueueKeys rivals;
  private final Duration ttl;
  private final int width;
  private final @Nullable Consumer<KeyValue> checkOfOthers;

  /** Creates a queue with a front of one. */
  ContenderQueue(RecipeHost store, String name) {
    this(store, name, 1, null);
  }

  /**
   * Creates a queue.
   *
   * @param width number of places at the front
   * @param checkOfOthers throws if a contender must not wait behind the given one; null for no
   *     check
   */
  ContenderQueue(
      RecipeHost store, String name, int width, @Nullable Consumer<KeyValue> checkOfOthers) {
    this(
        store,
        QueueKeys.of(name, QueueKeys.Form.PLAIN),
        QueueKeys.of(name, QueueKeys.Form.PLAIN),
        TTL,
        width,
        checkOfOthers);
  }

  private ContenderQueue(
      RecipeHost store,
      QueueKeys own,
      QueueKeys rivals,
      Duration ttl,
      int width,
      @Nullable Consumer<KeyValue> checkOfOthers) {
    this.store = store;
    this.own = own;
    this.rivals = rivals;
    this.ttl = ttl;
    this.width = width;
    this.checkOfOthers = checkOfOthers;
  }

  /** Returns the queue of a lock, which includes both sides of a read-write lock of that name. */
  static ContenderQueue ofLock(RecipeHost store, String name) {
    QueueKeys keys = QueueKeys.of(name, QueueKeys.Form.LOCK);
    return new ContenderQueue(store, keys, keys, TTL, 1, null);
  }

  /** Returns the same queue with another TTL for the leases that it makes. */
  ContenderQueue withTtl(Duration other) {
    return new ContenderQueue(store, own, rivals, Arguments.ttl(other), width, checkOfOthers);
  }

  /** Returns a queue with the same keys, whose contenders wait behind those of another queue. */
  ContenderQueue behind(ContenderQueue other) {
    return new ContenderQueue(store, own, other.own, ttl, width, checkOfOthers);
  }

  /**
   * Runs a wait with a contender on a new lease, and closes the lease.
   *
   * @param nanos longest time to wait
   */
  <T> T onNewLease(Bytes value, long nanos, Function<Contender, T> wait) {
    long start = System.nanoTime();
    Contender contender =
        new Contender(store, own.prefix(), store.lease(ttl), null, value, start, nanos);
    return RecipeSession.of(store)
        .whileOpen(
            contender::wake,
            () -> {
              try {
                return wait.apply(contender);
              } finally {
                contender.leave(false);
              }
            });
  }

  /**
   * Joins the queue and waits until the place is at the front, on a spare lease or a new one.
   *
   * @param nanos longest time to wait
   * @return empty if the time has passed; the contender has left the queue then
   * @throws RefusedException if the place is lost while waiting
   */
  Optional<Front> awaitFront(Bytes value, long nanos) {
    long start = System.nanoTime();
    Optional<Lease> spare =
        RecipeSession.of(store).spares().take(ttl, SpareLeases.GrantContext.of(store));
    if (spare.isPresent()) {
      Contender contender =
          new Contender(store, own.prefix(), spare.get(), null, value, start, nanos);
      try {
        return awaitFront(contender);
      } catch (RefusedException e) {
        // Somebody may have revoked the spare lease, which is no fault of this call.
        if (e.code() != ErrorCode.LEASE_NOT_FOUND || contender.hasJoined()) {
          throw e;
        }
      }
    }
    return awaitFront(
        new Contender(store, own.prefix(), store.lease(ttl), null, value, start, nanos));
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
    long start = System.nanoTime();
    KeyClaim claim = KeyClaim.of(store, own.prefix(), lease, isOfReaders(), nanos);
    return awaitFront(new Contender(store, own.prefix(), lease, claim, value, start, nanos));
  }

  /** Grants a lease with the queue's TTL. */
  Lease newLease() {
    return store.lease(ttl);
  }

  /** Waits without a limit until the place is at the front, on a lease that ends with the place. */
  Front awaitFrontOwning(Lease lease, Bytes value) {
    return awaitFront(
            new Contender(
                store, own.prefix(), lease, null, value, System.nanoTime(), Long.MAX_VALUE))
        .orElseThrow();
  }

  private Optional<Front> awaitFront(Contender contender) {
    return RecipeSession.of(store).whileOpen(contender::wake, () -> advanceOrLeave(contender));
  }

  private Optional<Front> advanceOrLeave(Contender contender) {
    Optional<Front> front;
    try {
      front = advance(contender);
    } catch (RuntimeException | Error e) {
      if (e instanceof OutOfMemoryError) {
        // A place that stayed would be renewed, and block the queue for ever.
        TaskErrors.awaitRoom();
      }
      try {
        contender.leave(false);
      } catch (MetastoreException refused) {
        // The place ends with its lease.
        e.addSuppressed(refused);
      }
      throw e;
    }
    if (front.isEmpty()) {
      contender.leaveKeepingLease(false, ttl);
    }
    return front;
  }

  private Optional<Front> advance(Contender contender) {
    // A view serves neither a semaphore nor readers.
    if (width > 1 || checkOfOthers != null || isOfReaders() || !contender.canUseView()) {
      return advanceAlone(contender);
    }
    return RecipeSession.of(store)
        .views()
        .during(
            store,
            rivals,
            view ->
                view.isPresent() ? advanceInView(contender, view.get()) : advanceAlone(contender));
  }

  /** Returns true if the contenders do not wait for each other. */
  private boolean isOfReaders() {
    return !own.prefix().startsWith(rivals.prefix());
  }

  private Optional<Front> advanceInView(Contender contender, QueueView view) {
    // A writer joins at once, because later readers would pass it.
    Place place = own.equals(rivals) ? contender.joinInView(view) : contender.join().place();
    OptionalLong first = contender.awaitFirst(view, place);
    return first.isPresent()
        ? Optional.of(hold(contender, place, first.getAsLong()))
        : advanceByReads(contender, place, null);
  }

  private Optional<Front> advanceAlone(Contender contender) {
    Contender.Joined joined = contender.join(lastRivals());
    return advanceByReads(contender, joined.place(), joined.reads());
  }

  private Range lastRivals() {
    return Range.of(rivals.all()).descending(SortBy.CREATE_REVISION).limit(width);
  }

  private Optional<Front> advanceByReads(
      Contender contender, Place place, @Nullable TxnResult firstRead) {
    Range nearest = lastRivals().createdIn(new Revisions(0, place.revision() - 1));
    TxnResult now = firstRead != null ? firstRead : contender.readInPlace(place, nearest);
    while (true) {
      List<KeyValue> ahead =
          rivals
              .first(
                  width,
                  now.range(0),
                  limit -> contender.readInPlace(place, nearest.limit(limit)).range(0))
              .entries();
      if (checkOfOthers != null) {
        ahead.forEach(checkOfOthers);
      }
      if (ahead.size() < width) {
        return Optional.of(hold(contender, place, now.revision()));
      }
      if (!contender.awaitDeletion(place, ahead, rivals.all(), now.revision())) {
        return Optional.empty();
      }
      now = contender.readInPlace(place, nearest);
    }
  }

  private Front hold(Contender contender, Place place, long seen) {
    // A holder on a closing store could not release its place.
    RecipeSession.of(store).requireOpen();
    long since = System.nanoTime();
    AtomicBoolean keyShown = new AtomicBoolean();
    Runnable release =
        () -> {
          if (SpareLeases.isBrief(since) && !keyShown.get()) {
            contender.leaveKeepingLease(true, ttl);
          } else {
            contender.leave(true);
          }
        };
    return new Front(
        store, place, release, Tenure.begin(store, place, seen), keyShown, new AtomicBoolean());
  }

  /** Reads the first entry. */
  RangeResult front() {
    LongFunction<RangeResult> read = limit -> store.range(inOrder().limit(limit));
    return own.first(1, read.apply(1), read);
  }

  /** Returns the contenders in the result of a read of {@link #inOrder()}. */
  List<KeyValue> contenders(RangeResult all) {
    return own.contenders(all.entries());
  }

  /** Selects all entries below the name, beginning with the oldest. */
  Range inOrder() {
    return Range.of(allKeys()).ascending(SortBy.CREATE_REVISION);
  }

  /** Returns the name that the program has given, for the log. */
  String name() {
    byte[] bytes = own.prefix().toByteArray();
    return Bytes.copyOf(Arrays.copyOf(bytes, bytes.length - 1)).toString();
  }

  RecipeSession session() {
    return RecipeSession.of(store);
  }

  /** Selects all keys below the name. */
  Keys allKeys() {
    return own.all();
  }
}
