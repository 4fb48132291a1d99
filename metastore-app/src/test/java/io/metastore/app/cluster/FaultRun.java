package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.message.Event;
import io.metastore.core.message.HashKVResponse;
import io.metastore.core.message.OriginRecord;
import io.metastore.protocol.EpochMicros;
import io.metastore.support.history.LinearizabilityChecker;
import io.metastore.support.history.Outcome;
import io.metastore.support.history.RecordedOperation;
import io.metastore.support.history.Verdict;
import io.metastore.testkit.Await;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/**
 * Sequence of faults of a cluster under load. After each fault, all members must serve again, and
 * the run checks that:
 *
 * <ul>
 *   <li>the recorded history is linearizable, including a final read of every key through every
 *       member;
 *   <li>the store has applied each acknowledged write exactly once, and no failed one;
 *   <li>no two clients had a lock at the same time;
 *   <li>the histories of the {@linkplain RecipeLoad recipes} are correct, if the run has them;
 *   <li>a watch at the replica, if the run has one, has got every event once and in order;
 *   <li>all members have the same hash at the same revision;
 *   <li>each revision has the same time on all members, in order, and not in the future.
 * </ul>
 *
 * <p>Not thread-safe.
 */
final class FaultRun {
  /** Number of responses after which the clients of a member count as served. */
  private static final int SERVED = 4;

  private final ProcessCluster cluster;
  private final Random random;
  private final boolean withRecipes;
  private int count;
  // Revision before the present load.
  private long revisionBefore;
  // Time of the last revision that was checked.
  private long newestMicros;

  FaultRun(ProcessCluster cluster, Random random, boolean withRecipes) {
    this.withRecipes = withRecipes;
    this.cluster = cluster;
    this.random = random;
  }

  ProcessCluster cluster() {
    return cluster;
  }

  Random random() {
    return random;
  }

  /** Returns the number of faults so far, with the present one. */
  int count() {
    return count;
  }

  /** Returns the newest revision before the load. Later ones must not be compacted. */
  long revisionBefore() {
    return revisionBefore;
  }

  /** Fault with its end. Afterwards, all members must serve again. */
  interface Trouble {
    /** Returns the reason why the fault is impossible on this machine; empty if it is possible. */
    default Optional<String> impossible(ProcessCluster cluster) throws Exception {
      return Optional.empty();
    }

    /** Prepares the fault before the load starts. */
    default void prepare(FaultRun run) throws Exception {
      // Most faults need no preparation.
    }

    /** Returns the connection that the clients of a member use. */
    default MemberClient client(ProcessCluster cluster, String member) {
      return cluster.client(member);
    }

    void happen(FaultRun run, ClientLoad load) throws Exception;
  }

  /** Causes a fault under load, and checks the data afterwards. */
  void run(String what, Trouble trouble) throws Exception {
    long from = System.nanoTime();
    trouble.prepare(this);
    String name = "load" + ++count;
    try (RecipeLoad recipes = new RecipeLoad(cluster, name + "-recipes-", random.nextLong())) {
      if (withRecipes) {
        recipes.prepare();
      }
      List<RecordedOperation> history = run(what, trouble, name, recipes);
      say(what, history, System.nanoTime() - from);
    }
  }

  private List<RecordedOperation> run(String what, Trouble trouble, String name, RecipeLoad recipes)
      throws Exception {
    // The range must contain all revisions of the load. Its clients may already be ahead of this
    // one.
    revisionBefore = revision(cluster.leader());
    ClientLoad load = ClientLoad.start(cluster, trouble::client, name, random);
    if (!cluster.hasReplica()) {
      var _ = run(what, trouble, ReplicaFault.UNHARMED, load, recipes);
      return load.operations();
    }
    MemberClient replica = cluster.client(ProcessCluster.REPLICA);
    ReplicaFault ofReplica = ReplicaFault.beside(trouble, count);
    String both = what + ", replica " + ofReplica;
    try (ResumingWatch watch = ResumingWatch.start(replica, load.prefix(), revisionBefore + 1)) {
      List<Event> events = run(both, trouble, ofReplica, load, recipes);
      cluster.await("the last event at the replica, after " + both, watch::isComplete);
      assertEquals(events, watch.events(), "the watch at the replica, after " + both);
      System.out.printf(
          "%s: %d answers and %d events at the replica%n",
          both, load.acknowledged(ProcessCluster.REPLICA), events.size());
    }
    return load.operations();
  }

  /** Causes the faults and ends the load. Returns the load's events, from a voter. */
  private List<Event> run(
      String what, Trouble trouble, ReplicaFault ofReplica, ClientLoad load, RecipeLoad recipes)
      throws Exception {
    LockLoad locks =
        LockLoad.start(cluster, trouble::client, load.prefix() + "lock", random.nextLong());
    List<RecordedOperation> history;
    try {
      load.awaitProgress(cluster.running(), SERVED);
      if (withRecipes) {
        recipes.start();
      }
      ofReplica.begin(cluster);
      trouble.happen(this, load);
      load.awaitProgress(cluster.names(), SERVED);
      if (cluster.hasReplica()) {
        ofReplica.end(cluster);
        load.awaitProgress(List.of(ProcessCluster.REPLICA), SERVED);
      }
      if (withRecipes) {
        recipes.end();
      }
    } catch (Exception | Error e) {
      var _ = load.stop();
      locks.stop();
      throw new AssertionError(what + ": " + e.getMessage(), e);
    }
    cluster.await("a client receives the lock", locks::wasReceived);
    locks.stop();
    history = load.end();
    check(what, history);
    String watched = cluster.names().get(random.nextInt(cluster.names().size()));
    List<Event> events = AppliedWrites.read(cluster, watched, load.prefix(), revisionBefore + 1);
    AppliedWrites.check(history, events);
    locks.check(events);
    if (withRecipes) {
      System.out.println(what + ": " + recipes.check(events));
    }
    checkHashes(what, cluster.withClients());
    checkTimes(what);
    return events;
  }

  private void checkTimes(String what) throws Exception {
    long end = revision(cluster.leader()) + 1;
    for (long from = revisionBefore + 1; from < end; from += 1000) {
      List<Long> revisions = LongStream.range(from, Math.min(end, from + 1000)).boxed().toList();
      Set<List<OriginRecord>> answers = new HashSet<>();
      for (String name : cluster.withClients()) {
        answers.add(
            Await.answer("the times of " + name, () -> cluster.client(name).origins(revisions)));
      }
      assertEquals(1, answers.size(), "different times after " + what);
      List<OriginRecord> origins = answers.iterator().next();
      assertEquals(revisions, origins.stream().map(OriginRecord::getRevision).toList(), what);
      long future = EpochMicros.of(Instant.now().plusSeconds(60));
      for (OriginRecord origin : origins) {
        long time = origin.getTimeMicros();
        assertTrue(newestMicros <= time && time < future, () -> "after " + what + ": " + origin);
        newestMicros = time;
      }
    }
  }

  /** Returns the newest revision of a member. Tries again while its leader changes. */
  private long revision(String member) throws Exception {
    AtomicLong revision = new AtomicLong();
    cluster.await(
        "a revision of " + member,
        () -> {
          revision.set(cluster.client(member).revision().orElse(0));
          return revision.get() > 0;
        });
    return revision.get();
  }

  /** Waits until the clients of all members but one are served. */
  void awaitOthersServed(ClientLoad load, String member) throws Exception {
    List<String> others = new ArrayList<>(cluster.names());
    others.remove(member);
    load.awaitProgress(others, SERVED);
  }

  /** Returns a member that is not the leader. */
  String follower() throws Exception {
    List<String> followers = new ArrayList<>(cluster.names());
    followers.remove(cluster.leader());
    return followers.get(random.nextInt(followers.size()));
  }

  private static void check(String what, List<RecordedOperation> history) {
    Verdict verdict = LinearizabilityChecker.check(history);
    if (verdict instanceof Verdict.Violation violation) {
      throw new AssertionError("after " + what + ": " + violation.explanation());
    }
    assertEquals(new Verdict.Linearizable(), verdict, "after " + what);
  }

  /** Checks that members have the same hash at the same revision. Clients may write meanwhile. */
  void checkHashes(String what, List<String> members) throws Exception {
    long revision = revision(members.getFirst());
    Set<HashKVResponse> hashes = new HashSet<>();
    for (String name : members) {
      // After a linearizable read, the member has the revision.
      var _ = revision(name);
      hashes.add(Await.answer("the hash of " + name, () -> cluster.client(name).hash(revision)));
    }
    assertEquals(1, hashes.size(), () -> "after " + what + ": " + hashes);
  }

  private static void say(String what, List<RecordedOperation> history, long nanos) {
    long unknown = history.stream().filter(o -> o.outcome() instanceof Outcome.Unknown).count();
    long failed = history.stream().filter(o -> o.outcome() instanceof Outcome.Failed).count();
    System.out.printf(
        "%s: %d operations, %d of unknown outcome, %d failed, %d ms%n",
        what, history.size(), unknown, failed, nanos / 1_000_000);
  }
}
