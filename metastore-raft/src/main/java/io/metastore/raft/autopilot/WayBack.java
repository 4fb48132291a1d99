package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.api.net.Urls;
import io.metastore.raft.directory.ClusterNote;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.join.MemberIdentity;
import io.metastore.raft.options.ClusterEntry;
import io.metastore.raft.options.ClusterOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.PeerUrls;
import io.metastore.raft.options.StartException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Return of an instance to a fixed list of members. The instance may have handed over its vote when
 * it stopped. So it still joins as an instance does, and lets the others do so, until all listed
 * members have returned and vote. It asks for its own vote, changes no other member, and keeps its
 * vote when it stops. Stateless.
 */
public final class WayBack {
  private WayBack() {}

  /** Returns the settings with which a member with a fixed list returns; empty if it need not. */
  public static Optional<AutoCluster> settings(NodeOptions options) throws StartException {
    ClusterOptions cluster = options.cluster();
    Path directory = options.member().dataDirectory();
    Collection<List<URI>> urls = cluster.initialCluster().values();
    if (urls.size() == 1
        || cluster.forceNew()
        || cluster.entry().isReplica()
        || cluster.token().isBlank()
        || urls.stream().flatMap(List::stream).anyMatch(Urls::isSocketFile)
        || ClusterNote.INSTANCE.read(directory).isEmpty()) {
      return Optional.empty();
    }
    // The name that an instance has chosen for itself is in no list, and may change.
    if (cluster.initialCluster().containsKey(DataDirectory.owner(directory).orElseThrow().name())) {
      MemberIdentity.requireNotOfAnother(options);
    }
    return Optional.of(
        AutoCluster.of(cluster.token(), urls.stream().map(PeerUrls::address).toList())
            .withJoinOnly(true));
  }

  /** Returns the options of a returning member, which accepts joins and asks for its vote. */
  public static NodeOptions options(NodeOptions given) {
    return new NodeOptions(
        given.member(),
        given.engine(),
        given.cluster().withEntry(ClusterEntry.JOIN),
        given.tuning(),
        given.maintenance(),
        given.serverVersion(),
        given.metrics());
  }

  /** Returns true if each listed member votes, and none can remove this one automatically. */
  static boolean isComplete(PilotedMember own, Survey found) {
    // A member that has completed its return answers no survey, and so is among the unclear ones.
    if (found.any(other -> !other.getFixedList())
        || !found.unclear().keySet().containsAll(found.missing())) {
      return false;
    }
    List<String> voters =
        own.membership().table().stream()
            .filter(member -> !member.getIsLearner())
            .map(PeerUrls::address)
            .toList();
    return own.options().cluster().initialCluster().values().stream()
        .map(PeerUrls::address)
        .allMatch(voters::contains);
  }
}
