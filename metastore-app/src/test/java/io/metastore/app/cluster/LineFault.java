package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.RaftLogFile;
import io.metastore.app.ServerProcess;
import io.metastore.support.Incompressible;
import io.metastore.support.history.Action;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;

/** Kills at a line of the member's log. */
enum LineFault implements FaultRun.Trouble {
  /**
   * A new member is killed when its log has a number of lines: first while it starts, joins and
   * installs a snapshot, and then while it stops. The number grows with each fault of the run, so
   * that a long run reaches every line.
   */
  KILL_AT_LINE {
    @Override
    public void prepare(FaultRun run) throws Exception {
      ProcessCluster cluster = run.cluster();
      String leader = cluster.leader();
      MemberClient writer = cluster.client(leader);
      Action put = new Action.Put(Incompressible.text(BALLAST_BYTES));
      while (!isPurged(cluster)) {
        for (int i = 0; i < BALLASTS; i++) {
          cluster.await("ballast", () -> writer.run("ballast", put).isAcknowledged());
        }
        cluster.await("a compaction", () -> MemberFault.compacts(writer));
      }
    }

    @Override
    public void happen(FaultRun run, ClientLoad load) throws Exception {
      ProcessCluster cluster = run.cluster();
      Membership membership = new Membership(cluster);
      String through = cluster.leader();
      membership.begin(through, MEMBER);
      killAt(cluster.process(MEMBER), run.count(), SNAPSHOT_INSTALLED);
      String firstLog = text(cluster.process(MEMBER));
      membership.add(through, MEMBER);
      assertTrue(Files.exists(cluster.data(MEMBER).resolve("current-store")), "no snapshot");
      String logs = firstLog + text(cluster.process(MEMBER));
      assertTrue(logs.contains("receiving the leader's snapshot"), logs);
      long lines = lines(cluster.process(MEMBER));
      cluster.process(MEMBER).terminate();
      killAt(cluster.process(MEMBER), lines + run.count(), STOPPED);
      membership.add(through, MEMBER);
      run.checkHashes("KILL_AT_LINE", List.of(through, MEMBER));
      cluster.kill(MEMBER);
      membership.remove(through, MEMBER);
      membership.loseData(MEMBER);
    }
  };

  private static final String MEMBER = ProcessCluster.SPARES.getFirst();
  private static final int BALLAST_BYTES = 1_000_000;
  private static final int BALLASTS = 9;

  /** Last line of a join. */
  private static final String SNAPSHOT_INSTALLED = "store replaced by a snapshot";

  /** Last line of a member. */
  private static final String STOPPED = "stopped name=";

  /** Returns true if a new member needs a snapshot, whoever leads. */
  private static boolean isPurged(ProcessCluster cluster) throws IOException {
    for (String name : cluster.names()) {
      if (RaftLogFile.segments(cluster.data(name).resolve("log")).first() == 0) {
        return false;
      }
    }
    return true;
  }

  private static void killAt(ServerProcess member, long line, String last) throws Exception {
    Await.until(
        "line " + line,
        () -> lines(member) >= line || text(member).contains(last) || !member.isAlive());
    System.out.println("killed after: " + text(member).lines().reduce("", (all, next) -> next));
    member.kill();
  }

  private static long lines(ServerProcess member) {
    return text(member).lines().count();
  }

  private static String text(ServerProcess member) {
    try {
      return member.errors();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
