package io.metastore.app.config;

import io.metastore.app.config.value.Nearest;
import io.metastore.app.config.value.Setting;
import io.metastore.app.config.value.Setting.Group;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Keys of the configuration file: the flags that its sections stand for, and mistyped keys. */
final class FileKeys {
  private static final String CLIENT_TLS = "client-transport-security";
  private static final String PEER_TLS = "peer-transport-security";

  /** Sections of etcd's file, and the prefix of their flags. */
  private static final Map<String, String> SECTIONS =
      Map.of(
          CLIENT_TLS,
          "",
          PEER_TLS,
          "peer-",
          "socket-options",
          "socket-",
          "discovery-config",
          "discovery-");

  /** Keys in these sections whose flags have another name, by prefix and key. */
  private static final Map<String, String> RENAMED =
      Map.of(
          "allowed-cn", "client-cert-allowed-cn",
          "allowed-hostname", "client-cert-allowed-hostname",
          "peer-allowed-cn", "peer-cert-allowed-cn",
          "peer-allowed-hostname", "peer-cert-allowed-hostname");

  private static final Set<Group> PROTECTING_GROUPS =
      Set.of(Group.TLS, Group.AUTH, Group.AUDIT, Group.BACKUPS);

  /**
   * Without one of these a member has other data or fewer copies, founds a cluster of its own, or
   * is more open.
   */
  private static final List<Setting<?>> PROTECTING =
      List.of(
          Settings.NAME,
          Settings.DATA_DIR,
          Settings.INITIAL_CLUSTER,
          Settings.INITIAL_CLUSTER_STATE,
          AutoClusterSettings.JOIN_ONLY,
          AutoClusterSettings.MIN_VOTERS,
          DiscoverySettings.DISCOVERY_SRV,
          HttpSettings.HOST_WHITELIST);

  private FileKeys() {}

  static boolean isSection(String key) {
    return SECTIONS.containsKey(key);
  }

  /** Returns the name of the flag for a key in a section. The key may have the prefix itself. */
  static String flag(String section, String key) {
    String prefix = SECTIONS.getOrDefault(section, "");
    String flag = key.startsWith(prefix) ? key : prefix + key;
    return RENAMED.getOrDefault(flag, flag);
  }

  /** Returns the key that an unknown one may stand for. */
  static Optional<String> nearest(String key) {
    return Nearest.to(
        key,
        Stream.concat(Settings.all().stream().map(Setting::name), EtcdFlags.names().stream())
            .toList());
  }

  /** Returns true if a start without a key could lose data or let somebody in. */
  static boolean protects(String key) {
    return key.equals(CLIENT_TLS)
        || key.equals(PEER_TLS)
        || Settings.named(key)
            // This one only turns a check off.
            .filter(setting -> !setting.equals(TlsSettings.PEER_SKIP_CLIENT_SAN_VERIFICATION))
            .filter(
                setting ->
                    PROTECTING.contains(setting) || PROTECTING_GROUPS.contains(setting.group()))
            .isPresent();
  }
}
