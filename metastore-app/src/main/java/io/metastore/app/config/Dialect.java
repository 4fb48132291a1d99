package io.metastore.app.config;

import io.metastore.app.config.value.Setting;
import java.util.Map;

/** Rules by which a server reads its settings. Both dialects have the same flags. */
public enum Dialect {
  /** MetaStore's defaults. Flags and variables take precedence over the configuration file. */
  METASTORE(".metastore"),

  /** etcd's defaults. A configuration file replaces the flags and etcd's variables. */
  ETCD(".etcd");

  private static final Map<String, String> DEFAULTS_OF_ETCD =
      Map.of(
          "listen-client-urls", "http://localhost:2379",
          "listen-peer-urls", "http://localhost:2380",
          "quota-backend-bytes", "0",
          "log-format", "json");

  private final String suffix;

  Dialect(String suffix) {
    this.suffix = suffix;
  }

  /** Returns what follows the member's name in the name of the default data directory. */
  String suffix() {
    return suffix;
  }

  /** Returns a setting with the default and the help text of this dialect. */
  public <T> Setting<T> adapt(Setting<T> setting) {
    if (this == METASTORE) {
      return setting;
    }
    return new Setting<>(
        setting.name(),
        setting.group(),
        setting.label(),
        DEFAULTS_OF_ETCD.getOrDefault(setting.name(), setting.fallback()),
        setting.repeatable(),
        setting.parser(),
        setting.help().replace(METASTORE.suffix, suffix));
  }
}
