package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.Codec;
import io.metastore.api.Compare;
import io.metastore.api.Keys;
import io.metastore.api.Lease;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.api.Txn;
import io.metastore.api.TxnResult;
import io.metastore.api.WorkQueue;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.host.Arguments;
import io.metastore.api.host.Backoff;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Work queue whose workers claim each item on a lease of its own (ADR 114). After any doubt about a
 * claim, the end of that lease returns the item. Thread-safe.
 */
record LeasedWorkQueue<T>(RecipeHost store, WorkKeys keys, Codec<T> codec, Duration ttl)
    implements WorkQueue<T> {
  private static final Duration TTL = Duration.ofSeconds(10);

  static <T> WorkQueue<T> of(RecipeHost store, String name, Codec<T> codec) {
    WorkKeys keys = WorkKeys.of(store, Arguments.notEmpty(name, "name"));
    return new LeasedWorkQueue<>(store, keys, Arguments.present(codec, "codec"), TTL);
  }

  @Override
  public WorkQueue<T> withTtl(Duration other) {
    return new LeasedWorkQueue<>(store, keys, codec, Arguments.ttl(other));
  }

  /** Returns the put of a new item, with its whole key. */
  Put putOf(T value) {
    Bytes key = keys.newItem();
    return Put.of(key, codec.encode(key, value));
  }

  @Override
  public void offer(T value) {
    store.recipeSlot().observer().observe("offer", () -> store.wholeStore().put(putOf(value)));
  }

  @Override
  public long size() {
    return store.wholeStore().range(Range.of(keys.allItems()).countOnly()).count();
  }

  @Override
  public Item<T> take() throws InterruptedException {
    return poll(ChronoUnit.FOREVER.getDuration()).orElseThrow();
  }

  @Override
  public Optional<Item<T>> poll(Duration timeout) throws InterruptedException {
    long nanos = Arguments.timeoutNanos(timeout);
    FunctionScope.refuseWrite(store.recipeSlot());
    long start = System.nanoTime();
    Backoff afterOutage = Backoff.forOutage();
    try (WorkQueues.Use use = RecipeSession.of(store).workQueues().use(keys)) {
      while (true) {
        long left = nanos - (System.nanoTime() - start);
        try {
          Optional<Bytes> id = use.items().choose(store, left);
          Optional<Item<T>> item = id.flatMap(chosen -> claim(use.items(), chosen));
          if (id.isEmpty() || item.isPresent()) {
            return item;
          }
        } catch (MetastoreException e) {
          if (Thread.interrupted()) {
            throw new InterruptedException();
          }
          if (!Backoff.isTransient(e) || System.nanoTime() - start >= nanos) {
            throw e;
          }
          // After an interrupt, the next choice throws.
          var _ = afterOutage.pause();
        }
      }
    }
  }

  /** Claims an item. Returns empty if another attempt is needed. */
  private Optional<Item<T>> claim(FreeItems free, Bytes id) {
    SpareLeases spares = RecipeSession.of(store).spares();
    SpareLeases.GrantContext context = SpareLeases.GrantContext.of(store);
    Lease lease = null;
    try {
      lease = spares.take(ttl, context).orElseGet(() -> store.lease(ttl));
      long sent = System.nanoTime();
      TxnResult result =
          store
              .wholeStore()
              .txn(
                  Txn.when(Compare.exists(keys.item(id)), Compare.missing(keys.claim(id)))
                      .then(
                          Range.of(keys.item(id)),
                          Put.of(keys.claim(id), Bytes.EMPTY).withLease(lease)));
      free.answered(id, result.succeeded(), result.revision(), System.nanoTime() - sent);
      if (!result.succeeded()) {
        spares.giveBack(lease, ttl, context);
        return Optional.empty();
      }
      Bytes value = result.range(0).first().orElseThrow().value();
      Place claim = new Place(keys.claim(id), result.revision(), lease);
      return Optional.of(new Taken<>(this, keys.item(id), value, claim, context));
    } catch (RuntimeException | Error e) {
      free.failed(id);
      if (lease != null) {
        Background.despiteInterrupt(lease::close);
      }
      // Somebody may have revoked the spare lease, which is no fault of this call.
      if (e instanceof MetastoreException failure && failure.code() == ErrorCode.LEASE_NOT_FOUND) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Item with its claim. Thread-safe. */
  static final class Taken<T> implements Item<T> {
    private final LeasedWorkQueue<T> queue;
    private final Bytes key;
    private final Bytes value;
    private final Place claim;
    private final SpareLeases.GrantContext context;
    private final long takenNanos = System.nanoTime();
    private final AtomicBoolean hasLease = new AtomicBoolean(true);

    private Taken(
        LeasedWorkQueue<T> queue,
        Bytes key,
        Bytes value,
        Place claim,
        SpareLeases.GrantContext context) {
      this.queue = queue;
      this.key = key;
      this.value = value;
      this.claim = claim;
      this.context = context;
    }

    RecipeHost store() {
      return queue.store();
    }

    @Override
    public T value() {
      return queue.codec().decode(key, value);
    }

    @Override
    public void acknowledge() {
      new TransactionLoop(store(), store().timeout())
          .run(
              "acknowledge",
              run -> {
                acknowledgeIn(run);
                return true;
              });
    }

    void acknowledgeIn(TransactionRun run) {
      run.require(claim.stillTaken());
      run.delete(Keys.one(key));
      run.delete(Keys.one(claim.key()));
      run.onCommit(this::giveBackLease);
    }

    private void giveBackLease() {
      if (!SpareLeases.isBrief(takenNanos)) {
        close();
      } else if (hasLease.getAndSet(false)) {
        RecipeSession.of(store()).spares().giveBack(claim.lease(), queue.ttl(), context);
      }
    }

    @Override
    public void close() {
      if (hasLease.getAndSet(false)) {
        Background.despiteInterrupt(claim.lease()::close);
      }
    }
  }
}
