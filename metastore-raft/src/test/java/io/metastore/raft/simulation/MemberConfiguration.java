package io.metastore.raft.simulation;

import io.metastore.core.message.Member;
import io.metastore.raft.log.Followers;
import io.metastore.raft.membership.ClusterLog;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

/** Configuration of the log, as far as one member knows it. */
record MemberConfiguration(Cluster cluster, int number, MemberLog log) implements ClusterLog {
  private static final long LONG_SILENCE_MILLIS = 60_000;

  @Override
  public Configuration configuration() {
    Reign mine = log.reign();
    if (mine != null && !mine.nextConfiguration().isEmpty()) {
      return new Configuration(mine.nextConfiguration(), true, false);
    }
    long known = log.status().committedIndex();
    boolean joining = known == 0 && !cluster.identities.isFounder(number);
    return new Configuration(
        joining ? List.of() : cluster.replication.configuration(known), false, true);
  }

  @Override
  public List<Member> voters() {
    return configuration().members().stream().filter(member -> !member.getIsLearner()).toList();
  }

  @Override
  public boolean isMember() {
    return Replication.has(configuration().members(), log.status().memberId());
  }

  @Override
  public List<Member> indispensable() {
    return List.of();
  }

  @Override
  public boolean isBeingRemoved() {
    return false;
  }

  @Override
  public boolean isLeaderReady() {
    return log.isLeaderReady();
  }

  @Override
  public Set<Long> answeredSince(long nanos) {
    Followers followers = followers();
    Set<Long> answered = new TreeSet<>(followers.silentMillis().keySet());
    answered.removeIf(member -> !followers.isActive(member, Duration.ZERO));
    return answered;
  }

  @Override
  public boolean isUnreachable() {
    return false;
  }

  /** Does not wait, so a removal is checked against the committed entries only. */
  @Override
  public CompletableFuture<Void> allApplied() {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public boolean isNew() {
    return true;
  }

  @Override
  public boolean hasPeerPort() {
    return true;
  }

  @Override
  public Followers followers() {
    Map<Long, Long> silent = new HashMap<>();
    Map<Long, Long> match = new HashMap<>();
    Reign mine = log.reign();
    for (int i = 0; i < Cluster.SIZE && mine != null; i++) {
      var other = cluster.member(i);
      if (i != number && cluster.replication.reaches(mine, i)) {
        long id = cluster.identities.id(i);
        silent.put(id, cluster.isAble(i) && cluster.isAble(number) ? 0 : LONG_SILENCE_MILLIS);
        match.put(id, other == null ? 0 : other.log.status().committedIndex());
      }
    }
    return new Followers(silent, match);
  }

  @Override
  public void updateAddresses(List<Member> members) {}

  @Override
  public void change(Configuration from, List<Member> to) throws IOException, InterruptedException {
    Reign mine = log.reign();
    if (mine == null || !isLeaderReady()) {
      throw new IOException("not the leader");
    }
    if (!configuration().equals(from)) {
      return;
    }
    long changed =
        Stream.concat(unmatched(from.members(), to), unmatched(to, from.members()))
            .distinct()
            .count();
    if (changed != 1 || !Replication.has(to, log.status().memberId())) {
      throw new Violation("a leader changes one other member at a time", from + " became " + to);
    }
    try {
      Hooks.get(cluster.append(mine, new Reign.Entry(mine.term, new byte[0], to)));
    } catch (ExecutionException e) {
      throw new IOException(e);
    }
  }

  /** Returns the ids of members that another configuration lacks, or has in another role. */
  static Stream<Long> unmatched(List<Member> members, List<Member> others) {
    return members.stream()
        .filter(
            one ->
                others.stream()
                    .noneMatch(
                        m -> m.getID() == one.getID() && m.getIsLearner() == one.getIsLearner()))
        .map(Member::getID);
  }

  @Override
  public CompletableFuture<Boolean> transfer(long transferee, Duration timeout) {
    Reign mine = log.reign();
    int to = cluster.identities.number(transferee);
    if (mine == null || to < 0) {
      return CompletableFuture.completedFuture(false);
    }
    return cluster
        .network
        .ask(
            number,
            Scheduler.current().running().machine,
            to,
            target -> CompletableFuture.completedFuture(cluster.transfer(mine, to)))
        .exceptionally(failure -> false);
  }
}
