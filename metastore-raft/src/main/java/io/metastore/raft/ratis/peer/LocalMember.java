package io.metastore.raft.ratis.peer;

import io.metastore.core.version.ClusterVersion;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.LogMark;
import io.metastore.raft.incarnation.Incarnation;
import io.metastore.raft.incarnation.PeerVersions;
import io.metastore.raft.incarnation.Removals;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.PeerUrls;
import java.net.SocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * This member, as its transport needs to know it.
 *
 * @param failed receives a failure that must stop the member
 */
public record LocalMember(
    DataDirectory.Identity identity,
    Incarnation incarnation,
    EarlierRuns earlierRuns,
    Addresses addresses,
    Removals removals,
    PeerVersions versions,
    Consumer<Throwable> failed) {
  /**
   * Traces of earlier runs in the data directory.
   *
   * @param hasCommitted true if an earlier run has committed an entry
   * @param unrecordedFounder true for a founder that may have run without a record of its
   *     incarnation
   */
  public record EarlierRuns(boolean hasCommitted, boolean unrecordedFounder) {
    public static EarlierRuns of(DataDirectory directory) {
      int founders = directory.identity().founders().size();
      return new EarlierRuns(
          directory.logMark().index() != LogMark.NONE,
          founders == 1
              || (founders > 1 && directory.format() == ClusterVersion.V2.directoryFormat()));
    }
  }

  /**
   * Addresses in the member's options.
   *
   * @param listen addresses of the peer port; empty for none
   * @param own host and port under which the others reach this member
   * @param seeds hosts and ports of the other members
   * @param unanimous true if founding the cluster takes all of them
   */
  public record Addresses(
      List<SocketAddress> listen, String own, Set<String> seeds, boolean unanimous) {
    public static Addresses of(NodeOptions options, String own) {
      Set<String> seeds = new HashSet<>();
      options
          .cluster()
          .initialCluster()
          .values()
          .forEach(urls -> seeds.add(PeerUrls.address(urls)));
      seeds.remove(own);
      return new Addresses(
          options.member().peerSockets(),
          own,
          seeds,
          options.cluster().entry().foundsOnlyWithAll());
    }
  }
}
