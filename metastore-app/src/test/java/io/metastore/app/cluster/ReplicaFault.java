package io.metastore.app.cluster;

import io.metastore.testkit.network.LinkFault;
import java.util.List;

/** Fault of the replica that lasts as long as a fault of the voters, who must not need it. */
enum ReplicaFault {
  UNHARMED,
  FROZEN,
  CUT_OFF,
  /** It is killed, and starts with an empty directory. */
  EMPTIED;

  /** Only one turn needs a start of the replica, which takes seconds. */
  private static final List<ReplicaFault> TURNS =
      List.of(UNHARMED, FROZEN, EMPTIED, UNHARMED, CUT_OFF, UNHARMED, FROZEN, CUT_OFF, UNHARMED);

  /**
   * The replica is cut off together with the leader. It hears a leader that the others have
   * replaced, and must serve no stale read.
   */
  static final FaultRun.Trouble WITH_LEADER =
      new FaultRun.Trouble() {
        @Override
        public void happen(FaultRun run, ClientLoad load) throws Exception {
          ProcessCluster cluster = run.cluster();
          String leader = cluster.leader();
          List<String> others = cluster.names().stream().filter(n -> !n.equals(leader)).toList();
          cluster
              .network()
              .setFaultBetween(
                  List.of(leader, ProcessCluster.REPLICA), others, new LinkFault.Silence());
          run.awaitOthersServed(load, leader);
          cluster.network().heal();
        }

        @Override
        public String toString() {
          return "SILENCE_LEADER_AND_REPLICA";
        }
      };

  /** Returns the fault that goes with a fault of the voters, which has a number in its run. */
  static ReplicaFault beside(FaultRun.Trouble trouble, int number) {
    return trouble.equals(WITH_LEADER) ? UNHARMED : TURNS.get(number % TURNS.size());
  }

  void begin(ProcessCluster cluster) throws Exception {
    switch (this) {
      case UNHARMED -> {}
      case FROZEN -> cluster.signal(ProcessCluster.REPLICA, "STOP");
      case CUT_OFF ->
          cluster.network().setFaultAround(ProcessCluster.REPLICA, new LinkFault.Silence());
      case EMPTIED -> cluster.kill(ProcessCluster.REPLICA);
    }
  }

  /** Ends the fault. The voters must serve, because an empty replica needs a leader to start. */
  void end(ProcessCluster cluster) throws Exception {
    switch (this) {
      case UNHARMED -> {}
      case FROZEN -> cluster.signal(ProcessCluster.REPLICA, "CONT");
      case CUT_OFF -> cluster.network().heal();
      case EMPTIED -> {
        new Membership(cluster).loseData(ProcessCluster.REPLICA);
        cluster.launch(ProcessCluster.REPLICA);
      }
    }
  }
}
