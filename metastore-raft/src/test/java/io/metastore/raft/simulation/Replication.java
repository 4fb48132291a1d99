package io.metastore.raft.simulation;

import io.metastore.core.message.Member;
import io.metastore.raft.log.RaftLog.RetryableException;
import io.metastore.raft.simulation.Reign.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * The one sequence of committed entries, and the way into it. An entry is committed when a majority
 * has it, during a change of the configuration both majorities.
 */
final class Replication {
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final Scheduler scheduler;
  private final Cluster cluster;
  private final List<Entry> committed = new ArrayList<>();

  // Committed configurations by their log indexes.
  private final NavigableMap<Long, List<Member>> configurations = new TreeMap<>();

  Replication(Scheduler scheduler, Cluster cluster) {
    this.scheduler = scheduler;
    this.cluster = cluster;
    configurations.put(0L, IntStream.range(0, Cluster.SIZE).mapToObj(this::founder).toList());
  }

  private Member founder(int number) {
    return Member.newBuilder()
        .setID(cluster.identities.id(number))
        .addPeerURLs("http://" + Identities.address(number))
        .build();
  }

  long committedIndex() {
    return committed.size();
  }

  Entry entry(long index) {
    return committed.get((int) index - 1);
  }

  /** Returns the index of the last committed entry that has an effect on the store; 0 for none. */
  long lastEffect() {
    int index = committed.size();
    while (index > 0 && committed.get(index - 1).isEmpty()) {
      index--;
    }
    return index;
  }

  /** Returns the configuration at a log index. */
  List<Member> configuration(long index) {
    return configurations.floorEntry(index).getValue();
  }

  /** Returns the committed configuration. */
  List<Member> configuration() {
    return configurations.lastEntry().getValue();
  }

  /** Returns true if a leader sends its log to a member. */
  boolean reaches(Reign by, int number) {
    long id = cluster.identities.id(number);
    return has(configuration(), id) || has(by.nextConfiguration(), id);
  }

  static boolean has(List<Member> configuration, long id) {
    return configuration.stream().anyMatch(member -> member.getID() == id);
  }

  /** Returns true if any committed configuration had a member. */
  boolean wasMember(long id) {
    return configurations.values().stream().anyMatch(members -> has(members, id));
  }

  /** Returns true if a member may be elected after a reign: it votes, and is not being removed. */
  boolean isEligible(Reign after, int number) {
    long id = cluster.identities.id(number);
    List<Member> next = after.nextConfiguration();
    return configuration().stream().anyMatch(m -> m.getID() == id && !m.getIsLearner())
        && (next.isEmpty() || has(next, id));
  }

  /** Returns true if the members with some numbers are a majority. */
  boolean isMajority(Reign by, IntPredicate numbers) {
    List<Member> next = by.nextConfiguration();
    return isMajority(configuration(), numbers) && (next.isEmpty() || isMajority(next, numbers));
  }

  private boolean isMajority(List<Member> configuration, IntPredicate numbers) {
    int lead = 0;
    for (Member member : configuration) {
      if (!member.getIsLearner()) {
        int number = cluster.identities.number(member.getID());
        lead += number >= 0 && numbers.test(number) ? 1 : -1;
      }
    }
    return lead > 0;
  }

  /** Sends the log of a member that believes to lead to the others. */
  void replicate(Reign by) {
    for (int follower = 0; follower < Cluster.SIZE; follower++) {
      if (follower != by.leader) {
        send(by, follower, by.lastIndex);
      }
    }
  }

  private void send(Reign by, int follower, long index) {
    // A later entry takes the earlier ones along.
    if (!cluster.isPresent(by) || committed.size() >= index || by.lastIndex > index) {
      return;
    }
    Runnable again = () -> scheduler.after(RETRY_NANOS, () -> send(by, follower, index));
    if (!reaches(by, follower) || cluster.network.isCut(by.leader, follower)) {
      again.run();
      return;
    }
    cluster.network.tell(
        by.leader,
        leader -> {
          if (leader.log.send(follower)) {
            by.stored[follower] = Math.max(by.stored[follower], index);
            commit(by, index);
          } else {
            again.run();
          }
        });
  }

  private void commit(Reign by, long index) {
    if (!cluster.isPresent(by)
        || committed.size() >= index
        || !isMajority(by, number -> number == by.leader || by.stored[number] >= index)) {
      return;
    }
    while (committed.size() < index) {
      Entry entry = by.uncommitted.remove();
      committed.add(entry);
      if (!entry.configuration.isEmpty()) {
        configurations.put(committedIndex(), entry.configuration);
        cluster.reconfigured();
      }
    }
    scheduler.note(() -> "committed up to " + committed.size());
    for (int i = 0; i < Cluster.SIZE; i++) {
      int number = i;
      scheduler.after(i == by.leader ? 0 : cluster.network.delay(), () -> inform(by, number));
    }
    // The majority of a new configuration may have further entries.
    commit(by, by.lastIndex);
  }

  private void inform(Reign by, int number) {
    var member = cluster.member(number);
    if (member != null
        && !cluster.network.isCut(by.leader, number)
        && member.log.isIn(by)
        && reaches(by, number)) {
      member.log.committed(committed.size());
    }
  }

  /** Asks a majority whether a member still leads. */
  CompletableFuture<Void> confirm(Reign by, Machine machine) {
    CompletableFuture<Void> outcome = new CompletableFuture<>();
    scheduler.after(cluster.network.delay(), () -> confirm(by, machine, outcome));
    return outcome;
  }

  private void confirm(Reign by, Machine machine, CompletableFuture<Void> outcome) {
    long back = cluster.network.delay();
    if (!cluster.isPresent(by)) {
      scheduler.forkAfter(
          machine,
          back,
          "deposed",
          () -> outcome.completeExceptionally(new RetryableException("deposed", null)));
    } else if (cluster.isAble(by.leader) && isMajority(by, cluster::isAble)) {
      scheduler.forkAfter(machine, back, "confirmed", () -> outcome.complete(null));
    } else if (!machine.dead) {
      scheduler.after(RETRY_NANOS, () -> confirm(by, machine, outcome));
    }
  }
}
