package sweep;

import static sweep.Subject.LARGE;
import static sweep.Subject.SMALL;

import io.metastore.api.Compare;
import io.metastore.api.Delete;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Operation;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.api.Txn;
import io.metastore.api.Watch;
import io.metastore.api.WatchOptions;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

/** The rows of the Java API: those of a remote store, and those of an embedded one. */
final class JavaRows extends Rows {
  private static final Range MANY = Range.of(Keys.prefix("/many/"));
  private final AtomicLong jobs = new AtomicLong(2_000_000_000);

  JavaRows(Row.Via via) {
    super(via);
    keys();
    recipes();
    add("watch a put", JavaRows::watchPuts);
    add("watch 700 past versions", s -> watchPast(s.store, s.versions()));
    add("grant and revoke a lease", call(m -> m.lease(Duration.ofMinutes(1)).close()));
    add("renew a lease", s -> with(s.lease(), id -> () -> s.store.renewLease(id)));
    once(
        "revoke a lease with 1900 keys",
        s -> with(s.leaseWithKeys(), id -> () -> s.store.revokeLease(id)));
    add("members", call(m -> m.admin().members()));
    add("status", call(Metastore::status));
    add("users", call(m -> m.admin().access().users()));
    add("revision at a time", after(Subject::notEtcd, call(m -> m.revisionAt(Instant.now()))));
    once(
        "compact many deletes",
        s -> with(s.manyDeletes(), revision -> () -> s.store.compact(revision)));
    once("snapshot", after(Subject::forget, JavaRows::snapshot));
    if (via == Row.Via.REMOTE) {
      add("log in", after(Subject::authenticating, JavaRows::logIn));
    }
  }

  private void keys() {
    add("put 37 B", call(m -> m.put("/small", SMALL)));
    add("put 310 kB", call(m -> m.put("/large", LARGE)));
    add("get 37 B", call(m -> m.get("/small")));
    add("get 310 kB", call(m -> m.get("/large")));
    add(
        "get the first of 700 versions",
        s -> with(s.versions(), first -> () -> s.store.range(Range.of("/deep").at(first))));
    add("list 17 keys", call(m -> m.range(Range.of(Keys.prefix("/few/")))));
    add("list 13000 keys", call(m -> m.range(MANY)));
    add("stream 13000 keys", call(m -> m.stream(MANY).forEach(entry -> {})));
    once(
        "delete 2300 keys",
        after(
            s -> s.fill("/old/", 2300, SMALL),
            call(m -> m.delete(Delete.of(Keys.prefix("/old/"))))));
    Operation[] puts =
        IntStream.range(0, 110).mapToObj(i -> Put.of("/txn/" + i, SMALL)).toArray(Operation[]::new);
    add("transaction of 110 puts", call(m -> m.txn(Txn.when(Compare.missing("/none")).then(puts))));
    add(
        "transact",
        call(m -> m.transactWithoutResult(t -> t.put("/copy", t.get("/small").orElseThrow()))));
  }

  private void recipes() {
    add("lock and unlock", call(m -> m.lock("/lock").acquire().close()));
    add("lock and unlock, 5 clients", 5, call(m -> m.lock("/lock").acquire().close()));
    add("read lock", call(m -> m.readWriteLock("/shared").readLock().acquire().close()));
    add("semaphore of 3, 5 clients", 5, call(m -> m.semaphore("/permits", 3).acquire().close()));
    add("campaign and resign", call(m -> m.election("/election").campaign("a").close()));
    add("counter, 5 clients", 5, call(m -> m.counter("/counter").increment()));
    add("register and leave", call(m -> m.registry("/registry").register("a", SMALL).close()));
    add("open a cache of 13000 keys", call(m -> m.cache("/many/").close()));
    add("queue, 8 clients", 8, after(s -> s.deleted("/queue/", 7000), call(this::queue)));
  }

  /** A call of the API. */
  private interface Call {
    void run(Metastore store) throws Exception;
  }

  private static Row.Setup call(Call call) {
    return subject -> () -> call.run(subject.store);
  }

  private static Row.Step with(long prepared, LongFunction<Row.Step> step) {
    return step.apply(prepared);
  }

  private static Row.Step watchPuts(Subject s) {
    Watch watch = s.closing(s.store.watch(Keys.one("/watched")));
    return () -> {
      s.store.put("/watched", SMALL);
      watch.next();
    };
  }

  private static Row.Step watchPast(Metastore store, long first) {
    return () -> {
      try (Watch watch = store.watch(WatchOptions.of(Keys.one("/deep")).from(first))) {
        IntStream.range(0, 700).forEach(i -> watch.next());
      }
    };
  }

  private void queue(Metastore store) {
    store.put("/queue/" + jobs.incrementAndGet(), SMALL);
    Range first = Range.of(Keys.prefix("/queue/")).limit(1);
    boolean taken;
    do {
      taken = store.delete(store.range(first).first().orElseThrow().key());
    } while (!taken);
  }

  private static Row.Step snapshot(Subject s) throws Exception {
    Files.deleteIfExists(s.folder.resolve("saved"));
    return () -> s.store.admin().saveSnapshot(s.folder.resolve("saved"));
  }

  private static Row.Step logIn(Subject s) {
    return () -> {
      try (Metastore reader = s.connectAs("reader")) {
        reader.get("/small");
      }
    };
  }
}
