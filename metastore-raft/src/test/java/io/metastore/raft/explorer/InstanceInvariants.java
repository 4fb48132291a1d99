package io.metastore.raft.explorer;

import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.raft.ratis.peer.RatisIds;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;

/** Invariants of automatic membership (ADR 80). Thread-safe. */
final class InstanceInvariants {
  private final Trace trace;
  private final InstancePlan plan;
  private final AtomicLong cluster = new AtomicLong();
  // These two have the ids of Ratis.
  private final Set<String> stopped = ConcurrentHashMap.newKeySet();
  private final Map<String, Promises> promises = new ConcurrentHashMap<>();

  /** Creates the invariants of one schedule. */
  InstanceInvariants(Trace trace, InstancePlan plan) {
    this.trace = trace;
    this.plan = plan;
  }

  Promises promises(String id, String name) {
    return promises.computeIfAbsent(id, first -> new Promises(name, trace));
  }

  /**
   * Called when an instance has its place.
   *
   * @param formerId its id in the run before; 0 if there was none
   */
  void started(String name, ConsensusStatus status, long formerId) {
    trace.event(name + " has the id " + RatisIds.peer(status.memberId()));
    if (formerId != 0 && formerId != status.memberId()) {
      trace.count("instances that joined again");
    }
    cluster.compareAndSet(0, status.clusterId());
    if (cluster.get() != status.clusterId()) {
      trace.violation(Invariant.ONE_CLUSTER, name + " is in a second cluster");
    }
  }

  /** Called before a member stops in order. */
  void stops(long id) {
    stopped.add(RatisIds.peer(id).toString());
  }

  /** Called for a configuration in any log. A member that stops may take a silent one with it. */
  void configured(RaftConfigurationProto entry, Voters voters) {
    if (plan.isOn()
        && !plan.mayShrink()
        && entry.getOldPeersCount() >= 3
        && entry.getPeersCount() < 3) {
      trace.violation(Invariant.THREE_VOTERS_KEPT, "the voters are " + voters);
    }
    int kept = Math.min(plan.voters(), entry.getOldPeersCount());
    // Three voters survive as many failures as four.
    if (entry.getPeersCount() < (kept == 4 ? 3 : kept)
        && Stream.concat(entry.getOldPeersList().stream(), entry.getOldListenersList().stream())
            .noneMatch(peer -> stopped.contains(peer.getId().toStringUtf8()))) {
      trace.violation(Invariant.VOTERS_KEPT, "no member has stopped, but the voters are " + voters);
    }
  }
}
