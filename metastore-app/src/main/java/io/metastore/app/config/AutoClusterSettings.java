package io.metastore.app.config;

import static io.metastore.app.config.value.Setting.Group.CLUSTER;

import io.metastore.api.AutoCluster;
import io.metastore.api.net.HostPort;
import io.metastore.api.net.Urls;
import io.metastore.api.setting.StoreSetting;
import io.metastore.app.config.value.Parsers;
import io.metastore.app.config.value.Setting;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Settings of automatic membership. */
final class AutoClusterSettings {
  static final Setting<String> ADDRESSES =
      new Setting<>(
          "auto-cluster",
          CLUSTER,
          "host:port,...",
          "",
          Parsers.text(),
          "Where to look for the other instances of a cluster that looks after its own members,"
              + " instead of --initial-cluster. A name may have several addresses.");
  static final Setting<Integer> MIN_VOTERS =
      new Setting<>(
          "auto-cluster-min-voters",
          CLUSTER,
          "count",
          "",
          Parsers.number(1, 5),
          "Number of voters below which the cluster never shrinks. Default: 3, once it has three. With 1, the last server goes on alone.");

  static final Setting<Boolean> JOIN_ONLY =
      Setting.offByDefault(
          "auto-cluster-join-only",
          CLUSTER,
          "Never found an empty cluster: wait for a cluster to join, or for --archive-restore.");

  static final List<Setting<?>> ALL =
      List.of(
          ADDRESSES,
          new Setting<>(
              "auto-cluster-founders",
              CLUSTER,
              "count",
              "3",
              Parsers.number(1, 100),
              "Number of new instances that must meet to found a cluster."),
          new Setting<>(
              "auto-cluster-voters",
              CLUSTER,
              "3|5",
              "3",
              Parsers.number(3, 5),
              "Number of instances that vote."),
          MIN_VOTERS,
          new Setting<>(
              "auto-cluster-replace-after",
              CLUSTER,
              "duration",
              "15s",
              Parsers.duration(Duration.ofMillis(100)),
              "Time after which a silent instance loses its place."),
          new Setting<>(
              "auto-cluster-recovery-code",
              CLUSTER,
              "code",
              "",
              Parsers.text(),
              "Code from the log that recovers a cluster whose majority is lost for good."),
          JOIN_ONLY,
          new Setting<>(
              "auto-cluster-zone",
              CLUSTER,
              "name",
              "",
              String::strip,
              "Zone in which this instance runs. Free votes are spread over the zones."),
          new Setting<>(
              "auto-cluster-node",
              CLUSTER,
              "name",
              "",
              String::strip,
              "Machine on which this instance runs. Free votes are spread over the zones, and then over the machines."));

  private AutoClusterSettings() {}

  /** Returns the settings; empty for a fixed list of members. */
  static Optional<AutoCluster> options(Resolution found, PeerSetup peers) throws ConfigException {
    if (!found.present(ADDRESSES)) {
      refuse(found, ALL, "needs " + ADDRESSES.flag());
      return Optional.empty();
    }
    refuse(
        found,
        List.of(
            Settings.NAME,
            Settings.INITIAL_CLUSTER,
            Settings.INITIAL_CLUSTER_STATE,
            Settings.REPLICA,
            Settings.FORCE_NEW_CLUSTER,
            Settings.KEEP_REVISION,
            Settings.MAX_LEARNERS,
            Settings.STRICT_RECONFIG_CHECK,
            DiscoverySettings.DISCOVERY_SRV),
        "is for a fixed list of members; leave it out with " + ADDRESSES.flag());
    String token = found.get(Settings.INITIAL_CLUSTER_TOKEN);
    if (!found.value(Settings.INITIAL_CLUSTER_TOKEN).given() || token.isBlank()) {
      throw found
          .value(ADDRESSES)
          .refuse("needs a --initial-cluster-token that only this cluster has");
    }
    AutoCluster cluster =
        checked(found, ADDRESSES, text -> AutoCluster.of(token, List.of(text.split(",", -1))));
    for (StoreSetting<AutoCluster> setting : StoreSetting.AUTO_CLUSTER) {
      Setting<?> flag = Settings.named("auto-cluster-" + setting.name()).orElseThrow();
      if (found.present(flag)) {
        AutoCluster before = cluster;
        cluster = checked(found, flag, value -> setting.setter().apply(before, value.toString()));
      }
    }
    return Optional.of(withPeerAddress(cluster, found, peers));
  }

  /** Without the flags for peer URLs, the instance chooses its address. */
  private static AutoCluster withPeerAddress(AutoCluster cluster, Resolution found, PeerSetup peers)
      throws ConfigException {
    Value listen = found.value(Settings.LISTEN_PEER_URLS);
    Value advertise = found.value(Settings.INITIAL_ADVERTISE_PEER_URLS);
    if (!listen.given() && !advertise.given()) {
      return cluster;
    }
    AutoCluster placed = cluster;
    try {
      if (listen.given()) {
        HostPort at = HostPort.of(only(listen, peers.listenUrls()));
        placed = placed.withPeerListen(new InetSocketAddress(at.host(), at.port()));
      }
      return placed.withPeerUrl(only(advertise, peers.advertiseUrls()));
    } catch (IllegalArgumentException e) {
      throw found.value(ADDRESSES).refuse(String.valueOf(e.getMessage()));
    }
  }

  private static URI only(Value value, List<URI> urls) throws ConfigException {
    if (urls.size() != 1 || Urls.isSocketFile(urls.getFirst())) {
      throw value.refuse("must be one URL with a host and a port, because of " + ADDRESSES.flag());
    }
    return urls.getFirst();
  }

  private static <T> AutoCluster checked(
      Resolution found, Setting<T> setting, Function<T, AutoCluster> use) throws ConfigException {
    try {
      return use.apply(found.get(setting));
    } catch (IllegalArgumentException e) {
      throw found.value(setting).refuse(String.valueOf(e.getMessage()));
    }
  }

  /** Refuses the first of some settings that differs from its default. */
  private static void refuse(Resolution found, List<Setting<?>> settings, String reason)
      throws ConfigException {
    for (Setting<?> setting : settings) {
      Value value = found.value(setting);
      if (value.given() && !value.text().equals(setting.fallback())) {
        throw value.refuse(reason);
      }
    }
  }
}
