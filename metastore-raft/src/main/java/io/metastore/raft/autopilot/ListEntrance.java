package io.metastore.raft.autopilot;

import io.metastore.core.task.TaskScope;
import io.metastore.raft.bootstrap.StartingDirectory;
import io.metastore.raft.directory.BlankDirectory;
import io.metastore.raft.directory.DataDirectory.Identity;
import io.metastore.raft.join.ClusterDiscovery;
import io.metastore.raft.join.ClusterProbe;
import io.metastore.raft.join.FounderCheck;
import io.metastore.raft.join.MemberIdentity;
import io.metastore.raft.options.ClusterEntry;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import java.nio.file.Path;
import java.time.Duration;

/** Way of a member with a fixed list to its identity, as {@link StartPolicy} decides (ADR 61). */
public record ListEntrance(NodeOptions options, ClusterProbe probe) {
  private static final Duration SEARCH_MAX = Duration.ofSeconds(30);

  /** Returns the stored identity, unless there is none, or it is provisional and proves wrong. */
  public Identity identity() throws StartException, InterruptedException {
    Path path = options.member().dataDirectory();
    ClusterEntry way = options.cluster().entry();
    Identity stored = StartingDirectory.prepareListed(options).orElse(null);
    if (stored != null && StartPolicy.resumesListed(way, BlankDirectory.isOfFounder(path))) {
      return stored;
    }
    ClusterDiscovery discovery = new ClusterDiscovery(options, probe);
    if (stored == null && way.addsItself()) {
      StartingDirectory.requireUsable(options, discovery.founder());
    }
    Identity found =
        switch (way.idSource()) {
          case DERIVED -> new FounderCheck(discovery.founder(), probe).identity(false);
          case VERIFIED -> new FounderCheck(discovery.founder(), probe).identity(true);
          case LOOKED_UP -> MemberIdentity.lookUp(options, probe::ask);
          case REQUESTED -> join(discovery, way);
        };
    if (stored != null) {
      if (stored.clusterId() == found.clusterId() && stored.memberId() == found.memberId()) {
        return stored;
      }
      BlankDirectory.vacate(path);
    }
    return found;
  }

  private static Identity join(ClusterDiscovery discovery, ClusterEntry way)
      throws StartException, InterruptedException {
    discovery.requireJoinable();
    long began = System.nanoTime();
    while (true) {
      ClusterDiscovery.Round round = discovery.requestJoin();
      Identity place = round.place();
      if (place != null) {
        return place;
      }
      StartPolicy.Action action = StartPolicy.stepOfListed(way, round);
      if (action == StartPolicy.Action.FOUND) {
        return discovery.founder();
      } else if (action == StartPolicy.Action.REFUSE) {
        throw new StartException(round.reason());
      } else if (System.nanoTime() - began > SEARCH_MAX.toNanos()) {
        throw StartException.unavailable(round.reason());
      }
      TaskScope.pause(Entrance.PAUSE.toNanos());
    }
  }
}
