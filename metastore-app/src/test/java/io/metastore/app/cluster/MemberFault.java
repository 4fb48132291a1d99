package io.metastore.app.cluster;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.metastore.app.RaftLogFile;
import io.metastore.support.Incompressible;
import io.metastore.support.history.Action;
import io.metastore.testkit.network.LinkFault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;

/** Faults of members and of the network between them. */
enum MemberFault implements FaultRun.Trouble {
  KILL_LEADER {
    @Override
    public void happen(FaultRun run, ClientLoad load) throws Exception {
      String leader = run.cluster().leader();
      run.cluster().kill(leader);
      run.awaitOthersServed(load, leader);
      run.cluster().launch(leader);
    }
  },
  KILL_FOLLOWER {
    @Override
    public void happen(FaultRun run, ClientLoad load) throws Exception {
      String follower = run.follower();
      run.cluster().kill(follower);
      run.awaitOthersServed(load, follower);
      run.cluster().launch(follower);
    }
  },
  KILL_ALL {
    @Override
    public void happen(FaultRun run, ClientLoad load) throws Exception {
      for (String name : run.cluster().names()) {
        run.cluster().kill(name);
      }
      for (String name : run.cluster().names()) {
        run.cluster().launch(name);
      }
    }
  },
  PAUSE_LEADER {
    @Override
    public void happen(FaultRun run, ClientLoad load) throws Exception {
      pause(run, load, run.cluster().leader());
    }
  },
  PAUSE_FOLLOWER {
    @Override
    public void happen(FaultRun run, ClientLoad load) throws Exception {
      pause(run, load, run.follower());
    }
  },
  PAUSE_ALL {
    @Override
    public void happen(FaultRun run, ClientLoad load) throws Exception {
      // The signals take time, so the last running member may start an election meanwhile.
      for (String name : run.cluster().names()) {
        run.cluster().signal(name, "STOP");
      }
      for (String name : run.cluster().names()) {
        run.cluster().signal(name, "CONT");
      }
    }
  },
  RESTART_LEADER {
    @Override
    public void happen(FaultRun run, ClientLoad load) throws Exception {
      String leader = run.cluster().leader();
      run.cluster().process(leader).terminate();
      Assertions.assertEquals(
          0, run.cluster().process(leader).exitCode(), () -> logs(run.cluster()));
      run.awaitOthersServed(load, leader);
      run.cluster().launch(leader);
    }
  },
  CUT_LEADER {
    @Override
    public void happen(FaultRun run, ClientLoad load) throws Exception {
      isolate(run, load, run.cluster().leader(), new LinkFault.Cut());
    }
  },
  SILENCE_LEADER {
    @Override
    public void happen(FaultRun run, ClientLoad load) throws Exception {
      isolate(run, load, run.cluster().leader(), new LinkFault.Silence());
    }
  },
  SILENCE_FOLLOWER {
    @Override
    public void happen(FaultRun run, ClientLoad load) throws Exception {
      isolate(run, load, run.follower(), new LinkFault.Silence());
    }
  },
  CUT_ONE_WAY {
    @Override
    public void happen(FaultRun run, ClientLoad load) throws Exception {
      String leader = run.cluster().leader();
      List<String> others = new ArrayList<>(run.cluster().names());
      others.remove(leader);
      String follower = others.get(run.random().nextInt(others.size()));
      // The follower still receives messages from the leader, but cannot send any to it.
      run.cluster().network().link(follower, leader).setFault(new LinkFault.Cut());
      run.awaitOthersServed(load, follower);
      run.cluster().network().heal();
    }
  },
  DELAY {
    @Override
    public void happen(FaultRun run, ClientLoad load) throws Exception {
      run.cluster().network().setFaultEverywhere(new LinkFault.Delay(Duration.ofMillis(20)));
      load.awaitProgress(run.cluster().names(), 4);
      run.cluster().network().heal();
    }
  },
  /**
   * The member is down until the others have deleted the log that it needs. It must fetch a
   * snapshot.
   */
  FAR_BEHIND {
    @Override
    public void prepare(FaultRun run) throws Exception {
      ProcessCluster cluster = run.cluster();
      String away = ProcessCluster.SMALL_DISK;
      cluster.kill(away);
      String leader = cluster.leader();
      MemberClient writer = cluster.client(leader);
      Path log = cluster.data(leader).resolve("log");
      long lacking = RaftLogFile.segments(log).last();
      Action put = new Action.Put(Incompressible.text(BALLAST_BYTES));
      long end = System.nanoTime() + PURGE_NANOS_MAX;
      // The leader keeps 512 MiB of its log for the member.
      do {
        Assertions.assertTrue(System.nanoTime() < end, () -> "never purged\n" + logs(cluster));
        for (int i = 0; i < BALLASTS; i++) {
          cluster.await("ballast", () -> writer.run("ballast", put).isAcknowledged());
        }
        // The snapshot must fit on the member's disk.
        cluster.await("a compaction", () -> compacts(writer));
      } while (RaftLogFile.segments(log).first() <= lacking);
    }

    @Override
    public void happen(FaultRun run, ClientLoad load) throws Exception {
      ProcessCluster cluster = run.cluster();
      String away = ProcessCluster.SMALL_DISK;
      cluster.launch(away);
      load.awaitProgress(cluster.names(), 4);
      Assertions.assertTrue(
          Files.exists(cluster.data(away).resolve("current-store")), () -> logs(cluster));
    }
  },
  TORN_RECORD {
    @Override
    public void happen(FaultRun run, ClientLoad load) throws Exception {
      String follower = run.follower();
      run.cluster().kill(follower);
      tear(run.cluster().data(follower).resolve("log"));
      run.awaitOthersServed(load, follower);
      run.cluster().launch(follower);
    }
  };

  private static final int BALLAST_BYTES = 1_400_000;
  private static final int BALLASTS = 20;
  private static final long PURGE_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

  private static void pause(FaultRun run, ClientLoad load, String member) throws Exception {
    run.cluster().signal(member, "STOP");
    try {
      run.awaitOthersServed(load, member);
    } finally {
      run.cluster().signal(member, "CONT");
    }
  }

  private static void isolate(FaultRun run, ClientLoad load, String member, LinkFault fault)
      throws Exception {
    run.cluster().network().setFaultAround(member, fault);
    run.awaitOthersServed(load, member);
    run.cluster().network().heal();
  }

  static boolean compacts(MemberClient client) {
    try {
      OptionalLong revision = client.revision();
      revision.ifPresent(client::compact);
      return revision.isPresent();
    } catch (StatusRuntimeException e) {
      // An earlier attempt may have compacted without a response.
      return e.getStatus().getCode() == Status.Code.OUT_OF_RANGE;
    }
  }

  private static String logs(ProcessCluster cluster) {
    try {
      return cluster.logs();
    } catch (IOException e) {
      return e.toString();
    }
  }

  /** Appends half a record to the log, as a power failure during a write does. */
  private static void tear(Path log) throws IOException {
    List<Path> open;
    try (Stream<Path> files = Files.walk(log)) {
      open =
          files.filter(file -> file.getFileName().toString().startsWith("log_inprogress")).toList();
    }
    RaftLogFile.tear(open.getFirst());
  }
}
