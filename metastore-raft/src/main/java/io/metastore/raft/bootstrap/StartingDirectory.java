package io.metastore.raft.bootstrap;

import io.metastore.raft.directory.BlankDirectory;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.NodeStorage;
import io.metastore.raft.format.FormatMigration;
import io.metastore.raft.join.ClusterDiscovery;
import io.metastore.raft.join.ClusterProbe;
import io.metastore.raft.join.MemberIdentity;
import io.metastore.raft.options.ClusterEntry;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import io.metastore.raft.transport.LocalPeer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BiConsumer;

/** First step of a member's start: finds its identity, and opens its directory. Stateless. */
public final class StartingDirectory {
  private StartingDirectory() {}

  /**
   * Opens the data directory.
   *
   * @param unidentified end of connections for a node that may not know its cluster yet
   * @param closing gets the step that closes the directory
   */
  public static DataDirectory open(
      NodeOptions options,
      DataDirectory.Identity identity,
      LocalPeer unidentified,
      BiConsumer<String, AutoCloseable> closing)
      throws StartException {
    MemberIdentity.requireRole(options, identity);
    DataDirectory directory =
        DataDirectory.open(options.member().dataDirectory(), options.member().log(), identity);
    closing.accept("data directory", directory);
    directory.identity().founders().forEach(unidentified.routes()::addMember);
    return directory;
  }

  /** Returns the stored identity, unless there is none, or it is provisional and proves wrong. */
  public static DataDirectory.Identity identity(NodeOptions options, LocalPeer unidentified)
      throws StartException, InterruptedException {
    MemberIdentity.requireNotOfAnother(options);
    FormatMigration.run(options);
    SoleMember.prepare(options);
    Path path = options.member().dataDirectory();
    ClusterEntry way = options.cluster().entry();
    DataDirectory.Identity stored = MemberIdentity.stored(options).orElse(null);
    if (stored != null && !(way.foundsProvisionally() && BlankDirectory.isOfFounder(path))) {
      return stored;
    }
    ClusterDiscovery discovery = new ClusterDiscovery(options, new ClusterProbe(unidentified));
    if (stored == null && way.addsItself()) {
      requireUsable(options, discovery.founder());
    }
    DataDirectory.Identity found = discovery.identity();
    if (stored != null) {
      if (stored.clusterId() == found.clusterId() && stored.memberId() == found.memberId()) {
        return stored;
      }
      BlankDirectory.vacate(path);
    }
    return found;
  }

  /** Tries the directory, because a learner that cannot start would keep other nodes out. */
  public static void requireUsable(NodeOptions options, DataDirectory.Identity any)
      throws StartException {
    Path path = options.member().dataDirectory();
    try (DataDirectory trial = DataDirectory.open(path, options.member().log(), any)) {
      trial.abandon();
    } catch (IOException e) {
      throw NodeStorage.refusal(path, e);
    }
  }
}
