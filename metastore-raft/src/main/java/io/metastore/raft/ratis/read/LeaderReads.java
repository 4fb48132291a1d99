package io.metastore.raft.ratis.read;

import io.metastore.raft.log.RaftLog.RetryableException;
import io.metastore.raft.log.ReadIndex;
import io.metastore.raft.ratis.replication.EntrySender;
import io.metastore.raft.ratis.replication.EntrySenders;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/**
 * Read index of a leading member: the index up to which a member must have applied the log before
 * it answers a linearizable read (Raft thesis, section 6.4).
 *
 * <p>A leader may have been deposed without knowing it. So after the read has arrived, a quorum
 * must know of no later term. The leader and the reading member count towards the quorum, and the
 * leader asks other members for the rest. With three members, a follower's read therefore needs no
 * further RPC. Ratis 3.3.1 confirms only once for each commit index, so a partitioned leader would
 * serve stale reads.
 *
 * <p>Thread-safe; nothing blocks.
 */
public final class LeaderReads {
  private final Function<RaftPeerId, CompletableFuture<Long>> latestTerm;
  private final EntrySenders senders;

  /**
   * Creates the reads of a member.
   *
   * @param latestTerm asks another member for the latest term that it knows
   */
  public LeaderReads(
      EntrySenders senders, Function<RaftPeerId, CompletableFuture<Long>> latestTerm) {
    this.senders = senders;
    this.latestTerm = latestTerm;
  }

  /**
   * Returns the read index for a read of this member or another one.
   *
   * @param asker confirmation of the reading member, made after the read had arrived there
   * @return fails with {@link RetryableException} if this member does not lead, or not any more
   */
  public CompletableFuture<ReadIndex> next(RaftServer.Division division, Confirmation asker) {
    long term = division.getInfo().getCurrentTerm();
    boolean ready = division.getInfo().isLeaderReady();
    long committed = division.getRaftLog().getLastCommittedIndex();
    RaftConfiguration configuration = division.getRaftConf();
    // All must be of one term. In a later configuration, this member alone may be a quorum.
    if (!ready || division.getInfo().getCurrentTerm() != term) {
      return CompletableFuture.failedFuture(
          new RetryableException("this member does not lead, or has not applied its log", null));
    }
    Set<RaftPeerId> confirmed = ConcurrentHashMap.newKeySet();
    confirmed.add(division.getId());
    if (asker.term() <= term) {
      confirmed.add(asker.peer());
    }
    CompletableFuture<Void> majority =
        isMajority(configuration, confirmed)
            ? CompletableFuture.completedFuture(null)
            : ask(configuration, confirmed, term);
    return majority.thenApply(leads -> new ReadIndex(committed));
  }

  /**
   * Asks followers until a majority has confirmed that this member leads: as many as are needed,
   * and those first that have answered last. If one of them does not answer, the next heartbeat or
   * entries to another one take its place.
   */
  private CompletableFuture<Void> ask(
      RaftConfiguration configuration, Set<RaftPeerId> confirmed, long term) {
    CompletableFuture<Void> outcome = new CompletableFuture<>();
    Set<RaftPeerId> asked = new HashSet<>(confirmed);
    List<CompletableFuture<Void>> confirmations = new ArrayList<>();
    for (EntrySender sender : senders.latestFirst()) {
      boolean needed = !isMajority(configuration, asked);
      if (!asked.add(sender.getFollowerId())) {
        continue; // it has confirmed already
      }
      CompletableFuture<Void> confirmation = sender.confirm(term);
      confirmations.add(confirmation);
      // Entries would confirm too, but their answers wait for the disk.
      if (needed) {
        askNow(sender, term, confirmation);
      }
      var _ =
          confirmation.whenComplete(
              (leads, failure) -> {
                if (failure != null) {
                  outcome.completeExceptionally(failure);
                } else if (!outcome.isDone()) {
                  confirmed.add(sender.getFollowerId());
                  if (isMajority(configuration, confirmed)) {
                    outcome.complete(null);
                  }
                }
              });
    }
    if (!isMajority(configuration, asked)) {
      outcome.completeExceptionally(
          new RetryableException("the members of the cluster are changing", null));
    }
    // The remaining ones are not needed: a follower that is down would keep them.
    var _ =
        outcome.whenComplete(
            (majority, failure) -> confirmations.forEach(rest -> rest.complete(null)));
    return outcome;
  }

  private void askNow(EntrySender sender, long term, CompletableFuture<Void> confirmation) {
    var _ =
        latestTerm
            .apply(sender.getFollowerId())
            .whenComplete(
                (latest, failure) -> {
                  if (failure == null && latest <= term) {
                    confirmation.complete(null);
                  } else {
                    // Its answer ends the leadership if the term is later.
                    sender.triggerHeartbeat();
                  }
                });
  }

  /** Returns true for a majority, during a change of the configuration for both majorities. */
  private static boolean isMajority(RaftConfiguration configuration, Set<RaftPeerId> members) {
    return isMajority(configuration.getCurrentPeers(), members)
        && (configuration.getPreviousPeers().isEmpty()
            || isMajority(configuration.getPreviousPeers(), members));
  }

  private static boolean isMajority(Collection<RaftPeer> voters, Set<RaftPeerId> members) {
    int present = 0;
    for (RaftPeer voter : voters) {
      if (members.contains(voter.getId())) {
        present++;
      }
    }
    return 2 * present > voters.size();
  }
}
