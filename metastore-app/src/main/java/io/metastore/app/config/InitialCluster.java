package io.metastore.app.config;

import io.metastore.api.net.Urls;
import io.metastore.app.config.value.ClusterState;
import io.metastore.app.config.value.Setting;
import io.metastore.raft.directory.MemberFolder;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Members of a new cluster, from the settings or from DNS. Ids are derived from their URLs as the
 * list spells them, because all members have the same list.
 *
 * @param members peer URLs of each member by its name
 * @param own peer URLs of this member
 */
record InitialCluster(Map<String, List<URI>> members, AdvertisedUrls own, List<String> warnings) {
  /** The peer URL that etcd advertises without a setting, wherever it listens. */
  private static final URI DEFAULT_OF_ETCD = URI.create("http://localhost:2380");

  /** Returns the members. Without a setting it is this member alone. */
  static InitialCluster of(Resolution found, AdvertisedUrls own, Path dataDirectory, Hosts hosts)
      throws ConfigException {
    String name = found.get(Settings.NAME);
    boolean listed = found.present(Settings.INITIAL_CLUSTER);
    boolean discovered = found.present(DiscoverySettings.DISCOVERY_SRV);
    if (listed && discovered) {
      throw found
          .value(DiscoverySettings.DISCOVERY_SRV)
          .refuse("must not be set together with --initial-cluster");
    }
    if (found.get(Settings.REPLICA)) {
      return ofReplica(found, name, own);
    }
    if (found.get(Settings.INITIAL_CLUSTER_STATE) == ClusterState.AUTO) {
      if (discovered) {
        throw found
            .value(DiscoverySettings.DISCOVERY_SRV)
            .refuse("must not be set together with --initial-cluster-state=auto");
      }
      // Also with data: a directory that waited for its founders must not found a cluster alone.
      return listed ? listed(found, name, own, hosts) : alone(name, own, List.of());
    }
    if (MemberFolder.hasMember(dataDirectory)) {
      return listed ? atRestart(found, name, own, hosts.impatient()) : alone(name, own, List.of());
    }
    if (discovered) {
      return discovered(found, name, own);
    }
    return listed ? listed(found, name, own, hosts) : alone(name, own, List.of());
  }

  /** Returns the members through which a replica joins. The flag need not name the replica. */
  private static InitialCluster ofReplica(Resolution found, String name, AdvertisedUrls own)
      throws ConfigException {
    Value state = found.value(Settings.INITIAL_CLUSTER_STATE);
    if (state.given() && found.get(Settings.INITIAL_CLUSTER_STATE) == ClusterState.NEW) {
      throw state.refuse("must be auto or existing, because a replica creates no cluster");
    }
    if (!found.present(Settings.INITIAL_CLUSTER)) {
      throw found
          .value(Settings.REPLICA)
          .refuse("needs --initial-cluster with voters of the cluster");
    }
    Map<String, List<URI>> members = new HashMap<>(found.get(Settings.INITIAL_CLUSTER));
    members.put(name, own.urls());
    return new InitialCluster(members, own, List.of());
  }

  private static InitialCluster alone(String name, AdvertisedUrls own, List<String> warnings) {
    return new InitialCluster(Map.of(name, own.urls()), own, warnings);
  }

  private static InitialCluster with(
      Map<String, List<URI>> members, String name, AdvertisedUrls own) {
    return new InitialCluster(
        members, own.listedAs(members.getOrDefault(name, own.urls())), List.of());
  }

  private static InitialCluster discovered(Resolution found, String name, AdvertisedUrls own)
      throws ConfigException {
    try {
      return with(
          DnsDiscovery.ofSystem()
              .members(
                  found.get(DiscoverySettings.DISCOVERY_SRV),
                  found.value(DiscoverySettings.DISCOVERY_SRV_NAME).text(),
                  name,
                  own.given() ? own.urls() : own.listen()),
          name,
          own);
    } catch (Setting.Refusal refusal) {
      throw found.value(DiscoverySettings.DISCOVERY_SRV).refuseForNow(refusal.reason());
    }
  }

  private static InitialCluster listed(
      Resolution found, String name, AdvertisedUrls own, Hosts hosts) throws ConfigException {
    Map<String, List<URI>> members = found.get(Settings.INITIAL_CLUSTER);
    Value value = found.value(Settings.INITIAL_CLUSTER);
    if (!members.containsKey(name)) {
      throw value.refuse("must name this member, \"" + name + "\" (--name)");
    }
    long urls = members.values().stream().mapToLong(List::size).sum();
    if (members.values().stream().flatMap(List::stream).distinct().count() < urls) {
      throw value.refuse("must not name one URL twice");
    }
    boolean joining = found.get(Settings.INITIAL_CLUSTER_STATE) == ClusterState.EXISTING;
    Hosts.Comparison entry =
        (joining ? hosts.impatient() : hosts).compare(known -> fits(members, name, own, known));
    if (entry.matches()) {
      return with(members, name, own);
    }
    String reason =
        "must give \"%s\" the URLs of --initial-advertise-peer-urls, %s%s"
            .formatted(
                name,
                own,
                entry.unknown().isEmpty()
                    ? ""
                    : " (no address is known for " + String.join(", ", entry.unknown()) + ")");
    if (!joining) {
      throw entry.unknown().isEmpty() ? value.refuse(reason) : value.refuseForNow(reason);
    }
    // The cluster decides whether this is the member that was added.
    return new InitialCluster(
        members, own, List.of(value.spelled() + ": " + reason + "; the URLs in this list count"));
  }

  /** Returns true if the list has URLs for this member that mean the same as its settings. */
  private static boolean fits(
      Map<String, List<URI>> members, String name, AdvertisedUrls own, Hosts hosts) {
    List<URI> entry = members.getOrDefault(name, List.of());
    if (own.given() || entry.isEmpty()) {
      return Urls.match(own.urls(), entry, hosts::includes);
    }
    return entry.stream()
        .allMatch(
            url ->
                own.listen().stream().anyMatch(listen -> hosts.includes(listen, url))
                    || (members.size() == 1
                        && Urls.areSame(DEFAULT_OF_ETCD, url, hosts.resolver())));
  }

  /**
   * Returns the members for a start with data, which has the ids and the addresses. Nothing in the
   * list is refused. Its other members are still worth asking if the data turns out to be old.
   */
  private static InitialCluster atRestart(
      Resolution found, String name, AdvertisedUrls own, Hosts hosts) {
    List<String> outdated =
        List.of(
            found.value(Settings.INITIAL_CLUSTER).spelled()
                + ": does not fit this member, and is ignored because the member has data");
    Map<String, List<URI>> members;
    try {
      members = new HashMap<>(found.get(Settings.INITIAL_CLUSTER));
    } catch (ConfigException unreadable) {
      return alone(name, own, outdated);
    }
    if (!members.containsKey(name)) {
      return alone(name, own, outdated);
    }
    boolean secure = Urls.isSecure(own.urls().getFirst());
    members.values().removeIf(urls -> urls.stream().anyMatch(url -> Urls.isSecure(url) != secure));
    if (fits(members, name, own, hosts)) {
      return with(members, name, own);
    }
    members.put(name, own.urls());
    return new InitialCluster(members, own, outdated);
  }
}
