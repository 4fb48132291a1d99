package io.metastore.app.config;

import io.metastore.app.config.value.Names;
import io.metastore.app.config.value.Setting;
import io.metastore.raft.directory.MemberFolder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Search for settings that the operator has meant to give, and without which a member would begin
 * in the wrong place, alone, unprotected or without backups. Only a new member is refused, because
 * a member with data may have served in this way for long. Stateless.
 */
final class LostSettings {
  private static final String PREFIX = "METASTORE_";

  /** Shorter words are similar by chance, as HOME is to NAME. */
  private static final int NAME_LENGTH_MIN = 5;

  private LostSettings() {}

  /** Refuses a new member with such a setting. */
  static void check(Resolution found, Path dataDirectory, Dialect dialect) throws ConfigException {
    if (MemberFolder.hasMember(dataDirectory)) {
      return;
    }
    refuseMisspeltVariables(found);
    if (dialect == Dialect.ETCD) {
      refuseReplacedChecks(found);
    } else {
      refuseEmptyFlags(found);
    }
  }

  /** Installers of etcd have many variables of their own, so the prefix ETCD_ proves nothing. */
  private static void refuseMisspeltVariables(Resolution found) throws ConfigException {
    for (String variable : new TreeSet<>(found.typed().keySet())) {
      String text = found.typed().getOrDefault(variable, "");
      if (!variable.startsWith(PREFIX)
          || variable.length() < PREFIX.length() + NAME_LENGTH_MIN
          || EtcdFlags.isOff(text)) {
        continue;
      }
      String name = variable.substring(PREFIX.length()).replace('_', '-').toLowerCase(Locale.ROOT);
      Optional<Setting<?>> meant =
          FileKeys.nearest(name)
              .filter(nearest -> Settings.named(name).isEmpty())
              .flatMap(Settings::named)
              .filter(setting -> isVital(setting) && !found.value(setting).given());
      if (meant.isPresent()) {
        throw new ConfigException(
            "%s is not a setting; write %s%s, or remove the variable"
                .formatted(variable, PREFIX, Names.upper(meant.get().name())));
      }
    }
  }

  private static boolean isVital(Setting<?> setting) {
    return setting.equals(Settings.CONFIG_FILE) || FileKeys.protects(setting.name());
  }

  /** An empty flag is what a shell makes of a variable that is not set. */
  private static void refuseEmptyFlags(Resolution found) throws ConfigException {
    List<Setting<?>> settings =
        new ArrayList<>(
            List.of(
                Settings.CONFIG_FILE,
                Settings.NAME,
                Settings.DATA_DIR,
                Settings.INITIAL_CLUSTER_STATE));
    if (!found.present(DiscoverySettings.DISCOVERY_SRV)
        && !found.present(AutoClusterSettings.ADDRESSES)) {
      settings.add(Settings.INITIAL_CLUSTER);
    }
    checks(found).forEach(settings::add);
    for (Setting<?> setting : settings) {
      if ("".equals(found.typed().get(setting.flag()))) {
        throw Value.flag(setting.name(), "").refuse("is empty; give it a value, or leave it out");
      }
    }
  }

  /** Under the name etcd, a configuration file replaces all flags and etcd's variables. */
  private static void refuseReplacedChecks(Resolution found) throws ConfigException {
    for (Setting<?> setting : checks(found).toList()) {
      for (String spelling : List.of(setting.flag(), "ETCD_" + Names.upper(setting.name()))) {
        if (!found.value(setting).given()
            && !EtcdFlags.isOff(found.typed().getOrDefault(spelling, ""))) {
          throw new ConfigException(
              spelling
                  + " would check nobody, because the configuration file replaces it; move it"
                  + " into that file, or remove it");
        }
      }
    }
  }

  /** Returns the checks of certificates on the sides that have TLS. */
  private static Stream<Setting<?>> checks(Resolution found) {
    return Stream.of(TlsFlags.CLIENTS, TlsFlags.PEERS)
        .filter(side -> !found.value(side.certificate).text().isBlank())
        .flatMap(side -> side.checks().stream());
  }
}
