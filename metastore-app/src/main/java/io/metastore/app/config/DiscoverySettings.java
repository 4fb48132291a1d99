package io.metastore.app.config;

import static io.metastore.app.config.value.Setting.Group.CLUSTER;

import io.metastore.app.config.value.Parsers;
import io.metastore.app.config.value.Setting;
import java.util.List;

/** Settings for finding the members of a new cluster in DNS. */
final class DiscoverySettings {
  static final Setting<String> DISCOVERY_SRV =
      new Setting<>(
          "discovery-srv",
          CLUSTER,
          "domain",
          "",
          Parsers.text(),
          "Domain whose SRV records _etcd-server._tcp (with TLS: _etcd-server-ssl._tcp) name the"
              + " members of a new cluster, instead of --initial-cluster.");
  static final Setting<String> DISCOVERY_SRV_NAME =
      new Setting<>(
          "discovery-srv-name",
          CLUSTER,
          "text",
          "",
          Parsers.text(),
          "Suffix of the service in the SRV records. The suffix blue gives _etcd-server-blue._tcp.");

  static final List<Setting<?>> ALL = List.of(DISCOVERY_SRV, DISCOVERY_SRV_NAME);

  private DiscoverySettings() {}
}
