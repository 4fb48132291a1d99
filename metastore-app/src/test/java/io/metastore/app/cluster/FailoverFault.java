package io.metastore.app.cluster;

import io.metastore.testkit.network.LinkFault;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Fault of one member that costs a {@link FailoverProgram} at that member nothing.
 *
 * @param leader true if the member is the leader
 * @param timed true if the fault outlasts the TTL; if false, no slowness can end a lease
 */
record FailoverFault(Kind kind, boolean leader, boolean timed) implements FaultRun.Trouble {
  enum Kind {
    KILLED,
    FROZEN,
    CUT_OFF,
    RESTARTING
  }

  static final List<FailoverFault> ALL =
      Stream.of(true, false)
          .flatMap(
              leader -> Stream.of(Kind.values()).map(kind -> new FailoverFault(kind, leader, true)))
          .toList();

  /** The longest TTL that the manual recommends, because the machine may be busy. */
  private static final Duration TTL = Duration.ofSeconds(15);

  @Override
  public void happen(FaultRun run, ClientLoad load) throws Exception {
    String member = member(run);
    Duration ttl = timed ? TTL : Duration.ofHours(1);
    try (FailoverProgram program =
        new FailoverProgram(run.cluster(), member, "program" + run.count() + "-", ttl)) {
      begin(run.cluster(), member);
      try {
        if (timed) {
          program.outlastTtl();
        } else {
          program.awaitService();
        }
      } finally {
        end(run.cluster(), member);
      }
      program.check();
      System.out.println(this + ": gets " + program.gets() + ", puts " + program.puts());
    }
  }

  String member(FaultRun run) throws Exception {
    return leader ? run.cluster().leader() : run.follower();
  }

  void begin(ProcessCluster cluster, String member) throws Exception {
    switch (kind) {
      case KILLED -> cluster.kill(member);
      case FROZEN -> cluster.signal(member, "STOP");
      case CUT_OFF -> cluster.network().setFaultAround(member, new LinkFault.Silence());
      case RESTARTING -> {
        cluster.process(member).terminate();
        var _ = cluster.process(member).exitCode();
        cluster.launch(member);
      }
    }
  }

  void end(ProcessCluster cluster, String member) throws Exception {
    switch (kind) {
      case KILLED -> cluster.launch(member);
      case FROZEN -> cluster.signal(member, "CONT");
      case CUT_OFF -> cluster.network().heal();
      case RESTARTING -> cluster.awaitServing();
    }
  }

  @Override
  public String toString() {
    return "FAILOVER_" + (leader ? "LEADER_" : "FOLLOWER_") + kind;
  }
}
