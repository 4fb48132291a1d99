package io.metastore.raft;

import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.format.FormatMigration;
import io.metastore.raft.membership.ClusterProbe;
import io.metastore.raft.membership.ClusterSearch;
import io.metastore.raft.membership.MemberIdentity;
import io.metastore.raft.membership.RestoredCluster;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import io.metastore.raft.transport.LocalPeer;
import java.nio.file.Path;

/** First step of a member's start: finds its identity, and opens its directory. Stateless. */
final class StartingDirectory {
  private StartingDirectory() {}

  /**
   * Opens the data directory.
   *
   * @param unidentified end of connections for a node that may not know its cluster yet
   * @param closing gets the step that closes the directory; abandoned after a failure
   */
  static DataDirectory open(NodeOptions options, LocalPeer unidentified, CloseSequence closing)
      throws StartException, InterruptedException {
    try {
      ClusterProbe probe = new ClusterProbe(unidentified);
      MemberIdentity.requireNotOfAnother(options);
      FormatMigration.run(options);
      SoleMember.prepare(options, probe);
      Path path = options.member().dataDirectory();
      DataDirectory directory =
          DataDirectory.open(path, options.member().log(), identity(options, probe));
      closing.add("data directory", directory::close);
      directory.identity().founders().forEach(unidentified.routes()::addMember);
      return directory;
    } catch (StartException | InterruptedException | RuntimeException e) {
      closing.abandon(e);
      throw e;
    }
  }

  private static DataDirectory.Identity identity(NodeOptions options, ClusterProbe probe)
      throws StartException, InterruptedException {
    boolean restart = DataDirectory.holdsMember(options.member().dataDirectory());
    if (!restart && options.cluster().enrols()) {
      return new ClusterSearch(options, probe).identity();
    }
    DataDirectory.Identity identity = MemberIdentity.identity(options, probe::ask);
    return restart ? identity : RestoredCluster.identity(identity, probe);
  }
}
