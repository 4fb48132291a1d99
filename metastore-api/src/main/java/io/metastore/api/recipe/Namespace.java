package io.metastore.api.recipe;

import io.metastore.api.Administration;
import io.metastore.api.AsyncMetastore;
import io.metastore.api.Bytes;
import io.metastore.api.Delete;
import io.metastore.api.DeleteResult;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Lease;
import io.metastore.api.LeaseStatus;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.PutResult;
import io.metastore.api.Range;
import io.metastore.api.RangeResult;
import io.metastore.api.RevisionOrigin;
import io.metastore.api.Status;
import io.metastore.api.Txn;
import io.metastore.api.TxnResult;
import io.metastore.api.Watch;
import io.metastore.api.WatchEvent;
import io.metastore.api.WatchOptions;
import io.metastore.api.WatchOutcome;
import io.metastore.api.host.Arguments;
import io.metastore.api.host.RecipeSlot;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * View of the keys below a prefix, as described for {@link Metastore#namespace}. The recipes need
 * no code here: they call the view like any other store. Thread-safe.
 */
public final class Namespace implements RecipeStore {
  private final RecipeHost store;
  private final KeyPrefix prefix;
  private final AsyncMetastore async = RecipeStore.super.async();

  private Namespace(RecipeHost store, KeyPrefix prefix) {
    this.store = store;
    this.prefix = prefix;
  }

  /** Returns the view of a store below a prefix, which must not be empty. */
  public static Metastore of(RecipeHost store, String prefix) {
    return new Namespace(store, new KeyPrefix(Bytes.of(Arguments.notEmpty(prefix, "prefix"))));
  }

  @Override
  public Metastore namespace(String inner) {
    return of(this, inner);
  }

  @Override
  public RecipeSlot recipeSlot() {
    return store.recipeSlot();
  }

  @Override
  public Duration timeout() {
    return store.timeout();
  }

  @Override
  public Metastore wholeStore() {
    return store.wholeStore();
  }

  @Override
  public Bytes wholeKey(Bytes key) {
    return store.wholeKey(prefix.add(key));
  }

  @Override
  public Keys wholeKeys(Keys keys) {
    return store.wholeKeys(prefix.add(keys));
  }

  @Override
  public RangeResult range(Range range) {
    return prefix.strip(store.range(prefix.add(range)));
  }

  @Override
  public Stream<KeyValue> stream(Range range) {
    return store.stream(prefix.add(range)).map(prefix::strip);
  }

  @Override
  public PutResult put(Put put) {
    return prefix.strip(store.put(prefix.add(put)));
  }

  @Override
  public PutResult put(Put put, Duration ttl) {
    // Not on this view: the put revokes a lease without keys, and the view hides some keys.
    Arguments.notEmpty(Arguments.present(put, "put").key().utf8(), "key");
    return prefix.strip(store.put(prefix.add(put), ttl));
  }

  @Override
  public DeleteResult delete(Delete delete) {
    return prefix.strip(store.delete(prefix.add(delete)));
  }

  @Override
  public TxnResult txn(Txn txn) {
    return prefix.strip(store.txn(prefix.add(txn)));
  }

  @Override
  public Watch watch(WatchOptions options) {
    return new StrippedWatch(store.watch(prefix.add(options)), prefix);
  }

  @Override
  public Watch watchWhenAvailable(WatchOptions options) {
    return new StrippedWatch(store.watchWhenAvailable(prefix.add(options)), prefix);
  }

  @Override
  public Map<Long, RevisionOrigin> origins(Keys keys, List<Long> revisions) {
    return store.origins(prefix.add(keys), revisions);
  }

  @Override
  public Optional<LeaseStatus> leaseStatus(long id) {
    return store.leaseStatus(id).map(prefix::strip);
  }

  @Override
  public RecipeHost withTimeout(Duration timeout) {
    return new Namespace(store.withTimeout(timeout), prefix);
  }

  @Override
  public AsyncMetastore async() {
    return async;
  }

  @Override
  public Lease lease(Duration ttl) {
    return store.lease(ttl);
  }

  @Override
  public long grantLease(long id, Duration ttl) {
    return store.grantLease(id, ttl);
  }

  @Override
  public List<Long> leases() {
    return store.leases();
  }

  @Override
  public boolean revokeLease(long id) {
    return store.revokeLease(id);
  }

  @Override
  public Optional<Duration> renewLease(long id) {
    return store.renewLease(id);
  }

  @Override
  public long revisionAt(Instant time) {
    return store.revisionAt(time);
  }

  @Override
  public void compact(long revision) {
    store.compact(revision);
  }

  @Override
  public Status status() {
    return store.status();
  }

  @Override
  public Administration admin() {
    return store.admin();
  }

  @Override
  public boolean isLocalCopy() {
    return store.isLocalCopy();
  }

  @Override
  public List<URI> endpoints() {
    return store.endpoints();
  }

  @Override
  public Optional<Throwable> failure() {
    return store.failure();
  }

  @Override
  public void awaitEnd() throws InterruptedException {
    store.awaitEnd();
  }

  @Override
  public void close() {
    // A view owns nothing, and other parts of the program still use its store.
  }

  /** Watch whose events have the keys of the view. */
  private record StrippedWatch(Watch watch, KeyPrefix prefix) implements Watch {
    @Override
    public boolean hasNext() {
      return watch.hasNext();
    }

    @Override
    public WatchEvent next() {
      return prefix.strip(watch.next());
    }

    @Override
    public Optional<WatchEvent> poll(Duration timeout) {
      return watch.poll(timeout).map(prefix::strip);
    }

    @Override
    public long revision() {
      return watch.revision();
    }

    @Override
    public void requestProgress() {
      watch.requestProgress();
    }

    @Override
    public void onActivity(Runnable action) {
      watch.onActivity(action);
    }

    @Override
    public long reconnections() {
      return watch.reconnections();
    }

    @Override
    public Optional<WatchOutcome> outcome() {
      return watch.outcome();
    }

    @Override
    public void close() {
      watch.close();
    }
  }
}
