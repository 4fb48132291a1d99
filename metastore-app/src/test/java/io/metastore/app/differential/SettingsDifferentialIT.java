package io.metastore.app.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.cli.ServeArguments;
import io.metastore.app.config.ConfigException;
import io.metastore.app.config.ServerConfig;
import io.metastore.app.config.value.LogLevel;
import io.metastore.raft.options.MaintenanceOptions;
import io.metastore.support.Installed;
import io.metastore.testkit.network.FreePorts;
import io.metastore.testkit.storage.Seed;
import io.metastore.tools.context.DurationText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.ParameterException;

/**
 * Random files, flags and variables go to etcd and to MetaStore. What etcd starts with, MetaStore
 * must accept, with the values that etcd logs, unless {@link #KNOWN} has the difference. {@code
 * -Dmetastore.etcd=PATH} names another etcd, and {@code -Dmetastore.setups=N} tries more.
 */
final class SettingsDifferentialIT {
  private static final Path ETCD = ReferenceEtcd.EXECUTABLE;
  private static final int SET_UPS = Integer.getInteger("metastore.setups", 40);

  /**
   * Difference that is meant. {@code docs/reference/compatibility.md} has them too.
   *
   * @param release pattern of the beginning of the versions of etcd that differ
   * @param typed pattern of {@code name=value} without quotes, for one setting of the set-up
   * @param difference pattern of the beginning of the difference, as the test reports it
   */
  private record Known(String release, String typed, String difference, String reason) {
    boolean explains(String version, SetUp setUp, String found) {
      return version.matches(release + ".*")
          && found.matches("(?s)(" + difference + ").*")
          && setUp.settings().entrySet().stream()
              .anyMatch(setting -> setting.toString().replaceAll("['\"]", "").matches(typed));
    }
  }

  private static final List<Known> KNOWN =
      List.of(
          new Known(
              "3.",
              "(peer-)?client-cert-auth=(?i:true|t|1|yes|y|on)",
              "refused: .*has no effect without --(peer-)?cert-file",
              "without a certificate nobody is checked, although the operator expects it"),
          new Known(
              "3.",
              "auto-compaction-retention=(-1h|500us)",
              "refused: .*(?i:auto.compaction.retention)",
              "it would remove all history, or keep the member busy"),
          new Known(
              "3.",
              ".*",
              "quota-backend-bytes: -1, etcd 2147483648",
              "there is no quota by default"),
          new Known(
              "3.",
              "max-(request-bytes|learners)=.*",
              "max-request-bytes: (1024, etcd 512|268435456, etcd 1073741824)"
                  + "|max-learners: 100, etcd 1000",
              "the nearest limit that is allowed is used, with a warning"),
          new Known(
              "3.[45]",
              "(corrupt-check-time|feature-gates)=.+",
              "corrupt-check-time-interval: .*, etcd 0s|initial-corrupt-check: true",
              "the names of later releases count; this one passes over them"),
          new Known(
              "3.[45]",
              "auto-compaction-retention=\\+?[0-9]+",
              "auto-compaction-interval: PT[0-9]+H, etcd 0s",
              "without a mode it is hours, as in later releases; this one then compacts nothing"),
          new Known(
              "3.7",
              "experimental-(corrupt-check-time|initial-corrupt-check)=.*",
              "corrupt-check-time-interval: .*, etcd 0s|initial-corrupt-check: true",
              "the names of earlier releases count; this one passes over them"));

  @TempDir private Path folder;

  @Test
  void whatEtcdStartsWithIsAcceptedAndMeansTheSame() throws Exception {
    Installed.require(ETCD, "etcd-server");
    String version = EtcdStart.version(ETCD);
    long first = Seed.of("SettingsDifferentialIT");
    String client = "http://127.0.0.1:" + FreePorts.next();
    String peer = "http://127.0.0.1:" + FreePorts.next();
    List<String> failures = new ArrayList<>();
    int compared = 0;
    for (long seed = first; seed < first + SET_UPS; seed++) {
      Path own = Files.createDirectory(folder.resolve(Long.toString(seed)));
      SetUp setUp = SetUp.of(seed, own, client, peer);
      // Before etcd has written into the data directory.
      Ours ours = Ours.of(setUp);
      Optional<Map<String, String>> logged = EtcdStart.run(ETCD, setUp, own, peer);
      if (logged.isPresent()) {
        compared += logged.get().isEmpty() ? 0 : 1;
        for (String difference : ours.differences(logged.get())) {
          if (KNOWN.stream().noneMatch(known -> known.explains(version, setUp, difference))) {
            failures.add("-Dmetastore.seed=" + seed + ": " + difference + "\n" + setUp);
          }
        }
      }
    }
    System.out.printf(
        "SettingsDifferentialIT: etcd %s, seed %d, %d of %d compared%n",
        version, first, compared, SET_UPS);
    assertEquals("", String.join("\n", failures));
    assertTrue(compared >= SET_UPS / 5, "etcd has started with " + compared + " only");
  }

  /**
   * Result of MetaStore's reading.
   *
   * @param refusal empty if the set-up is accepted
   * @param values settings by their names in etcd's log
   * @param logsInfo true if the log level is info or debug
   */
  private record Ours(String refusal, Map<String, Object> values, boolean logsInfo) {
    static Ours of(SetUp setUp) {
      try {
        ServerConfig config = ServeArguments.parse(setUp.arguments(), setUp.environment());
        LogLevel level = config.service().log().level();
        return new Ours(
            "", asEtcdLogs(setUp, config), level == LogLevel.DEBUG || level == LogLevel.INFO);
      } catch (ConfigException | ParameterException e) {
        return new Ours("refused: " + e.getMessage(), Map.of(), false);
      }
    }

    List<String> differences(Map<String, String> logged) {
      if (!refusal.isEmpty()) {
        return List.of(refusal);
      }
      List<String> differences = new ArrayList<>();
      if (logsInfo == logged.isEmpty()) {
        differences.add("log-level: " + (logsInfo ? "info or lower" : "above info"));
      }
      for (Map.Entry<String, Object> value : values.entrySet()) {
        String text = logged.get(value.getKey());
        if (text != null && !isSame(value.getValue(), text)) {
          differences.add(value.getKey() + ": " + value.getValue() + ", etcd " + text);
        }
      }
      return differences;
    }
  }

  private static boolean isSame(Object ours, String logged) {
    return ours instanceof Duration duration
        ? duration.equals(DurationText.parse(logged).orElseThrow())
        : ours.toString().equals(logged);
  }

  private static Map<String, Object> asEtcdLogs(SetUp setUp, ServerConfig config) {
    MaintenanceOptions maintenance = config.maintenance();
    Duration heartbeat = config.tuning().heartbeatInterval();
    Map<String, Object> values = new HashMap<>();
    values.put("name", config.member().name());
    values.put("data-dir", config.member().dataDirectory());
    values.put("listen-client-urls", sorted(config.member().clientUrls()));
    values.put("initial-advertise-peer-urls", sorted(config.member().advertisePeerUrls()));
    values.put(
        "initial-cluster",
        config.cluster().initialCluster().entrySet().stream()
            .map(member -> member.getKey() + "=" + sorted(member.getValue()))
            .collect(Collectors.joining(",")));
    values.put("initial-cluster-token", config.cluster().token());
    values.put("force-new-cluster", config.cluster().forceNew());
    if (setUp.settings().containsKey("pre-vote")) {
      // Only etcd 3.4 has another default.
      values.put("pre-vote", config.cluster().preVote());
    }
    values.put("max-learners", config.cluster().learnersMax());
    values.put("heartbeat-interval", heartbeat);
    // etcd logs a whole number of heartbeats.
    values.put(
        "election-timeout",
        heartbeat.multipliedBy(config.tuning().electionTimeout().dividedBy(heartbeat)));
    values.put("max-request-bytes", config.tuning().limits().requestBytesMax());
    values.put(
        "quota-backend-bytes", maintenance.quotaBytes() == 0 ? 2L << 30 : maintenance.quotaBytes());
    values.put(
        "auto-compaction-interval",
        maintenance.compactionPeriod().plusNanos(maintenance.compactionRevisions()));
    // Our default is a day, and etcd's is never. No random setting has a day.
    Duration whole = maintenance.divergence().wholeInterval();
    values.put("corrupt-check-time-interval", whole.toDays() == 1 ? Duration.ZERO : whole);
    values.put("initial-corrupt-check", maintenance.divergence().atStart());
    values.put("cors", allowed(config.service().http().origins()));
    values.put("host-whitelist", allowed(config.service().http().hosts()));
    return values;
  }

  private static String allowed(Set<String> names) {
    return names.isEmpty() ? "*" : sorted(names);
  }

  private static String sorted(Collection<?> items) {
    Set<String> texts = new TreeSet<>();
    items.forEach(item -> texts.add(item.toString()));
    return String.join(",", texts);
  }
}
