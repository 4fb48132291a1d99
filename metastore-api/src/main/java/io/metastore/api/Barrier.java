package io.metastore.api;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.host.CheckReturnValue;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/**
 * Distributed barrier with a name. Clients wait at it until a fixed number of parties has arrived,
 * and then these pass together. Later arrivals form the next round.
 *
 * <pre>{@code
 * long round = store.barrier("/barriers/import", 3).await();
 * }</pre>
 *
 * <p>Each call is one party, with a lease of its own and a key below {@code name + "/"}. Nothing
 * else may be stored there. A party that dies while it waits counts until its lease ends, by
 * default after 60 seconds. A party keeps its place during an outage while its lease lives.
 * Thread-safe.
 */
public final class Barrier {
  /** Largest number of parties: one transaction lets them pass, and stores limit its size. */
  public static final int PARTIES_MAX = 128;

  // The value of a key is the number of parties while it waits. It changes once, to one of these.
  private static final Bytes PASSED = Bytes.of("passed");
  private static final Bytes WITHDRAWN = Bytes.of("withdrawn");

  private final Metastore store;
  private final ContenderQueue queue;
  private final int parties;
  private final Bytes waiting;

  private Barrier(Metastore store, ContenderQueue queue, int parties) {
    this.store = store;
    this.queue = queue;
    this.parties = parties;
    waiting = Bytes.of(Integer.toString(parties));
  }

  static Barrier of(Metastore store, String name, int parties) {
    Arguments.notEmpty(name, "name");
    if (parties < 1 || parties > PARTIES_MAX) {
      throw new IllegalArgumentException("parties must be 1 to " + PARTIES_MAX + ": " + parties);
    }
    return new Barrier(store, new ContenderQueue(store, name), parties);
  }

  /**
   * Returns the same barrier with another TTL for its leases; see {@link Lock#withTtl}.
   *
   * @throws IllegalArgumentException if the TTL is not positive, or too long for a lease
   */
  @CheckReturnValue
  public Barrier withTtl(Duration ttl) {
    return new Barrier(store, queue.withTtl(ttl), parties);
  }

  /**
   * Arrives, and waits until the round is complete.
   *
   * @return the revision in which the round passed. It is the same for all parties of the round,
   *     and higher for each later round
   * @throws RefusedException if the first waiting client uses another number of parties, or if the
   *     lease ends or the key is deleted while waiting
   * @throws MetastoreException for an interrupt or a failure of the store. After any exception, the
   *     other parties may have counted this one and passed
   */
  public long await() {
    return await(Long.MAX_VALUE).orElseThrow();
  }

  /**
   * Arrives, and waits for a limited time until the round is complete.
   *
   * @param timeout time to wait; with zero it passes only if this party completes a round
   * @return the revision of the round; empty if the time has passed, and then no round has counted
   *     this party
   * @throws MetastoreException as {@link #await()} does
   */
  public OptionalLong tryAwait(Duration timeout) {
    return await(Arguments.timeoutNanos(timeout));
  }

  private OptionalLong await(long nanos) {
    return queue.onNewLease(waiting, nanos, party -> await(party, party.join().place()));
  }

  /**
   * Whoever sees enough waiting parties marks their keys, all in one transaction. The last arrival
   * always looks, so the others only watch their own keys. A mark stays until its party leaves, so
   * neither a lost answer nor a compaction hides it.
   */
  private OptionalLong await(Contender party, Place place) {
    Range all = queue.inOrder();
    while (true) {
      TxnResult now = party.readInPlace(place, Range.of(place.key()), all);
      KeyValue own = now.range(0).first().orElseThrow();
      if (!isWaiting(own)) {
        return own.value().equals(PASSED)
            ? OptionalLong.of(own.modRevision())
            : OptionalLong.empty();
      }
      List<KeyValue> round = nextRound(now.range(1).entries());
      if (round.size() == parties) {
        party.persistently(() -> store.txn(mark(round, PASSED)));
      } else if (!party.awaitChange(place, now.revision())) {
        // This fails if a round has just counted the party. The next read shows which came first.
        store.txn(mark(List.of(own), WITHDRAWN));
      }
    }
  }

  private static boolean isWaiting(KeyValue entry) {
    return !entry.value().equals(PASSED) && !entry.value().equals(WITHDRAWN);
  }

  /** Returns the first waiting parties, as many as a round has at most. */
  private List<KeyValue> nextRound(List<KeyValue> entries) {
    KeyValue first = entries.stream().filter(Barrier::isWaiting).findFirst().orElseThrow();
    if (!first.value().equals(waiting)) {
      throw new RefusedException(
          ErrorCode.OTHER,
          ("parties is %d, but the key %s of this barrier has another number:"
                  + " use the same number in all clients, or another name")
              .formatted(parties, first.key()));
    }
    return entries.stream().filter(entry -> entry.value().equals(waiting)).limit(parties).toList();
  }

  /** Returns a transaction that gives keys a value, unless one of them has changed or is gone. */
  private static Txn mark(List<KeyValue> entries, Bytes value) {
    return new Txn(
        entries.stream()
            .map(entry -> Compare.modRevision(Keys.one(entry.key())).equalTo(entry.modRevision()))
            .toList(),
        entries.stream()
            .<Operation>map(entry -> Put.of(entry.key(), value).keepingLease())
            .toList(),
        List.of());
  }
}
