package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.Compare;
import io.metastore.api.Delete;
import io.metastore.api.FairReadWriteLock;
import io.metastore.api.FairSemaphore;
import io.metastore.api.Keys;
import io.metastore.api.Lock;
import io.metastore.api.Metastore;
import io.metastore.api.PrefixCache;
import io.metastore.api.Put;
import io.metastore.api.Txn;
import io.metastore.api.TxnResult;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.Event;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.Link;
import io.metastore.testkit.network.LinkFault;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Clients of the typed API that use a lock, a read-write lock, a semaphore, a barrier, a counter
 * and caches during one fault. Two further clients have troubles of their own. One misses changes
 * that are compacted, and comes back when the fault begins. The other is cut off for good while it
 * has the lock, a side of the read-write lock and a permit. A client of the previous release
 * competes for the lock and the counter. Not thread-safe.
 */
final class RecipeLoad implements AutoCloseable {
  private static final int CLIENTS = 3;
  private static final int BRIEF_HOLDERS = 4;
  private static final int PERMITS = 2;
  private static final int PARTIES = 2;
  private static final int KEYS = 5;
  private static final long HELD_MILLIS = 100;
  private static final long ARRIVAL_MILLIS = 1000;
  private static final Duration TTL = Duration.ofSeconds(2);
  private static final Duration TIMEOUT = Duration.ofMillis(1500);

  private final ProcessCluster cluster;
  private final String prefix;
  private final String cached;
  private final Random random;
  private final HoldHistory locks;
  private final HoldHistory permits;
  private final HoldHistory sides;
  private final BarrierHistory rounds;
  private final CandidateLoad candidates;
  private final List<Metastore> stores = new ArrayList<>();
  private final List<Link> links = new ArrayList<>();
  private final List<PrefixCache> caches = new ArrayList<>();
  private final List<CacheHistory> views = new ArrayList<>();
  private final List<Event> compacted = new ArrayList<>();
  private final PacedThreads threads;
  private final CountHistory counts;
  // Empty until the load is prepared.
  private final List<ReleasedClient> released = new ArrayList<>();
  private final CountDownLatch losses = new CountDownLatch(3);
  private final CountDownLatch stop = new CountDownLatch(1);
  // True once a client of this build has got a number.
  private volatile boolean hasCounted;

  /** Creates a load whose keys begin with a prefix. */
  RecipeLoad(ProcessCluster cluster, String prefix, long seed) {
    this.cluster = cluster;
    this.prefix = prefix;
    this.random = new Random(seed);
    threads = new PacedThreads(cluster, stop);
    cached = prefix + "cache-keys/";
    locks = new HoldHistory(prefix + "mutex", 1);
    permits = new HoldHistory(prefix + "permits", PERMITS);
    sides = new HoldHistory(prefix + "sides", 1);
    counts = new CountHistory(prefix + "counter");
    rounds = new BarrierHistory(prefix + "barrier", PARTIES);
    candidates = new CandidateLoad(prefix + "election", TTL);
  }

  /** Opens the caches, and compacts changes that one of them has missed. */
  void prepare() throws Exception {
    List<Link> direct = cluster.running().stream().map(cluster::clientLink).toList();
    List<Link> own = ownLinks();
    for (int i = 0; i < CLIENTS; i++) {
      connect(direct);
    }
    connect(own);
    released.add(ReleasedClient.connect(urls(direct), TIMEOUT));
    Metastore writer = stores.getFirst();
    // AppliedWrites writes this key. A late copy of a write would be missing from its events.
    Compare early = Compare.missing(prefix + "cache-end");
    long from = Await.answer("a revision", () -> writer.txn(Txn.when(early))).revision() + 1;
    Await.answer("a write", () -> write(writer, early));
    stores.forEach(this::openCache);
    own.forEach(link -> link.setFault(new LinkFault.Cut()));
    for (int i = 0; i < KEYS; i++) {
      Await.answer("a write", () -> write(writer, early));
    }
    compacted.addAll(AppliedWrites.read(cluster, cluster.leader(), prefix + "cache-", from));
    cluster.await("a compaction", () -> compacts(writer));
    own.forEach(link -> link.setFault(new LinkFault.None()));
  }

  private boolean compacts(Metastore store) {
    try {
      store.compact(compacted.getLast().getKv().getModRevision());
      return true;
    } catch (MetastoreException e) {
      return e.code() == ErrorCode.COMPACTED;
    }
  }

  private List<Link> ownLinks() throws IOException {
    List<Link> own = new ArrayList<>();
    for (String member : cluster.names()) {
      InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
      own.add(Link.open(any, cluster.clientLink(member).address()));
    }
    links.addAll(own);
    return own;
  }

  private static String[] urls(List<Link> through) {
    return through.stream()
        .map(link -> "http://127.0.0.1:" + link.address().getPort())
        .toArray(String[]::new);
  }

  private Metastore connect(List<Link> through) {
    stores.add(client(through));
    return stores.getLast();
  }

  private static Metastore client(List<Link> through) {
    return Metastore.remote(urls(through)).withRequestTimeout(TIMEOUT).connect();
  }

  private void openCache(Metastore store) {
    PrefixCache cache = Await.answer("a cache", () -> store.cache(Keys.prefix(cached), TTL));
    caches.add(cache);
    views.add(new CacheHistory(cached));
    cache.addListener(views.getLast());
  }

  /** Starts the clients. */
  void start() throws IOException {
    holdAndVanish();
    for (Metastore store : stores.subList(0, CLIENTS)) {
      threads.repeat(() -> lockOnce(store));
      threads.repeat(() -> permitOnce(store));
      candidates.join(ownLinks(), RecipeLoad::client);
      // In a namespace, whose keys the checks find under their whole names.
      Metastore view = store.namespace(prefix);
      threads.repeat(() -> sideOnce(view));
      threads.repeat(() -> arriveOnce(view));
      threads.repeat(
          () -> {
            write(store);
            count(store);
          });
    }
    // Further threads of one client, which share its leases, watches and writes.
    Metastore shared = stores.getFirst();
    for (int i = 0; i < 2; i++) {
      threads.repeat(() -> count(shared));
    }
    for (int i = 0; i < BRIEF_HOLDERS; i++) {
      threads.repeat(() -> lockTwiceBriefly(shared));
    }
    for (ReleasedClient client : released) {
      threads.repeat(() -> lockAsReleased(client));
      threads.repeat(() -> counts.record(client::increment));
    }
    for (PrefixCache cache : caches) {
      CacheHistory snapshots = new CacheHistory(cached);
      views.add(snapshots);
      threads.repeat(() -> snapshots.add(cache.snapshot()));
    }
  }

  private void holdAndVanish() throws IOException {
    List<Link> own = ownLinks();
    Metastore store = connect(own);
    Lock.Held lock = Await.answer("the lock", () -> lock(store).acquire());
    FairSemaphore.Permit permit = Await.answer("a permit", () -> semaphore(store).acquire());
    boolean reads = random.nextBoolean();
    Lock.Held side = Await.answer("a side", () -> side(store.namespace(prefix), reads).acquire());
    side.onLost(losses::countDown);
    lock.onLost(losses::countDown);
    permit.onLost(losses::countDown);
    own.forEach(link -> link.setFault(new LinkFault.Silence()));
    threads.run(() -> locks.add(observe(lock.fencingToken(), lock::isHeld, Long.MAX_VALUE, 0)));
    threads.run(
        () -> permits.add(observe(permit.fencingToken(), permit::isHeld, Long.MAX_VALUE, 0)));
    threads.run(() -> observeSide(side, reads, Long.MAX_VALUE, 0));
  }

  private static Lock side(Metastore view, boolean reads) {
    FairReadWriteLock lock = view.readWriteLock("sides").withTtl(TTL);
    return reads ? lock.readLock() : lock.writeLock();
  }

  private void sideOnce(Metastore view) throws InterruptedException {
    boolean reads = random.nextBoolean();
    try (Lock.Held held = side(view, reads).acquire()) {
      TxnResult fenced = view.txn(Txn.when(held.stillHeld()).then(Put.of("fenced", "")));
      observeSide(held, reads, 3 * HELD_MILLIS, fenced.succeeded() ? fenced.revision() : 0);
    }
  }

  private void observeSide(Lock.Held held, boolean reads, long millis, long written)
      throws InterruptedException {
    HoldHistory.Hold hold = observe(held.fencingToken(), held::isHeld, millis, written);
    sides.add(reads ? hold.asReader() : hold);
  }

  /** Arrives after a random pause, so that some parties give up while others arrive. */
  private void arriveOnce(Metastore view) throws InterruptedException {
    if (stop.await(random.nextLong(ARRIVAL_MILLIS), TimeUnit.MILLISECONDS)) {
      return;
    }
    Duration patience = Duration.ofMillis(random.nextLong(ARRIVAL_MILLIS));
    long from = System.nanoTime();
    try {
      view.barrier("barrier", PARTIES)
          .withTtl(TTL)
          .tryAwait(patience)
          .ifPresent(round -> rounds.add(new BarrierHistory.Pass(round, from, System.nanoTime())));
    } catch (MetastoreException e) {
      rounds.addFailure();
    }
  }

  private Lock lock(Metastore store) {
    return store.lock(prefix + "mutex").withTtl(TTL);
  }

  private FairSemaphore semaphore(Metastore store) {
    return store.semaphore(prefix + "permits", PERMITS).withTtl(TTL);
  }

  private void lockOnce(Metastore store) throws InterruptedException {
    try (Lock.Held held = lock(store).acquire()) {
      long written = fencedWrite(store, held.stillHeld());
      locks.add(observe(held.fencingToken(), held::isHeld, HELD_MILLIS, written));
    }
  }

  /** The second call can join the queue in the write of another thread's release. */
  private void lockTwiceBriefly(Metastore store) throws InterruptedException {
    for (int i = 0; i < 2; i++) {
      try (Lock.Held held = lock(store).acquire()) {
        locks.add(observe(held.fencingToken(), held::isHeld, 1, 0));
      }
    }
  }

  private void lockAsReleased(ReleasedClient client) throws InterruptedException {
    try (ReleasedClient.Held held = client.acquire(prefix + "mutex", TTL)) {
      locks.add(observe(held.fencingToken(), held::isHeld, HELD_MILLIS, 0));
    }
  }

  private void permitOnce(Metastore store) throws InterruptedException {
    try (FairSemaphore.Permit held = semaphore(store).acquire()) {
      long written = fencedWrite(store, held.stillHeld());
      permits.add(observe(held.fencingToken(), held::isHeld, 2 * HELD_MILLIS, written));
    }
  }

  private long fencedWrite(Metastore store, Compare stillHeld) {
    TxnResult result = store.txn(Txn.when(stillHeld).then(Put.of(prefix + "fenced", "")));
    return result.succeeded() ? result.revision() : 0;
  }

  /** Records how long a holder is told that it holds. A pause can only shorten the result. */
  private HoldHistory.Hold observe(long token, BooleanSupplier isHeld, long millis, long written)
      throws InterruptedException {
    long from = System.nanoTime();
    long until = from;
    for (long now = from; isHeld.getAsBoolean(); now = System.nanoTime()) {
      until = now;
      if (TimeUnit.NANOSECONDS.toMillis(now - from) >= millis
          || stop.await(PacedThreads.PACE_MILLIS / 4, TimeUnit.MILLISECONDS)) {
        break;
      }
    }
    return new HoldHistory.Hold(token, from, until, written);
  }

  /** Writes two keys and deletes a third, in one transaction. */
  private TxnResult write(Metastore store, Compare... conditions) {
    int first = random.nextInt(KEYS);
    String value = Long.toHexString(random.nextLong());
    return store.txn(
        Txn.when(conditions)
            .then(
                Put.of(cached + first, value),
                Put.of(cached + (first + 1) % KEYS, value),
                Delete.of(cached + (first + 2) % KEYS)));
  }

  private void count(Metastore store) {
    counts.record(key -> store.counter(key).increment());
    hasCounted = true;
  }

  /** Waits until all recipes work again after the fault, and stops the clients. */
  void end() throws Exception {
    int reads = sides.reads();
    int writes = sides.size() - reads;
    int wholeRounds = rounds.wholeRounds();
    cluster.await("the client that is cut off is told", () -> losses.getCount() == 0);
    for (ReleasedClient client : released) {
      cluster.await("the released client gets the lock and a number", client::wasServed);
    }
    cluster.await(
        "others get the lock, a permit and a number",
        () -> locks.fenced() > 0 && permits.size() > 1 && hasCounted);
    // The client that is cut off has one of the holds.
    cluster.await(
        "readers and writers get their lock",
        () ->
            sides.reads() > Math.max(1, reads)
                && sides.size() - sides.reads() > Math.max(1, writes));
    cluster.await("a round passes the barrier", () -> rounds.wholeRounds() > wholeRounds);
    candidates.end(cluster);
    stop.countDown();
    threads.join();
    long revision = Await.answer("a write", () -> write(stores.getFirst())).revision();
    for (PrefixCache cache : caches) {
      cluster.await("a cache catches up", () -> cache.awaitRevision(revision, TIMEOUT));
    }
    close();
  }

  /**
   * Checks the histories, and returns their figures.
   *
   * @param events all events of the load's keys since {@link #prepare}, in order
   */
  String check(List<Event> events) {
    assertEquals(List.of(), threads.failures());
    locks.check(events);
    permits.check(events);
    sides.check(events);
    rounds.check(events);
    candidates.check(events);
    List<Event> all = new ArrayList<>(compacted);
    all.addAll(events);
    views.forEach(view -> view.check(all));
    return ("%d locks, %d joins with a release, %d read locks, %d write locks, %d rounds,"
            + " %d permits, %s, of which by the released client %s, %d states of caches, %d relists")
        .formatted(
            locks.size(),
            locks.sharedWrites(events),
            sides.reads(),
            sides.size() - sides.reads(),
            rounds.wholeRounds(),
            permits.size(),
            counts.check(events),
            released,
            views.stream().mapToInt(CacheHistory::size).sum(),
            views.stream().mapToInt(CacheHistory::relists).sum());
  }

  @Override
  public void close() {
    stop.countDown();
    candidates.close();
    caches.forEach(PrefixCache::close);
    stores.forEach(Metastore::close);
    released.forEach(ReleasedClient::close);
    links.forEach(Link::close);
  }
}
