package io.metastore.app.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.app.Command;
import io.metastore.app.Document;
import io.metastore.app.Programs;
import io.metastore.app.ServerProcess;
import io.metastore.app.cluster.SmallDisk;
import io.metastore.app.tls.TlsCluster;
import io.metastore.app.tls.TlsCluster.Member;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The alerts and the dashboard on a real Prometheus that scrapes real members. */
@Tag("operations")
final class PrometheusIT {
  private static final Pattern METRIC = Pattern.compile("\\b(metastore|etcd)_\\w+");
  private static final Pattern LEGEND_LABEL = Pattern.compile("\\{\\{(\\w+)}}");
  private static final Pattern LABEL_VALUES = Pattern.compile("label_values\\((.*), (\\w+)\\)");

  @TempDir private Path folder;

  @Test
  void dashboardAndAlertsFollowARealCluster() throws Exception {
    Programs.require("prometheus");
    try (TlsCluster cluster = new TlsCluster(folder)) {
      configure(cluster);
      cluster.start(
          "--snapshot-dir=" + Files.createDirectory(folder.resolve("snapshots")),
          "--snapshot-schedule=6h",
          "--archive-dir=" + Files.createDirectory(folder.resolve("archive")),
          "--archive-interval=1s");
      try (Prometheus prometheus = new Prometheus(folder)) {
        prometheus.awaitNumber("count(metastore_build_info) == 3");
        cluster.call("quota", "set", "key", "--bytes=1MiB", "--keys=10");
        // A rate needs a sample from before the calls.
        cluster.call("put", "key", "first");
        awaitNextScrapes(prometheus);
        cluster.call("put", "key", "second");
        cluster.call("get", "key");
        assertNotEquals(0, cluster.tryCall("get", "key", "--rev=1000").exitCode());
        runRemedies(cluster);

        checkDashboard(prometheus);
        checkHealthyAlerts(prometheus);
        for (String condition : EtcdAlerts.CONDITIONS) {
          Await.until("no series with " + condition, () -> prometheus.query(condition).isEmpty());
        }
        checkAlertsOfFailures(prometheus, cluster);
      }
    }
  }

  @Test
  void etcdsAlertFiresWithoutAQuotaBeforeTheDiskIsFull() throws Exception {
    Programs.require("prometheus");
    Path directory = folder.resolve("disk");
    int port = FreePorts.next();
    Files.writeString(
        folder.resolve("prometheus.yml"),
        """
        global: {scrape_interval: 1s, evaluation_interval: 1s}
        rule_files: [rules.yml]
        scrape_configs: [{job_name: etcd, static_configs: [{targets: ['127.0.0.1:%s']}]}]
        """
            .formatted(port));
    Files.writeString(
        folder.resolve("rules.yml"),
        "groups: [{name: etcd, rules: [{alert: LowSpace, expr: %s}]}]"
            .formatted(EtcdAlerts.LOW_SPACE));
    Optional<SmallDisk> mounted = SmallDisk.mount(directory, 128);
    assumeTrue(mounted.isPresent(), "a file system of its own needs root, and unshare and nsenter");
    try (SmallDisk disk = mounted.orElseThrow();
        Prometheus prometheus = new Prometheus(folder);
        ServerProcess server =
            ServerProcess.launch(
                disk.wrapper(),
                folder,
                port,
                Map.of(),
                "--data-dir=" + directory.resolve("data"))) {
      server.awaitServing();
      prometheus.awaitNumber("etcd_server_quota_backend_bytes");
      assertEquals(List.of(), prometheus.query(EtcdAlerts.LOW_SPACE));

      disk.fillUpTo(24L << 20);

      prometheus.awaitNumber("ALERTS{alertstate='firing'}");
    }
  }

  /** Follows the manual, with the addresses of the members and shorter intervals. */
  private void configure(TlsCluster cluster) throws Exception {
    String configuration = MonitoringFiles.blocks("yaml").getFirst().replace("15s", "1s");
    int host = 1;
    for (Member member : cluster.members()) {
      String target = "10.0.0." + host++ + ":2381";
      assertTrue(configuration.contains(target), configuration);
      configuration = configuration.replace(target, "127.0.0.1:" + member.metricsPort());
    }
    Files.writeString(folder.resolve("prometheus.yml"), configuration);
    Path copy = Files.createDirectory(folder.resolve("monitoring")).resolve("alerts.yaml");
    Files.copy(MonitoringFiles.FOLDER.resolve("alerts.yaml"), copy);
    String path = Programs.require("promtool").getParent() + ":/usr/bin:/bin";
    String commands = MonitoringFiles.blocks("sh").getFirst();
    Command run = Command.run(folder, Map.of("PATH", path), "sh", "-ec", commands);
    assertEquals(0, run.exitCode(), run::toString);
  }

  private static void runRemedies(TlsCluster cluster) throws Exception {
    List<String> blocks = MonitoringFiles.blocks("sh");
    for (String command : blocks.subList(1, blocks.size())) {
      assertTrue(command.startsWith("metastore "), command);
      cluster.call(command.substring("metastore ".length()).strip().split(" "));
    }
  }

  private static void awaitNextScrapes(Prometheus prometheus) {
    String now = prometheus.query("vector(time())").getFirst().text("value", 1);
    prometheus.awaitNumber("min(timestamp(metastore_build_info)) > " + now);
  }

  /** Fills in the variables, as Grafana does for this cluster and all namespaces. */
  private static String filled(String expression) {
    return expression
        .replace("$job", "metastore")
        .replace("$namespace", ".*")
        .replace("$__rate_interval", "10m")
        .replace("$__range", "3h");
  }

  private static void checkDashboard(Prometheus prometheus) throws Exception {
    Document dashboard = MonitoringFiles.dashboard();
    for (Document panel : dashboard.list("panels")) {
      assertEquals(panel.text("type").equals("row"), panel.list("targets").isEmpty());
      for (Document target : panel.list("targets")) {
        String expression = filled(target.text("expr"));
        prometheus.awaitNumber(expression);
        Document labels = prometheus.query(expression).getFirst().at("metric");
        LEGEND_LABEL
            .matcher(String.valueOf(target.at("legendFormat").value()))
            .results()
            .forEach(label -> assertTrue(labels.at(label.group(1)).exists(), target::toString));
      }
    }
    for (Document variable : dashboard.list("templating", "list")) {
      if (variable.text("type").equals("query")) {
        MatchResult query =
            LABEL_VALUES.matcher(variable.text("query")).results().findFirst().orElseThrow();
        assertEquals(3, prometheus.query(filled(query.group(1))).size(), variable::toString);
      }
    }
  }

  private static void checkHealthyAlerts(Prometheus prometheus) throws Exception {
    for (Document alert : MonitoringFiles.alerts()) {
      List<MatchResult> metrics = METRIC.matcher(alert.text("expr")).results().toList();
      assertFalse(metrics.isEmpty(), alert::toString);
      metrics.forEach(metric -> prometheus.awaitNumber(metric.group()));
    }
    Await.until(
        "all rules are evaluated without an error",
        () -> loaded(prometheus).stream().allMatch(rule -> rule.text("health").equals("ok")));
    assertEquals(MonitoringFiles.alerts().size(), loaded(prometheus).size());
    for (Document rule : loaded(prometheus)) {
      assertTrue(rule.text("annotations", "runbook_url").startsWith("https://"), rule::toString);
    }
    awaitAlerts(prometheus, List.of());
  }

  private static List<Document> loaded(Prometheus prometheus) {
    return prometheus.get("rules").list("groups").stream()
        .flatMap(group -> group.list("rules").stream())
        .toList();
  }

  /**
   * Waits until exactly these alerts are pending or firing, but for the disk, which may be slow.
   */
  private static void awaitAlerts(Prometheus prometheus, List<String> names) {
    Await.until(
        "the alerts " + names,
        () ->
            prometheus.get("alerts").list("alerts").stream()
                .map(alert -> alert.text("labels", "alertname"))
                .filter(name -> !name.startsWith("MetastoreDisk"))
                .toList()
                .equals(names));
  }

  private static void checkAlertsOfFailures(Prometheus prometheus, TlsCluster cluster) {
    Member first = cluster.leader();
    String own = "etcd_server_id{instance='127.0.0.1:" + first.metricsPort() + "'}";
    String id = prometheus.query(own).getFirst().text("metric", "server_id");
    // The next leader has never heard of this member as a follower.
    cluster.kill(first);
    prometheus.awaitNumber("ALERTS{alertname='MetastoreMemberDown', Remote='" + id + "'}");
    awaitAlerts(prometheus, List.of("MetastoreMemberDown"));

    cluster.kill(cluster.leader());
    awaitAlerts(prometheus, List.of("MetastoreNoLeader"));

    cluster.members().forEach(cluster::kill);
    awaitAlerts(prometheus, List.of("MetastoreClusterDown"));
  }
}
