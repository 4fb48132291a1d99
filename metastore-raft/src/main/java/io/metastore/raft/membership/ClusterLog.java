package io.metastore.raft.membership;

import io.metastore.core.message.Member;
import io.metastore.raft.log.Followers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Port to the configuration of the replicated log: the members that replicate it, and its leader.
 *
 * <p>Thread-safe. Only {@link #change} blocks.
 */
public interface ClusterLog {
  /**
   * Configuration of the log: the members that replicate it.
   *
   * @param members each with its id, its role and one peer URL
   * @param changing whether a change of the voters is under way; {@code members} is then the target
   * @param settled whether this configuration is committed and no change is under way
   */
  record Configuration(List<Member> members, boolean changing, boolean settled) {
    public Configuration {
      members = List.copyOf(members);
    }

    /** Returns a member; empty if the configuration does not have it. */
    Optional<Member> find(long id) {
      return members.stream().filter(member -> member.getID() == id).findFirst();
    }

    boolean isVoter(long id) {
      return find(id).filter(member -> !member.getIsLearner()).isPresent();
    }

    /** Returns true for a voter of the table that this configuration has without a vote. */
    public boolean lacksVoteOf(Member listed) {
      return !listed.getIsLearner()
          && find(listed.getID()).filter(Member::getIsLearner).isPresent();
    }

    /** Returns true if this configuration is settled, and a table has each of its members. */
    public boolean agreesWith(List<Member> table) {
      List<Long> listed = table.stream().map(Member::getID).toList();
      return settled && members.stream().map(Member::getID).allMatch(listed::contains);
    }
  }

  /** Returns the configuration as this member's log has it. */
  Configuration configuration();

  /** Returns the voters of the configuration, before and after a change that is not committed. */
  List<Member> voters();

  /**
   * Returns true if the configuration has this member. The configuration of a learner that joins is
   * empty at first.
   */
  boolean isMember();

  /**
   * Returns the voters that share a configuration with this member alone, before or after a change
   * that is under way. As far as this member knows, no leader is elected without them. There are
   * none while this member lacks entries that it had.
   */
  List<Member> indispensable();

  /** Returns true if a change that is under way removes this member. */
  boolean isBeingRemoved();

  /**
   * Returns true if this member leads, and its store has the log up to the configuration. So the
   * table of members is not older than the configuration.
   */
  boolean isLeaderReady();

  /** Completes when the store has all entries that the log has now, committed or not. */
  CompletableFuture<Void> allApplied();

  /** Returns true if the log was never used when this member started. */
  boolean isNew();

  /**
   * Returns the voters and learners, without replicas, that have accepted a heartbeat which this
   * leader sent after a moment. The others get a heartbeat now, so a later call may have them.
   *
   * @param nanos on the clock of {@link System#nanoTime}
   */
  Set<Long> answeredSince(long nanos);

  /** Returns true if this member leads, and a majority of the voters cannot connect to it. */
  boolean isUnreachable();

  /** Returns true if other members can reach this one. A member without peers has no peer port. */
  boolean hasPeerPort();

  /** Returns the leader's knowledge of the other members; empty if this member does not lead. */
  Followers followers();

  /** Connects to the members by the peer URLs in this list from now on, and notes the replicas. */
  void updateAddresses(List<Member> members);

  /**
   * Replaces the configuration, and waits until the new one is committed. Only the leader can do
   * this.
   *
   * @param from expected present configuration; if another one is in force, nothing changes
   * @param to members of the new configuration, at least one of them a voter. A new member must be
   *     a learner: nothing waits for it to catch up
   * @throws IOException if the change failed or timed out
   */
  void change(Configuration from, List<Member> to) throws IOException, InterruptedException;

  /**
   * Transfers leadership to a voter.
   *
   * @return false if the voter did not become the leader in time
   */
  CompletableFuture<Boolean> transfer(long transferee, Duration timeout);
}
