package io.metastore.raft.join;

import io.metastore.api.net.Resolver;
import io.metastore.api.net.Urls;
import io.metastore.core.message.Member;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.options.ClusterOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.PeerUrls;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/** Reads, derives or looks up the identity of a starting member. Stateless. */
public final class MemberIdentity {
  /** Client that asks a member of a running cluster; see {@code ClusterProbe}. */
  @FunctionalInterface
  public interface Probe<T> {
    T ask(String address, Duration timeout) throws IOException;
  }

  private MemberIdentity() {}

  /** Returns the identity in the data directory; empty if the directory has no member. */
  public static Optional<DataDirectory.Identity> stored(NodeOptions options) throws StartException {
    String name = options.member().name();
    String engine = options.engine().provider().name();
    // DataDirectory.open compares the engine with the stored one, and records the name.
    return DataDirectory.owner(options.member().dataDirectory())
        .map(
            own ->
                new DataDirectory.Identity(
                    own.clusterId(),
                    own.memberId(),
                    name,
                    engine,
                    own.founders(),
                    own.learner(),
                    own.replica()));
  }

  /**
   * Refuses a new name if it may be the name of another member, which was given the wrong directory
   * or a copy. Two processes would run under one id.
   */
  public static void requireNotOfAnother(NodeOptions options) throws StartException {
    String name = options.member().name();
    Path path = options.member().dataDirectory();
    Optional<DataDirectory.Identity> renamed =
        DataDirectory.owner(path).filter(owner -> !owner.name().equals(name));
    if (renamed.isEmpty()) {
      return;
    }
    DataDirectory.Identity owner = renamed.get();
    String address = PeerUrls.address(options.member().advertisePeerUrls());
    // A restore without flags makes one founder, with a default address.
    boolean own =
        owner.founders().size() == 1 || address.equals(owner.founders().get(owner.memberId()));
    boolean listed = options.cluster().initialCluster().containsKey(owner.name());
    if (listed || !own) {
      throw new StartException(
          "name",
          name,
          "%s belongs to member %s, and %s: use this member's own data directory. To rename %s, %s"
              .formatted(
                  path,
                  owner.name(),
                  listed
                      ? "--initial-cluster has both names"
                      : "the peer URL may be another member's",
                  owner.name(),
                  listed
                      ? "leave the old name out"
                      : "start it once with the peer URL that it was founded with, or remove and add it"));
    }
  }

  /** Refuses to start a replica as another kind of member, or another member as a replica. */
  public static void requireRole(NodeOptions options, DataDirectory.Identity identity)
      throws StartException {
    if (identity.replica() != options.cluster().entry().isReplica()) {
      throw new StartException(
          "member %s (%s) %s. To change its role, remove the member and empty its data directory"
              .formatted(
                  identity.name(),
                  MemberIds.hex(identity.memberId()),
                  identity.replica()
                      ? "is a replica: start it with --replica or Bootstrap.Join.asReplica"
                      : "is no replica: start it without --replica or Bootstrap.Join.asReplica"));
    }
  }

  /**
   * Finds this member in the list of a running cluster. Waits until one of its members answers.
   *
   * @throws StartException if the cluster does not know this member
   */
  public static DataDirectory.Identity lookUp(NodeOptions options, Probe<RunningCluster> probe)
      throws StartException, InterruptedException {
    Map<String, PeerPoll.Question<Optional<DataDirectory.Identity>>> others = new HashMap<>();
    options
        .cluster()
        .initialCluster()
        .forEach(
            (name, urls) -> {
              if (!name.equals(options.member().name())) {
                others.put(name, patience -> Optional.of(knownTo(urls, options, probe, patience)));
              }
            });
    if (others.isEmpty()) {
      throw new StartException(
          "initial-cluster-state", "existing", "initial-cluster names no other member to join");
    }
    return new PeerPoll(options.member().name(), "a member of the cluster to join")
        .firstAnswer(others)
        .orElseThrow(
            () ->
                new StartException(
                    "initial-cluster-state",
                    "existing",
                    "no member of the cluster has the peer URLs "
                        + options.member().advertisePeerUrls()
                        + ": add this member first (member add), or correct"
                        + " --initial-advertise-peer-urls"));
  }

  /** Asks a member for this node's identity; empty if its cluster does not have this node. */
  private static Optional<DataDirectory.Identity> knownTo(
      List<URI> member, NodeOptions options, Probe<RunningCluster> probe, Duration patience)
      throws IOException {
    RunningCluster cluster = probe.ask(PeerUrls.address(member), patience);
    if (cluster.partial()) {
      // A partial list may have only the address of a member.
      List<Member> own = cluster.at(PeerUrls.address(options.member().advertisePeerUrls()));
      if (own.isEmpty()) {
        throw new IOException("it has no leader");
      }
      return Optional.of(identity(cluster.id(), own.getFirst(), options));
    }
    return among(cluster.members(), options).map(known -> identity(cluster.id(), known, options));
  }

  /**
   * Finds this node by its URLs in the initial cluster, as etcd does. If it advertises others, its
   * name may be a mistake, so it must not take the id of a member that has run.
   */
  private static Optional<Member> among(List<Member> members, NodeOptions options) {
    List<URI> own =
        options.cluster().initialCluster().getOrDefault(options.member().name(), List.of());
    boolean advertised = Urls.match(own, options.member().advertisePeerUrls(), URI::equals);
    List<Member> found = with(own, members, URI::equals);
    if (found.isEmpty()) {
      found = with(own, members, (one, other) -> Urls.areSame(one, other, Resolver.SYSTEM));
    }
    return found.size() == 1 && (advertised || found.getFirst().getName().isEmpty())
        ? Optional.of(found.getFirst())
        : Optional.empty();
  }

  private static List<Member> with(
      List<URI> urls, List<Member> members, BiPredicate<URI, URI> same) {
    return members.stream().filter(member -> Urls.match(urls, PeerUrls.of(member), same)).toList();
  }

  static DataDirectory.Identity identity(long clusterId, Member known, NodeOptions options) {
    return new DataDirectory.Identity(
        clusterId,
        known.getID(),
        options.member().name(),
        options.engine().provider().name(),
        Map.of(),
        known.getIsLearner(),
        known.getMetastoreReplica());
  }

  /**
   * Returns the identity of a member of a new cluster. The options must have been checked.
   *
   * @param name one of the names in the initial cluster
   * @param engine name of the storage engine
   */
  public static DataDirectory.Identity ofNewCluster(
      String name, String engine, ClusterOptions cluster) {
    Map<String, Long> ids = new HashMap<>();
    Map<Long, String> founders = new TreeMap<>();
    cluster
        .initialCluster()
        .forEach(
            (member, urls) -> {
              long id = MemberIds.memberId(urls, cluster.token());
              ids.put(member, id);
              founders.put(id, PeerUrls.address(urls));
            });
    return new DataDirectory.Identity(
        MemberIds.clusterId(ids.values()),
        ids.getOrDefault(name, 0L),
        name,
        engine,
        founders,
        false);
  }
}
