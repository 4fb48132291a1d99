package io.metastore.app.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.google.protobuf.Message;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.HashKVRequest;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.LeaseLeasesRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.WatchCancelRequest;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchProgressRequest;
import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import io.metastore.support.MemoryFolder;
import io.metastore.testkit.storage.Seed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Test that random programs find no difference between MetaStore and etcd.
 *
 * <p>{@code -Dmetastore.differential.programs=10000} makes a longer run. {@code
 * -Dmetastore.seed=...} repeats a run. Programs with even seeds use the memory engine, those with
 * odd seeds RocksDB.
 */
@Order(0)
@Tag("essential")
final class DifferentialIT {
  private static final int PROGRAMS = Integer.getInteger("metastore.differential.programs", 60);
  private static final int STEPS = 200;
  private static final long SEED = Seed.of("DifferentialIT");
  private static final Duration SHRINKING = Duration.ofSeconds(60);

  /**
   * Longer than the search takes on the slowest machine, so that its result does not depend on the
   * time.
   */
  private static final Duration UNTIL_SMALLEST = Duration.ofMinutes(10);

  private static final List<String> ENGINES = List.of("memory", "rocksdb");

  /** Returns true if enough programs run to reach every kind of answer. */
  private static final boolean MANY = PROGRAMS >= 150;

  @TempDir(factory = MemoryFolder.class)
  private Path folder;

  @BeforeEach
  void etcdIsInstalled() {
    Installed.require(ReferenceEtcd.EXECUTABLE, "etcd-server");
  }

  @Test
  void everyAnswerIsEtcds() throws Exception {
    System.out.println("DifferentialIT: seed " + SEED + " and the " + PROGRAMS + " from there");
    // A program waits for each answer. Two programs at a time use the processors better.
    try (ExecutorService lanes = Executors.newFixedThreadPool(ENGINES.size())) {
      List<Future<Void>> ends = new ArrayList<>();
      for (String engine : ENGINES) {
        ends.add(
            lanes.submit(
                () -> {
                  everyAnswerIsEtcds(engine);
                  return null;
                }));
      }
      for (Future<Void> end : ends) {
        end.get();
      }
    }
  }

  private void everyAnswerIsEtcds(String engine) throws Exception {
    long start = System.nanoTime();
    Path lane = folder.resolve(engine);
    try (ClientLoop loop = new ClientLoop();
        Etcd etcd = ReferenceEtcd.start(lane);
        OurNode node = OurNode.start(lane, engine);
        Subject theirs = new Subject("etcd", etcd.port(), loop.group());
        Subject ours = new Subject("ours", node.port(), loop.group())) {
      Duel duel = new Duel(theirs, ours, Canonical.OF_BOTH_PRODUCTS);
      for (long seed = SEED; seed < SEED + PROGRAMS; seed++) {
        if (engine(seed).equals(engine)) {
          Optional<Difference> difference = duel.run(Program.of(seed, STEPS));
          if (difference.isPresent()) {
            report(seed, difference.get(), new Shrinker(duel, SHRINKING));
          }
        }
      }
      long millis = (System.nanoTime() - start) / 1_000_000;
      System.out.println("DifferentialIT: " + engine + " " + millis + " ms, " + duel.reach());
      if (MANY) {
        assertReach(duel.reach());
      }
    }
  }

  /** Hashes are equal only between MetaStore servers, because etcd hashes its own records. */
  @Test
  void bothEnginesAnswerAlikeHashesIncluded() throws Exception {
    try (ClientLoop loop = new ClientLoop();
        OurNode memory = OurNode.start(folder.resolve("a"), "memory");
        OurNode rocksDb = OurNode.start(folder.resolve("b"), "rocksdb");
        Subject one = new Subject("memory", memory.port(), loop.group());
        Subject other = new Subject("rocksdb", rocksDb.port(), loop.group())) {
      Duel duel = new Duel(new GivenLeases(one), new GivenLeases(other), Canonical.OF_OUR_NODES);
      for (long seed = SEED; seed < SEED + PROGRAMS / 10; seed++) {
        Optional<Difference> difference = duel.run(Program.of(seed, STEPS));
        if (difference.isPresent()) {
          report(seed, difference.get(), new Shrinker(duel, SHRINKING));
        }
      }
      if (MANY) {
        assertTrue(duel.reach().answered(HashKVRequest.class) > 5, duel.reach().toString());
      }
    }
  }

  private static String engine(long seed) {
    return ENGINES.get(Math.floorMod(seed, ENGINES.size()));
  }

  private static void report(long seed, Difference found, Shrinker shrinker)
      throws InterruptedException {
    fail(
        "our node differs from etcd: seed %d (%s), step %d%n%s%nminimal program:%n%s"
            .formatted(seed, engine(seed), found.step(), found.apart(), shrinker.shrink(found)));
  }

  private static void assertReach(Reach reach) {
    for (Class<? extends Message> type :
        List.of(
            RangeRequest.class,
            PutRequest.class,
            DeleteRangeRequest.class,
            TxnRequest.class,
            CompactionRequest.class,
            LeaseGrantRequest.class,
            LeaseRevokeRequest.class,
            LeaseKeepAliveRequest.class,
            LeaseTimeToLiveRequest.class,
            LeaseLeasesRequest.class,
            HashKVRequest.class,
            WatchCreateRequest.class,
            WatchCancelRequest.class,
            WatchProgressRequest.class)) {
      assertTrue(reach.answered(type) > 20, type + ": " + reach);
    }
    for (String text :
        List.of(
            "key is not provided",
            "key not found",
            "value is provided",
            "lease is provided",
            "too many operations in txn request",
            "duplicate key given in txn request",
            "mvcc: required revision has been compacted",
            "mvcc: required revision is a future revision",
            "requested lease not found",
            "lease already exists",
            "too large lease TTL",
            "request is too large")) {
      assertTrue(reach.refused("etcdserver: " + text) > 0, text + ": " + reach);
    }
    assertTrue(reach.fragments() > 0, reach.toString());
  }

  /** Test of the test: it finds a wrong answer in a rare case, with a small program. */
  @Test
  void plantedFaultIsFoundAndItsProgramIsSmall() throws Exception {
    try (ClientLoop loop = new ClientLoop();
        Etcd etcd = ReferenceEtcd.start(folder);
        OurNode node = OurNode.start(folder, "memory");
        Subject theirs = new Subject("etcd", etcd.port(), loop.group());
        Subject ours = new Subject("ours", node.port(), loop.group())) {
      Duel duel = new Duel(theirs, new Faulty(ours), Canonical.OF_BOTH_PRODUCTS);
      Optional<Difference> found = Optional.empty();
      // Always the same programs: a read ten revisions back needs ten writes, and stays that long.
      for (long seed = 2; found.isEmpty() && seed < 30; seed++) {
        found = duel.run(Program.of(seed, STEPS));
      }
      Difference smallest = new Shrinker(duel, UNTIL_SMALLEST).shrink(found.orElseThrow());
      assertEquals(RangeRequest.class, smallest.apart().request().getClass());
      assertTrue(smallest.requests().size() <= 4, smallest.toString());
    }
  }

  /** Test of the test: a short lease ends in etcd while our node waits, as for its disk. */
  @Test
  void leaseThatEndsDuringAPauseIsNoDifference() throws Exception {
    RandomRequests.Revisions any = new RandomRequests.Revisions(1, 1);
    List<Step> shortGrant =
        Program.of(2, 5000).steps().stream()
            .filter(step -> step.request(any) instanceof LeaseGrantRequest g && g.getTTL() == 1)
            .toList()
            .subList(0, 1);
    try (ClientLoop loop = new ClientLoop();
        Etcd etcd = ReferenceEtcd.start(folder);
        OurNode node = OurNode.start(folder, "memory");
        Subject theirs = new Subject("etcd", etcd.port(), loop.group());
        Subject ours = new Subject("ours", node.port(), loop.group())) {
      Duel duel = new Duel(theirs, new Pausing(ours), Canonical.OF_BOTH_PRODUCTS);
      assertEquals(Optional.empty(), duel.run(new Program(shortGrant)));
    }
  }

  /** Server that takes longer for a grant than the shortest lease lasts. */
  private record Pausing(Subject subject) implements Duel.Server {
    @Override
    public CompletableFuture<Answer> call(Message request) {
      long seconds = request instanceof LeaseGrantRequest ? 3 : 0;
      return new CompletableFuture<Message>()
          .completeOnTimeout(request, seconds, TimeUnit.SECONDS)
          .thenCompose(subject::call);
    }

    @Override
    public WatchStream watch() {
      return subject.watch();
    }
  }

  /** Returns a wrong answer for the second version of a key: that it is the first. */
  private record Faulty(Subject subject) implements Duel.Server {
    @Override
    public CompletableFuture<Answer> call(Message request) {
      return subject.call(request).thenApply(DifferentialIT::withoutSecondVersion);
    }

    @Override
    public WatchStream watch() {
      return subject.watch();
    }
  }

  private static Answer withoutSecondVersion(Answer answer) {
    if (answer instanceof Answer.Response(RangeResponse range)) {
      RangeResponse.Builder wrong = range.toBuilder();
      wrong.getKvsBuilderList().stream()
          .filter(kv -> kv.getVersion() == 2)
          .forEach(kv -> kv.setVersion(1));
      return new Answer.Response(wrong.build());
    }
    return answer;
  }

  @Test
  void hashesOfTheLastTenCompactionsStay() throws Exception {
    try (ClientLoop loop = new ClientLoop();
        OurNode node = OurNode.start(folder, "rocksdb");
        Subject ours = new Subject("ours", node.port(), loop.group())) {
      for (int i = 0; i < 12; i++) {
        ours.call(RandomKeys.putAll()).join();
      }
      LongFunction<Answer> hash =
          at -> ours.call(HashKVRequest.newBuilder().setRevision(at).build()).join();
      List<Answer> atTheirTime = new ArrayList<>();
      for (long mark = 2; mark <= 12; mark++) {
        ours.call(CompactionRequest.newBuilder().setRevision(mark).setPhysical(true).build())
            .join();
        atTheirTime.add(hash.apply(mark));
      }
      assertInstanceOf(Answer.Refusal.class, hash.apply(2));
      Message any = HashKVRequest.getDefaultInstance();
      assertEquals(
          Canonical.OF_OUR_NODES.of(any, atTheirTime.get(1)),
          Canonical.OF_OUR_NODES.of(any, assertInstanceOf(Answer.Response.class, hash.apply(3))));
    }
  }
}
