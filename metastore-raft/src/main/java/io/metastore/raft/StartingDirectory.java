package io.metastore.raft;

import io.metastore.raft.directory.BlankDirectory;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.NodeStorage;
import io.metastore.raft.format.FormatMigration;
import io.metastore.raft.membership.ClusterProbe;
import io.metastore.raft.membership.ClusterSearch;
import io.metastore.raft.membership.MemberIdentity;
import io.metastore.raft.membership.RestoredCluster;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import io.metastore.raft.transport.LocalPeer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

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
    } catch (StartException | InterruptedException | RuntimeException | Error e) {
      closing.abandon(e);
      throw e;
    }
  }

  private static DataDirectory.Identity identity(NodeOptions options, ClusterProbe probe)
      throws StartException, InterruptedException {
    Path path = options.member().dataDirectory();
    boolean restart = DataDirectory.holdsMember(path);
    if (options.cluster().entry().isOfEmbedded()
        && (!restart || BlankDirectory.isOfFounder(path))) {
      return search(options, probe);
    }
    DataDirectory.Identity identity = MemberIdentity.identity(options, probe::ask);
    return restart ? identity : RestoredCluster.identity(identity, probe);
  }

  /** Finds the identity of an embedded node without data, which may replace an earlier guess. */
  private static DataDirectory.Identity search(NodeOptions options, ClusterProbe probe)
      throws StartException, InterruptedException {
    Path path = options.member().dataDirectory();
    ClusterSearch search = new ClusterSearch(options, probe);
    Optional<DataDirectory.Identity> guess = DataDirectory.owner(path);
    if (guess.isEmpty() && options.cluster().enrols()) {
      requireUsable(options, search.founder());
    }
    DataDirectory.Identity found = search.identity();
    if (guess.isEmpty()) {
      return found;
    }
    if (guess.get().clusterId() == found.clusterId()
        && guess.get().memberId() == found.memberId()) {
      return MemberIdentity.identity(options, probe::ask);
    }
    BlankDirectory.vacate(path);
    return found;
  }

  /** Tries the directory, because a learner that cannot start would keep other nodes out. */
  private static void requireUsable(NodeOptions options, DataDirectory.Identity any)
      throws StartException {
    Path path = options.member().dataDirectory();
    try (DataDirectory trial = DataDirectory.open(path, options.member().log(), any)) {
      trial.abandon();
    } catch (IOException e) {
      throw NodeStorage.refusal(path, e);
    }
  }
}
