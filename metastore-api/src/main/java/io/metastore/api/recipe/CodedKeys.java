package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.Codec;
import io.metastore.api.Compare;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Lease;
import io.metastore.api.ListeningWatch;
import io.metastore.api.PrefixCache;
import io.metastore.api.Put;
import io.metastore.api.PutResult;
import io.metastore.api.Range;
import io.metastore.api.RangeResult;
import io.metastore.api.Txn;
import io.metastore.api.TypedCache;
import io.metastore.api.TypedKeys;
import io.metastore.api.TypedListener;
import io.metastore.api.WatchEvent;
import io.metastore.api.WatchListener;
import io.metastore.api.WatchOptions;
import io.metastore.api.WatchOutcome;
import io.metastore.api.error.RefusedException;
import io.metastore.api.host.Arguments;
import io.metastore.api.host.Callbacks;
import io.metastore.api.host.LastingLog;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/** Typed keys over the calls of a store. Thread-safe. */
record CodedKeys<T>(RecipeHost store, String prefix, Codec<T> codec) implements TypedKeys<T> {
  CodedKeys {
    Arguments.present(prefix, "prefix");
    Arguments.present(codec, "codec");
  }

  /** Selects the keys of all ids. The prefix itself is not among them. */
  Keys all() {
    return after("");
  }

  private Keys after(String id) {
    Bytes first = Bytes.of(prefix + id + '\0');
    return Keys.prefix(prefix) instanceof Keys.Between keys
        ? new Keys.Between(first, keys.to())
        : new Keys.From(first);
  }

  private Bytes key(String id) {
    return Bytes.of(prefix + Arguments.notEmpty(id, "id"));
  }

  Bytes wholeKey(String id) {
    return store.wholeKey(key(id));
  }

  String id(Bytes key) {
    return key.utf8().substring(prefix.length());
  }

  T decode(String id, Bytes value) {
    return codec.decode(wholeKey(id), value);
  }

  private T decode(KeyValue entry) {
    return codec.decode(store.wholeKey(entry.key()), entry.value());
  }

  Put putOf(String id, T value) {
    return Put.of(key(id), codec.encode(wholeKey(id), value));
  }

  private <R> R observed(String operation, Supplier<R> call) {
    return store.recipeSlot().observer().observe(operation, call);
  }

  private Entry<T> entryOf(KeyValue stored) {
    return new Entry<>(id(stored.key()), decode(stored), stored.modRevision());
  }

  @Override
  public Optional<T> get(String id) {
    return entry(id).map(Entry::value);
  }

  @Override
  public Optional<Entry<T>> entry(String id) {
    return observed("get", () -> store.get(key(id)).map(this::entryOf));
  }

  @Override
  public SortedMap<String, T> list() {
    return observed(
        "range",
        () -> {
          SortedMap<String, T> values = new TreeMap<>();
          store.stream(Range.of(all())).forEach(one -> values.put(id(one.key()), decode(one)));
          return Collections.unmodifiableSortedMap(values);
        });
  }

  @Override
  public Page<T> page(String after, int sizeMax, long revision) {
    if (sizeMax < 1 || revision < 0) {
      throw new IllegalArgumentException(
          "sizeMax must be positive, and revision not negative: " + sizeMax + ", " + revision);
    }
    Range range = Range.of(after(Arguments.present(after, "after"))).limit(sizeMax).at(revision);
    RangeResult read = observed("range", () -> store.range(range));
    List<Entry<T>> entries = read.entries().stream().map(this::entryOf).toList();
    return new Page<>(
        entries,
        revision == 0 ? read.revision() : revision,
        read.more() ? Optional.of(entries.getLast().id()) : Optional.empty());
  }

  @Override
  public PutResult put(String id, T value) {
    return observed("put", () -> store.put(putOf(id, value)));
  }

  @Override
  public PutResult put(String id, T value, Lease lease) {
    return observed("put", () -> store.put(putOf(id, value).withLease(lease)));
  }

  @Override
  public PutResult put(String id, T value, Duration ttl) {
    return observed("put", () -> store.put(putOf(id, value), ttl));
  }

  @Override
  public boolean putIfUnchanged(String id, T value, long revision) {
    Put put = putOf(id, value);
    Txn txn =
        Txn.when(Compare.modRevision(Keys.one(put.key())).equalTo(revision))
            .then(revision == 0 ? put : put.keepingLease());
    return observed("txn", () -> store.txn(txn)).succeeded();
  }

  @Override
  public boolean delete(String id) {
    return observed("delete", () -> store.delete(key(id)));
  }

  @Override
  public T update(String id, Function<Optional<T>, T> change) {
    Arguments.present(change, "change");
    // Not decoded from the result: a failure then would hide that the write has happened.
    AtomicReference<T> last = new AtomicReference<>();
    store.update(
        key(id),
        old -> {
          T value = KeyUpdate.result(change.apply(old.map(bytes -> decode(id, bytes))));
          last.set(value);
          return codec.encode(wholeKey(id), value);
        });
    return Objects.requireNonNull(last.get());
  }

  @Override
  public ListeningWatch watch(long firstRevision, TypedListener<T> listener) {
    Arguments.present(listener, "listener");
    return store.watch(
        WatchOptions.of(all()).from(firstRevision).withPrevious(),
        new WatchListener() {
          @Override
          public void changed(WatchEvent event) {
            tell(listener, event);
          }

          @Override
          public void ended(WatchOutcome outcome) {
            listener.ended(outcome);
          }
        });
  }

  private void tell(TypedListener<T> listener, WatchEvent event) {
    String id = id(event.key());
    Optional<T> value;
    try {
      value =
          event instanceof WatchEvent.Stored put
              ? Optional.of(decode(put.entry()))
              : Optional.empty();
    } catch (RefusedException e) {
      listener.undecodable(id, e);
      return;
    }
    listener.changed(new TypedListener.Change<>(id, value, event.revision(), previous(event)));
  }

  private Optional<T> previous(WatchEvent event) {
    try {
      return event.previous().map(this::decode);
    } catch (RefusedException e) {
      // The listener must still learn of the change that replaces such a value.
      return Optional.empty();
    }
  }

  @Override
  public TypedCache<T> cache() {
    return new DecodingCache(store.cache(all(), WatchingCache.STALENESS));
  }

  private final class DecodingCache implements TypedCache<T> {
    private final PrefixCache cache;

    DecodingCache(PrefixCache cache) {
      this.cache = cache;
    }

    @Override
    public Optional<T> get(String id) {
      return cache.get(key(id)).map(entry -> decode(entry));
    }

    @Override
    public Snapshot<T> snapshot() {
      PrefixCache.Snapshot now = cache.snapshot();
      SortedMap<String, T> values = new TreeMap<>();
      SortedMap<String, RefusedException> undecodable = new TreeMap<>();
      for (KeyValue entry : now.entries().values()) {
        try {
          values.put(id(entry.key()), decode(entry));
        } catch (RefusedException e) {
          undecodable.put(id(entry.key()), e);
        }
      }
      return new Snapshot<>(
          now.revision(),
          Collections.unmodifiableSortedMap(values),
          Collections.unmodifiableSortedMap(undecodable));
    }

    @Override
    public void addListener(TypedListener<T> listener) {
      Arguments.present(listener, "listener");
      cache.addListener(change -> change.events().forEach(event -> tellOrLog(listener, event)));
    }

    /** One failure must not cost the listener the other events of the same change. */
    private void tellOrLog(TypedListener<T> listener, WatchEvent event) {
      Callbacks.run(
          () -> tell(listener, event),
          failure ->
              LastingLog.of(TypedCache.class)
                  .log(
                      System.Logger.Level.WARNING,
                      "a listener failed; the cache continues",
                      failure));
    }

    @Override
    public boolean awaitRevision(long revision, Duration timeout) throws InterruptedException {
      return cache.awaitRevision(revision, timeout);
    }

    @Override
    public boolean isInTouch() {
      return cache.isInTouch();
    }

    @Override
    public void close() {
      cache.close();
    }
  }
}
