package io.metastore.api.recipe;

import io.metastore.api.AsyncMetastore;
import io.metastore.api.Barrier;
import io.metastore.api.Bytes;
import io.metastore.api.Codec;
import io.metastore.api.Committed;
import io.metastore.api.Election;
import io.metastore.api.FairReadWriteLock;
import io.metastore.api.FairSemaphore;
import io.metastore.api.InstanceRegistry;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.ListeningWatch;
import io.metastore.api.Lock;
import io.metastore.api.PrefixCache;
import io.metastore.api.Put;
import io.metastore.api.PutResult;
import io.metastore.api.SharedCounter;
import io.metastore.api.Transaction;
import io.metastore.api.TypedKeys;
import io.metastore.api.WatchListener;
import io.metastore.api.WatchOptions;
import io.metastore.api.WorkQueue;
import io.metastore.api.host.Arguments;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * Store with the recipes, which are built on its other calls. Each of MetaStore's stores implements
 * this interface. Thread-safe.
 */
public interface RecipeStore extends RecipeHost {
  @Override
  default ListeningWatch watch(WatchOptions options, WatchListener listener) {
    return WatchDelivery.start(this::watch, options, listener);
  }

  @Override
  default ListeningWatch watchWhenAvailable(WatchOptions options, WatchListener listener) {
    return WatchDelivery.start(this::watchWhenAvailable, options, listener);
  }

  @Override
  default AsyncMetastore async() {
    return new ThreadPerCall(this);
  }

  @Override
  default Lock lock(String name) {
    return new QueuedLock(this, name);
  }

  @Override
  default FairReadWriteLock readWriteLock(String name) {
    return QueuedReadWriteLock.of(this, name);
  }

  @Override
  default Barrier barrier(String name, int parties) {
    return QueuedBarrier.of(this, name, parties);
  }

  @Override
  default Election election(String name) {
    return new QueuedElection(this, name);
  }

  @Override
  default FairSemaphore semaphore(String name, int permits) {
    return QueuedSemaphore.of(this, name, permits);
  }

  @Override
  default SharedCounter counter(String key) {
    return new StoredCounter(this, key);
  }

  @Override
  default InstanceRegistry registry(String name) {
    return new LeasedRegistry(this, name);
  }

  @Override
  default PrefixCache cache(Keys keys, Duration staleness) {
    return new WatchingCache(this, keys, staleness);
  }

  @Override
  default KeyValue update(Bytes key, Function<Optional<Bytes>, Bytes> change) {
    return KeyUpdate.run(this, key, change);
  }

  @Override
  default PutResult put(Put put, Duration ttl) {
    return ExpiringPut.run(this, put, ttl);
  }

  @Override
  default KeyValue update(String key, Function<Optional<String>, String> change) {
    Arguments.present(change, "change");
    Bytes bytes = Bytes.of(Arguments.present(key, "key"));
    return update(bytes, old -> Bytes.of(KeyUpdate.result(change.apply(old.map(Bytes::utf8)))));
  }

  @Override
  default <T> Committed<T> transactWithRevision(Function<Transaction, T> function) {
    return ViewTransaction.transact(this, function);
  }

  @Override
  default <T> TypedKeys<T> typed(String prefix, Codec<T> codec) {
    return new CodedKeys<>(this, prefix, codec);
  }

  @Override
  default <T> WorkQueue<T> queue(String name, Codec<T> codec) {
    return LeasedWorkQueue.of(this, name, codec);
  }
}
