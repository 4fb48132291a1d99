package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.message.Member;
import io.metastore.raft.join.ClusterProbe;
import io.metastore.raft.options.PeerUrls;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.raft.transport.PeerAnswers;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Task that looks for evidence that the process of a silent member has ended: its port is closed,
 * another instance has its address, or DNS has dropped that address. The address of a deleted pod
 * often refuses nothing. A wrong verdict only replaces a voter early.
 *
 * <p>Thread-safe; one task calls {@link #look}.
 */
final class Departures {
  private final AutoCluster settings;
  private final PilotedMember own;
  private final ClusterProbe probe;
  // DNS may also lack an address because it is new.
  private final Set<String> onceListed = ConcurrentHashMap.newKeySet();
  private volatile Set<Long> ended = Set.of();

  Departures(AutoCluster settings, PilotedMember own, LocalPeer stranger) {
    this.settings = settings;
    this.own = own;
    probe = new ClusterProbe(stranger);
  }

  boolean hasEnded(long member) {
    return ended.contains(member);
  }

  /** Blocks on DNS and on the silent members. */
  void look() throws InterruptedException {
    ConsensusStatus status = own.status().get();
    if (status.learner()) {
      return;
    }
    List<Member> table = own.membership().table();
    Set<String> dropped = droppedFromDns(table);
    Duration max = own.options().tuning().electionTimeout();
    Map<Long, Boolean> active = own.log().followers().active(max.dividedBy(2));
    List<Member> silent =
        table.stream()
            .filter(one -> !one.getMetastoreReplica() && !active.getOrDefault(one.getID(), true))
            .toList();
    ended = endedAmong(silent, dropped);
  }

  /** Returns false if so many voters have ended that the rest can elect no leader. Blocks. */
  boolean mayElect() throws InterruptedException {
    List<Member> table = own.membership().table();
    List<Member> voters = table.stream().filter(one -> !one.getIsLearner()).toList();
    return 2 * endedAmong(voters, droppedFromDns(table)).size() < voters.size();
  }

  private Set<Long> endedAmong(List<Member> members, Set<String> dropped)
      throws InterruptedException {
    Duration max = own.options().tuning().electionTimeout();
    PeerAnswers<Long> greeted =
        PeerAnswers.gather(
            own.name() + "/departures",
            members.stream().map(PeerUrls::address).toList(),
            address -> probe.greet(PeerAddress.anyMemberAt(address), max).member());
    Set<Long> found = new HashSet<>();
    for (Member member : members) {
      String address = PeerUrls.address(member);
      Long there = greeted.answers().get(address);
      if (there == null
          ? dropped.contains(address) || Survey.isRefusal(greeted.failures().get(address))
          : there != member.getID()) {
        found.add(member.getID());
      }
    }
    return found;
  }

  /** An empty answer proves nothing, because DNS itself may fail. */
  private Set<String> droppedFromDns(List<Member> table) {
    List<String> listed =
        InstanceAddress.sharedName(settings).isPresent() ? Survey.listed(settings) : List.of();
    onceListed.addAll(listed);
    onceListed.retainAll(table.stream().map(PeerUrls::address).toList());
    return onceListed.stream()
        .filter(address -> !listed.isEmpty() && !listed.contains(address))
        .collect(Collectors.toSet());
  }
}
