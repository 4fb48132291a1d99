package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.InstanceRegistry;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Lock;
import io.metastore.api.Metastore;
import io.metastore.api.PrefixCache;
import io.metastore.api.Watch;
import io.metastore.api.WatchOptions;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.core.message.Event;
import io.metastore.support.history.Action;
import io.metastore.support.history.HistoryRecorder;
import io.metastore.support.history.LinearizabilityChecker;
import io.metastore.support.history.Outcome;
import io.metastore.support.history.Verdict;
import io.metastore.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Program on our client with all endpoints, whose client prefers a given member. It has a lock, a
 * registration, a cache and a watch, and reads and writes a key all the time. Not thread-safe.
 */
final class FailoverProgram implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final ProcessCluster cluster;
  private final String member;
  private final long memberId;
  private final String prefix;
  private final String key;
  private final Duration ttl;
  private final Metastore store;
  private final Lock.Held lock;
  private final InstanceRegistry.Registration registration;
  private final KeyValue registered;
  private final PrefixCache cache;
  private final CacheHistory cached;
  private final Watch watch;
  private final List<Long> watched = new ArrayList<>();
  private final HistoryRecorder history = new HistoryRecorder();
  private final CallLoop gets;
  private final CallLoop puts;
  private final CallLoop contact;

  FailoverProgram(ProcessCluster cluster, String member, String prefix, Duration ttl) {
    this.cluster = cluster;
    this.member = member;
    this.prefix = prefix;
    this.ttl = ttl;
    key = prefix + "key";
    memberId =
        Await.answer("an id", () -> cluster.client(member).leadership().orElseThrow()).self();
    Metastore own = Await.answer("a client at " + member, () -> connectAt(cluster, memberId));
    store = own;
    lock = Await.answer("the lock", () -> own.lock("/lock/" + prefix).withTtl(ttl).acquire());
    InstanceRegistry registry = own.registry("/registry").withTtl(ttl);
    registration = Await.answer("a registration", () -> registry.register(prefix, ""));
    registered = Await.answer("its key", () -> own.get(registration.key())).orElseThrow();
    cache = Await.answer("a cache", () -> own.cache(Keys.one(key), ttl));
    cached = new CacheHistory(key);
    cache.addListener(cached);
    watch = own.watch(WatchOptions.of(Keys.one(key)).from(lock.revision()));
    AtomicInteger values = new AtomicInteger();
    gets = new CallLoop(() -> call("reader", new Action.Get()));
    puts = new CallLoop(() -> call("writer", new Action.Put("v" + values.incrementAndGet())));
    contact = new CallLoop(cache::isInTouch);
  }

  /** Connects, and throws unless the client has drawn the member. */
  private static Metastore connectAt(ProcessCluster cluster, long memberId) {
    String[] urls = cluster.names().stream().map(cluster::clientUrl).toArray(String[]::new);
    Metastore store = Metastore.remote(urls).withRequestTimeout(TIMEOUT).connect();
    long start = System.nanoTime();
    // A client that has waited longer may have left the member that it prefers.
    if (memberOf(store) == memberId
        && System.nanoTime() - start < Duration.ofMillis(400).toNanos()) {
      return store;
    }
    store.close();
    throw new IllegalStateException("the client prefers another member");
  }

  private static long memberOf(Metastore store) {
    return Await.answer("a status", store::status).member().id();
  }

  private boolean call(String client, Action action) {
    HistoryRecorder.Running running = history.begin(client, key, action);
    return running.end(outcome(action)).outcome().isAcknowledged();
  }

  private Outcome outcome(Action action) {
    try {
      if (action instanceof Action.Put put) {
        store.put(key, put.value());
        return new Outcome.Written();
      }
      return new Outcome.Read(store.get(key).map(KeyValue::valueText));
    } catch (UnavailableException e) {
      return new Outcome.Failed(e.toString());
    } catch (UnknownOutcomeException e) {
      return new Outcome.Unknown(e.toString());
    }
  }

  CallLoop gets() {
    return gets;
  }

  CallLoop puts() {
    return puts;
  }

  /** Checks that the program keeps its lock for a TTL, and that everything is served then. */
  void outlastTtl() throws Exception {
    if (lock.awaitLost(ttl)) {
      throw new AssertionError("the lock is lost; gets " + gets + "\n" + cluster.logs());
    }
    awaitService();
  }

  /** Waits until calls and a renewal have succeeded, and the cache and the watch have followed. */
  void awaitService() throws Exception {
    assertTrue(Await.answer("a renewal", () -> store.renewLease(registered.lease())).isPresent());
    long now = System.nanoTime();
    cluster.await("calls succeed", () -> gets.succeededAfter(now) && puts.succeededAfter(now));
    awaitChanges(Await.answer("a get", () -> store.get(key)).orElseThrow().modRevision());
  }

  private void awaitChanges(long revision) throws Exception {
    cluster.await("the cache follows", () -> cache.revision() >= revision);
    while (watch.revision() < revision) {
      watched.add(
          watch.poll(Duration.ofSeconds(ProcessCluster.DEADLINE_SECONDS)).orElseThrow().revision());
    }
  }

  /** Waits until the client is back at its member, stops the calls, and checks their history. */
  void check() throws Exception {
    cluster.await("the client returns to " + member, () -> memberOf(store) == memberId);
    List.of(gets, puts, contact).forEach(CallLoop::close);
    assertTrue(lock.isHeld(), "the lock is lost");
    assertEquals(
        registered, Await.answer("a get", () -> store.get(registration.key())).orElseThrow());
    assertEquals(0, contact.failures(), "times that the cache was out of touch");
    assertEquals(new Verdict.Linearizable(), LinearizabilityChecker.check(history.operations()));
    List<Event> events = AppliedWrites.read(cluster, member, prefix, lock.revision());
    AppliedWrites.check(history.operations(), events);
    List<Long> revisions = events.stream().map(event -> event.getKv().getModRevision()).toList();
    awaitChanges(revisions.getLast());
    assertEquals(revisions, watched);
    cached.check(events);
    registration.close();
    lock.close();
  }

  @Override
  public void close() {
    try {
      List.of(gets, puts, contact).forEach(CallLoop::close);
    } finally {
      store.close();
    }
  }
}
