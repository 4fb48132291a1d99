package io.metastore.app.config;

import io.metastore.api.net.Urls;
import io.metastore.app.config.value.Setting;
import io.metastore.raft.options.ClusterEntry;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Settings for the other members, checked against each other.
 *
 * @param listenUrls URLs on which they are served
 * @param advertiseUrls URLs under which they reach this member
 * @param initialCluster peer URLs of each member by its name
 * @param entry way into the cluster while the data directory is empty
 */
record PeerSetup(
    List<URI> listenUrls,
    List<URI> advertiseUrls,
    Map<String, List<URI>> initialCluster,
    ClusterEntry entry,
    PeerSecurity security,
    List<String> warnings) {

  /**
   * Resolves the settings.
   *
   * @param listen the listen URLs, with their ports chosen
   * @param listens false for a restore, which opens no port and so needs no certificate
   */
  static PeerSetup of(
      Resolution found,
      Path dataDirectory,
      List<URI> listen,
      Hosts hosts,
      boolean listens,
      Dialect dialect)
      throws ConfigException {
    List<String> warnings = new ArrayList<>();
    List<URI> used = ofOneScheme(found, listen, warnings);
    Setting<List<URI>> advertised = Settings.INITIAL_ADVERTISE_PEER_URLS;
    AdvertisedUrls own = AdvertisedUrls.of(found, advertised, used);
    PeerSecurity security =
        listens
            ? PeerSecurity.of(found, dataDirectory, used.getFirst())
            : new PeerSecurity(PortTls.NONE);
    Setting<List<URI>> model = listens ? Settings.LISTEN_PEER_URLS : advertised;
    URI modelUrl = (listens ? used : own.urls()).getFirst();
    PeerSecurity.check(found.value(advertised), own.urls(), model, modelUrl);
    InitialCluster cluster = InitialCluster.of(found, own, dataDirectory, hosts);
    for (Map.Entry<String, List<URI>> member : cluster.members().entrySet()) {
      // With a certificate, this member can reach both kinds of ports of the others.
      if (security.port().options().isEmpty() || member.getKey().equals(found.get(Settings.NAME))) {
        PeerSecurity.check(
            found.value(Settings.INITIAL_CLUSTER), member.getValue(), model, modelUrl);
      }
    }
    warnings.addAll(cluster.own().warnings());
    warnings.addAll(cluster.warnings());
    ClusterEntry entry =
        switch (found.get(Settings.INITIAL_CLUSTER_STATE)) {
          case NEW -> dialect == Dialect.ETCD ? ClusterEntry.FOUND_BY_MAJORITY : ClusterEntry.FOUND;
          case EXISTING -> ClusterEntry.ADDED;
          case AUTO -> ClusterEntry.FOUND_OR_JOIN;
        };
    return new PeerSetup(
        used,
        cluster.own().urls(),
        cluster.members(),
        found.get(Settings.REPLICA) ? ClusterEntry.REPLICA : entry,
        security,
        warnings);
  }

  /**
   * Returns the listen URLs that are opened: all of them have TLS or none. If both kinds are there,
   * the advertised URL decides. A port in the clear beside TLS would only let others in.
   */
  private static List<URI> ofOneScheme(Resolution found, List<URI> listen, List<String> warnings)
      throws ConfigException {
    if (listen.stream().map(Urls::isSecure).distinct().count() == 1) {
      return listen;
    }
    boolean secure =
        !found.present(Settings.INITIAL_ADVERTISE_PEER_URLS)
            || Urls.isSecure(found.get(Settings.INITIAL_ADVERTISE_PEER_URLS).getFirst());
    for (URI url : listen) {
      if (Urls.isSecure(url) != secure) {
        warnings.add(
            "%s: %s is not opened, because the advertised peer URL has %s"
                .formatted(
                    found.value(Settings.LISTEN_PEER_URLS).spelled(),
                    url,
                    secure ? "TLS" : "no TLS"));
      }
    }
    return listen.stream().filter(url -> Urls.isSecure(url) == secure).toList();
  }
}
