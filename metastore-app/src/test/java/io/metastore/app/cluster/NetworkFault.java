package io.metastore.app.cluster;

import io.metastore.support.MemberNetwork;
import java.util.List;

/** Faults of the network between members that are not the same for both sides, or for all. */
enum NetworkFault implements FaultRun.Trouble {
  /** No member receives what the leader sends, but the leader receives everything. */
  MUTE_LEADER {
    @Override
    public void happen(FaultRun run, ClientLoad load) throws Exception {
      String leader = run.cluster().leader();
      lose(run, load, leader, List.of(leader), others(run, leader));
    }
  },
  /** The leader receives nothing, but all members receive what it sends. */
  DEAF_LEADER {
    @Override
    public void happen(FaultRun run, ClientLoad load) throws Exception {
      String leader = run.cluster().leader();
      lose(run, load, leader, others(run, leader), List.of(leader));
    }
  },
  MUTE_FOLLOWER {
    @Override
    public void happen(FaultRun run, ClientLoad load) throws Exception {
      String follower = run.follower();
      lose(run, load, follower, List.of(follower), others(run, follower));
    }
  },
  DEAF_FOLLOWER {
    @Override
    public void happen(FaultRun run, ClientLoad load) throws Exception {
      String follower = run.follower();
      lose(run, load, follower, others(run, follower), List.of(follower));
    }
  },
  /** One follower does not receive what the leader sends. Everything else arrives. */
  LEADER_TO_FOLLOWER {
    @Override
    public void happen(FaultRun run, ClientLoad load) throws Exception {
      String follower = run.follower();
      lose(run, load, follower, List.of(run.cluster().leader()), List.of(follower));
    }
  },
  /** The leader does not receive what one follower sends. Everything else arrives. */
  FOLLOWER_TO_LEADER {
    @Override
    public void happen(FaultRun run, ClientLoad load) throws Exception {
      String follower = run.follower();
      lose(run, load, follower, List.of(follower), List.of(run.cluster().leader()));
    }
  },
  /** A follower starts on another host, with the same name. The others run on. */
  NEW_HOST {
    @Override
    public void happen(FaultRun run, ClientLoad load) throws Exception {
      String follower = run.follower();
      run.cluster().kill(follower);
      run.cluster().moveHost(follower);
      run.awaitOthersServed(load, follower);
      run.cluster().launch(follower);
    }
  };

  private static List<String> others(FaultRun run, String member) {
    return run.cluster().names().stream().filter(name -> !name.equals(member)).toList();
  }

  /**
   * Loses what some members send to others, until the clients of all members but one are served.
   */
  private static void lose(
      FaultRun run, ClientLoad load, String unserved, List<String> some, List<String> others)
      throws Exception {
    MemberNetwork network = run.cluster().network();
    for (String from : some) {
      for (String to : others) {
        network.lose(from, to);
      }
    }
    run.awaitOthersServed(load, unserved);
    network.heal();
  }
}
