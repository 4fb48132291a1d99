package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.Committed;
import io.metastore.api.Compare;
import io.metastore.api.Delete;
import io.metastore.api.Keys;
import io.metastore.api.Lease;
import io.metastore.api.Put;
import io.metastore.api.Transaction;
import io.metastore.api.TypedKeys;
import io.metastore.api.WorkQueue;
import io.metastore.api.host.Arguments;
import java.util.Collection;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Transaction as its function sees it: with the keys of a view, and with texts and typed values.
 */
record ViewTransaction(RecipeHost view, TransactionRun run) implements Transaction {
  static <T> Committed<T> transact(RecipeHost view, Function<Transaction, T> function) {
    Arguments.present(function, "function");
    TransactionLoop loop = new TransactionLoop(view, view.timeout());
    T result = loop.run("transact", run -> function.apply(new ViewTransaction(view, run)));
    return new Committed<>(result, loop.committed().revision());
  }

  @Override
  public Optional<Bytes> get(Bytes key) {
    return run.get(whole(key));
  }

  @Override
  public Optional<String> get(String key) {
    return get(bytes(key)).map(Bytes::utf8);
  }

  @Override
  public <T> Optional<T> get(TypedKeys<T> keys, String id) {
    CodedKeys<T> coded = own(keys);
    return run.get(coded.wholeKey(id)).map(value -> coded.decode(id, value));
  }

  @Override
  public SortedMap<Bytes, Bytes> list(Keys keys) {
    return list(view, Arguments.present(keys, "keys"));
  }

  private SortedMap<Bytes, Bytes> list(RecipeHost of, Keys keys) {
    Bytes any = Bytes.of("/");
    int prefixSize = of.wholeKey(any).size() - any.size();
    SortedMap<Bytes, Bytes> values = new TreeMap<>();
    run.list(of.wholeKeys(keys))
        .forEach(
            (key, value) ->
                values.put(Bytes.copyOf(key.asByteBuffer().position(prefixSize)), value));
    return Collections.unmodifiableSortedMap(values);
  }

  @Override
  public SortedMap<String, String> list(String prefix) {
    SortedMap<String, String> texts = new TreeMap<>();
    list(Keys.prefix(Arguments.present(prefix, "prefix")))
        .forEach((key, value) -> texts.put(key.utf8(), value.utf8()));
    return Collections.unmodifiableSortedMap(texts);
  }

  @Override
  public <T> SortedMap<String, T> list(TypedKeys<T> keys) {
    CodedKeys<T> coded = own(keys);
    SortedMap<String, T> values = new TreeMap<>();
    list(coded.store(), coded.all())
        .forEach((key, value) -> values.put(coded.id(key), coded.decode(coded.id(key), value)));
    return Collections.unmodifiableSortedMap(values);
  }

  @Override
  public void prefetch(Collection<String> keys) {
    run.prefetch(keys.stream().map(key -> whole(bytes(key))).toList());
  }

  @Override
  public void prefetch(TypedKeys<?> keys, Collection<String> ids) {
    run.prefetch(ids.stream().map(own(keys)::wholeKey).toList());
  }

  @Override
  public void put(Put put) {
    run.put(whole(Arguments.present(put, "put").key()), put);
  }

  @Override
  public void put(String key, String value) {
    put(Put.of(bytes(key), Bytes.of(Arguments.present(value, "value"))));
  }

  @Override
  public <T> void put(TypedKeys<T> keys, String id, T value) {
    CodedKeys<T> coded = own(keys);
    run.put(coded.wholeKey(id), coded.putOf(id, value));
  }

  @Override
  public <T> void put(TypedKeys<T> keys, String id, T value, Lease lease) {
    CodedKeys<T> coded = own(keys);
    run.put(coded.wholeKey(id), coded.putOf(id, value).withLease(lease));
  }

  @Override
  public void delete(Bytes key) {
    run.delete(Keys.one(whole(key)));
  }

  @Override
  public void delete(String key) {
    delete(bytes(key));
  }

  @Override
  public void delete(TypedKeys<?> keys, String id) {
    run.delete(Keys.one(own(keys).wholeKey(id)));
  }

  @Override
  public void delete(Keys keys) {
    // The delete refuses an empty prefix.
    run.delete(view.wholeKeys(Delete.of(Arguments.present(keys, "keys")).keys()));
  }

  @Override
  public void deleteAll(TypedKeys<?> keys) {
    CodedKeys<?> coded = own(keys);
    // The delete refuses an empty prefix, unless a namespace bounds it.
    var _ = Delete.of(coded.store().wholeKeys(Keys.prefix(coded.prefix())));
    run.delete(coded.store().wholeKeys(coded.all()));
  }

  @Override
  public <T> void offer(WorkQueue<T> queue, T value) {
    if (!(Arguments.present(queue, "queue") instanceof LeasedWorkQueue<T> own
        && isOwn(own.store()))) {
      throw ofAnotherStore("the queue from queue()");
    }
    Put put = own.putOf(value);
    run.put(put.key(), put);
  }

  @Override
  public void acknowledge(WorkQueue.Item<?> item) {
    if (!(Arguments.present(item, "item") instanceof LeasedWorkQueue.Taken<?> own
        && isOwn(own.store()))) {
      throw ofAnotherStore("the item from a queue");
    }
    own.acknowledgeIn(run);
  }

  @Override
  public void require(Compare condition) {
    Keys keys = Arguments.present(condition, "condition").keys();
    Keys whole = condition.absolute() ? keys : view.wholeKeys(keys);
    run.require(new Compare(whole, condition.relation(), condition.operand()));
  }

  private <T> CodedKeys<T> own(TypedKeys<T> keys) {
    if (Arguments.present(keys, "keys") instanceof CodedKeys<T> coded && isOwn(coded.store())) {
      return coded;
    }
    throw ofAnotherStore("the keys from typed()");
  }

  /** Returns false for another store, whose keys would be read and written in this one. */
  private boolean isOwn(RecipeHost store) {
    return store.recipeSlot().equals(view.recipeSlot());
  }

  private static IllegalArgumentException ofAnotherStore(String what) {
    return new IllegalArgumentException(
        "a transaction cannot span stores: get "
            + what
            + " of the store that runs it, or of one of its namespaces");
  }

  private Bytes whole(Bytes key) {
    return view.wholeKey(Arguments.present(key, "key"));
  }

  private static Bytes bytes(String key) {
    return Bytes.of(Arguments.present(key, "key"));
  }
}
