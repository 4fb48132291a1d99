package io.metastore.raft.ratis.replication;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import org.apache.ratis.protocol.RaftPeerId;

/** Running senders of a leader, one for each follower. Thread-safe. */
public final class EntrySenders {
  private final Map<RaftPeerId, EntrySender> senders = new ConcurrentHashMap<>();
  private final Set<RaftPeerId> replicas = ConcurrentHashMap.newKeySet();
  private final AtomicLong calls = new AtomicLong();
  // Set while the member starts.
  private volatile LongPredicate indispensable = term -> false;

  /** Sets the test of whether a leader that cannot apply must go on with its heartbeats. */
  public void stayWhile(LongPredicate indispensableInTerm) {
    indispensable = indispensableInTerm;
  }

  boolean mustStay(long term) {
    return indispensable.test(term);
  }

  /**
   * Returns the counter of the calls of all senders. A connection outlasts a term, and gRPC finds
   * the request of an answer by this number.
   */
  AtomicLong calls() {
    return calls;
  }

  /** Adds the sender to a follower, in the place of the one of an earlier term. */
  void add(EntrySender sender) {
    senders.put(sender.getFollowerId(), sender);
  }

  void remove(EntrySender sender) {
    senders.remove(sender.getFollowerId(), sender);
  }

  /** Records whether the table of members marks a member as a replica, whoever leads. */
  public void setReplica(RaftPeerId member, boolean replica) {
    if (replica ? replicas.add(member) : replicas.remove(member)) {
      to(member).ifPresent(EntrySender::updateRole);
    }
  }

  /** Returns true if the table of members marks a member as a replica. */
  public boolean isReplica(RaftPeerId member) {
    return replicas.contains(member);
  }

  /** Returns true if this member leads a cluster with replicas. */
  public boolean hasReplica() {
    return senders.values().stream().anyMatch(EntrySender::isReplica);
  }

  /**
   * Returns the lowest match index of the replicas that answer, and that catch up by a snapshot;
   * {@code Long.MAX_VALUE} if there are none.
   */
  public long lowestMatchIndexOfRecoveringReplicas() {
    return senders.values().stream()
        .filter(sender -> sender.role().isRecovering() && sender.heartbeats().isAccepted())
        .mapToLong(sender -> sender.getFollower().getMatchIndex())
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** Returns the sender to a follower; empty if this member does not lead it. */
  public Optional<EntrySender> to(RaftPeerId follower) {
    return Optional.ofNullable(senders.get(follower));
  }

  /**
   * Returns the senders to voters and learners, beginning with the one whose follower has answered
   * most recently.
   */
  public List<EntrySender> latestFirst() {
    List<EntrySender> sorted = new ArrayList<>(senders.values());
    sorted.removeIf(EntrySender::isReplica);
    sorted.sort(
        Comparator.comparing((EntrySender sender) -> sender.getFollower().getLastRpcResponseTime())
            .reversed());
    return sorted;
  }
}
