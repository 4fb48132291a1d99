package io.metastore.app.config;

import io.metastore.app.config.value.Setting;
import io.metastore.raft.Node;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/** Members of a new cluster, from the settings or from DNS. */
final class InitialCluster {
  private InitialCluster() {}

  /**
   * Returns the peer URL of each member by its name. Without a setting it is this member alone.
   *
   * @param name name of this member
   * @param advertisePeerUrls peer URL of this member
   */
  static Map<String, List<URI>> of(
      Resolution found, String name, List<URI> advertisePeerUrls, Path dataDirectory)
      throws ConfigException {
    return found.present(DiscoverySettings.DISCOVERY_SRV)
        ? discovered(found, name, advertisePeerUrls, dataDirectory)
        : listed(found, name, advertisePeerUrls);
  }

  /** Returns the members that DNS names. Nobody is asked once the member has its data. */
  private static Map<String, List<URI>> discovered(
      Resolution found, String name, List<URI> advertisePeerUrls, Path dataDirectory)
      throws ConfigException {
    Value domain = found.value(DiscoverySettings.DISCOVERY_SRV);
    if (found.present(Settings.INITIAL_CLUSTER)) {
      throw domain.refuse("must not be set together with --initial-cluster");
    }
    if (Node.hasData(dataDirectory)) {
      return Map.of(name, advertisePeerUrls);
    }
    try {
      return DnsDiscovery.OF_SYSTEM.members(
          found.get(DiscoverySettings.DISCOVERY_SRV),
          found.value(DiscoverySettings.DISCOVERY_SRV_NAME).text(),
          name,
          advertisePeerUrls.getFirst());
    } catch (Setting.Refusal refusal) {
      throw domain.refuse(refusal.reason());
    }
  }

  private static Map<String, List<URI>> listed(
      Resolution found, String name, List<URI> advertisePeerUrls) throws ConfigException {
    if (!found.present(Settings.INITIAL_CLUSTER)) {
      return Map.of(name, advertisePeerUrls);
    }
    Map<String, List<URI>> cluster = found.get(Settings.INITIAL_CLUSTER);
    Value value = found.value(Settings.INITIAL_CLUSTER);
    List<URI> own = cluster.get(name);
    if (own == null) {
      throw value.refuse("must name this member, \"" + name + "\" (--name)");
    }
    for (Map.Entry<String, List<URI>> member : cluster.entrySet()) {
      if (member.getValue().size() > 1) {
        throw value.refuse(
            "must give one URL for each member, \""
                + member.getKey()
                + "\" has "
                + member.getValue().size());
      }
    }
    if (!new HashSet<>(own).equals(new HashSet<>(advertisePeerUrls))) {
      throw value.refuse(
          "must give \""
              + name
              + "\" the URLs of --initial-advertise-peer-urls, "
              + String.join(",", advertisePeerUrls.stream().map(URI::toString).toList()));
    }
    long urls = cluster.values().stream().mapToLong(List::size).sum();
    if (cluster.values().stream().flatMap(List::stream).distinct().count() < urls) {
      throw value.refuse("must not name one URL twice");
    }
    return cluster;
  }
}
