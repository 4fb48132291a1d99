package io.metastore.raft;

import io.metastore.api.error.MetastoreException;
import io.metastore.core.apply.PublishedStore;
import io.metastore.core.member.MemberTable;
import io.metastore.core.message.Member;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.membership.ClusterLog;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.peer.ClusterClock;
import io.metastore.raft.peer.OutageLog;
import io.metastore.raft.peer.PeerClient;
import io.metastore.raft.peer.PeerHealthLog;
import io.metastore.raft.ratis.RatisRaftLog;
import io.metastore.raft.ratis.RatisServer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;

/** The tasks by which a member observes the others: their clocks, and their outages. */
record PeerWatch(
    NodeOptions options,
    RatisServer ratis,
    RatisRaftLog log,
    ClusterLog cluster,
    PeerClient peers,
    PublishedStore views) {
  /** Forks the tasks. The log must be running. */
  void start(TaskScope scope, long self, ClusterClock clock, ScopeTimer timer) {
    scope.forkRetrying("cluster-clock", () -> clock.run(peers, this::timekeepers, log::status));
    String name = options.member().name();
    var known =
        new OutageLog.Cluster(self, () -> log.status().leaderId(), cluster::voters, this::listed);
    var outages = new OutageLog(name, known, peers, timer);
    LongConsumer lost = member -> options.metrics().peerLost(self, member);
    new PeerHealthLog(
            name,
            options.tuning().leaderMissedWithin(),
            lost.andThen(outages::memberLost),
            outages::leaderMissing)
        .start(scope, this::observePeers);
  }

  private Optional<Member> listed(long member) {
    try (PublishedView view = views.acquire()) {
      return MemberTable.find(view.view(), member);
    } catch (MetastoreException closed) {
      return Optional.empty(); // the store is closed, or is being replaced
    }
  }

  /** Leaves out replicas. The cluster does not need a stopped one, yet each leader would log it. */
  private PeerHealthLog.Observation observePeers() {
    Map<Long, Long> silentMillis = new HashMap<>(ratis.followers().silentMillis());
    silentMillis.keySet().removeIf(ratis::isReplica);
    return new PeerHealthLog.Observation(log.status().leaderId(), silentMillis);
  }

  /** Returns the members whose clocks count. Many replicas would outvote the voters' clocks. */
  private List<Member> timekeepers() {
    return cluster.configuration().members().stream()
        .filter(member -> !ratis.isReplica(member.getID()))
        .toList();
  }
}
