package io.metastore.api.recipe;

import io.metastore.api.Barrier;
import io.metastore.api.Bytes;
import io.metastore.api.Compare;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Operation;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.api.Txn;
import io.metastore.api.TxnResult;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.api.host.Arguments;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/** Barrier whose parties wait in a {@link ContenderQueue}. Thread-safe. */
final class QueuedBarrier extends Barrier {

  // The value of a key is the number of parties while it waits. It changes once, to one of these.
  private static final Bytes PASSED = Bytes.of("passed");
  private static final Bytes WITHDRAWN = Bytes.of("withdrawn");

  private final RecipeHost store;
  private final ContenderQueue queue;
  private final int parties;
  private final Bytes waiting;

  private QueuedBarrier(RecipeHost store, ContenderQueue queue, int parties) {
    this.store = store;
    this.queue = queue;
    this.parties = parties;
    waiting = Bytes.of(Integer.toString(parties));
  }

  static Barrier of(RecipeHost store, String name, int parties) {
    Arguments.notEmpty(name, "name");
    if (parties < 1 || parties > PARTIES_MAX) {
      throw new IllegalArgumentException("parties must be 1 to " + PARTIES_MAX + ": " + parties);
    }
    return new QueuedBarrier(store, new ContenderQueue(store, name), parties);
  }

  @Override
  public Barrier withTtl(Duration ttl) {
    return new QueuedBarrier(store, queue.withTtl(ttl), parties);
  }

  @Override
  public long await() {
    return await(Long.MAX_VALUE).orElseThrow();
  }

  @Override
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
      List<KeyValue> round = nextRound(queue.contenders(now.range(1)));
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
    KeyValue first = entries.stream().filter(QueuedBarrier::isWaiting).findFirst().orElseThrow();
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
    return Txn.of(
        entries.stream()
            .map(entry -> Compare.modRevision(Keys.one(entry.key())).equalTo(entry.modRevision()))
            .toList(),
        entries.stream()
            .<Operation>map(entry -> Put.of(entry.key(), value).keepingLease())
            .toList(),
        List.of());
  }
}
