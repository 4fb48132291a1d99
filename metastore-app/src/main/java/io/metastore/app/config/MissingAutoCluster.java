package io.metastore.app.config;

import io.metastore.app.config.value.Nearest;
import io.metastore.raft.directory.MemberFolder;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Check for a list of automatic membership that is empty or has a mistyped name. All instances
 * share their settings, so each would found a cluster of its own. Stateless.
 */
final class MissingAutoCluster {
  private static final String NAME = "autocluster";

  private MissingAutoCluster() {}

  /**
   * Refuses to found a cluster of one if a name resembles {@code auto-cluster}, and there is an
   * address or a cluster token. Without either, the settings may be a template that is not in use.
   */
  static void check(Resolution found, Path dataDirectory) throws ConfigException {
    if (found.present(AutoClusterSettings.ADDRESSES)
        || found.value(Settings.INITIAL_CLUSTER).given()
        || found.present(DiscoverySettings.DISCOVERY_SRV)) {
      return;
    }
    Map<String, String> similar = new TreeMap<>(found.typed());
    similar.keySet().removeIf(name -> !isSimilar(letters(name)));
    String token = found.value(Settings.INITIAL_CLUSTER_TOKEN).text();
    boolean hasToken = !token.isBlank() && !token.equals(Settings.INITIAL_CLUSTER_TOKEN.fallback());
    if (similar.values().stream().anyMatch(text -> hasToken || text.matches("(?s).*:\\d.*"))
        && similar.entrySet().stream().noneMatch(MissingAutoCluster::turnsOff)
        && !MemberFolder.hasMember(dataDirectory)) {
      throw new ConfigException(
          String.join(", ", similar.keySet())
              + ": automatic membership has no addresses, so each instance would found a cluster"
              + " of its own. List them in --auto-cluster, METASTORE_AUTO_CLUSTER or the file's"
              + " key auto-cluster. For a single member, remove these settings or set"
              + " --initial-cluster");
    }
  }

  private static String letters(String name) {
    return name.toLowerCase(Locale.ROOT)
        .replaceAll("[^a-z]", "")
        .replaceFirst("^(metastore|etcd)", "");
  }

  private static boolean isSimilar(String letters) {
    String start = letters.substring(0, Math.min(letters.length(), NAME.length()));
    // Not another word before "cluster", as in aws-cluster.
    return Nearest.to(start, List.of(NAME)).isPresent() && start.matches(".?(au|ut|to|at|ua).*");
  }

  private static boolean turnsOff(Map.Entry<String, String> setting) {
    return letters(setting.getKey()).matches(NAME + "(enabled)?")
        && setting.getValue().strip().equalsIgnoreCase("false");
  }
}
