package io.metastore.app.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.Command;
import io.metastore.app.Document;
import io.metastore.app.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Values of the Helm chart: wrong ones are refused by name, and others arrive as typed. */
@Tag("chart")
class ChartValuesIT {
  private static final String CHART =
      Programs.CHECKOUT.resolve("packaging/helm/metastore").toString();

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          replicaCount=0                                 | replicaCount
          replicaCount=three                             | replicaCount
          replicas=5                                     | replicas
          persistence.size=8GB                           | persistence/size
          snapshots.schedule=0 2 * * *                   | snapshots/schedule
          antiAffinity=hard                              | antiAffinity
          ports.peer=2379                                | ports must differ
          resources.limits.memory=256Mi                  | resources.limits.memory
          resources.limits.memory=512m                   | resources.limits.memory
          tls.enabled=true                               | tls.secretName
          tls.secretName=certificates                    | tls.enabled
          tls.enabled=true,tls.certManager.issuerRef.kind=Issuer | issuerRef.name
          settings.data-dir=/tmp                         | settings.data-dir
          settings.force-new-cluster=true                | settings.force-new-cluster
          settings.--max-txn-ops=1                       | settings.--max-txn-ops
          fullnameOverride=a123456789b123456789c123456789d123456789e123456789f12 | fullnameOverride
          """)
  void wrongValueIsRefusedByItsName(String value, String named) throws Exception {
    Command helm = Programs.run(folder, "helm", "template", "store", CHART, "--set", value);

    assertNotEquals(0, helm.exitCode());
    assertTrue(helm.errors().contains(named), helm.errors());
  }

  @Test
  void settingsBecomeFlagsAsTheyAreTyped() throws Exception {
    Files.writeString(
        folder.resolve("values.yaml"),
        """
        settings:
          auto-compaction-retention: null
          quota-backend-bytes: 8589934592
          read-leases: false
          storage-option: 'a: "b" # $(HOME) {{ c }}'
        """);

    List<String> flags =
        rendered("StatefulSet", "--values=values.yaml")
            .texts("spec", "template", "spec", "containers", 0, "args");

    // Kubernetes turns two dollar signs into one.
    assertEquals(
        List.of(
            "--quota-backend-bytes=8589934592",
            "--read-leases=false",
            "--storage-option=a: \"b\" # $$(HOME) {{ c }}"),
        flags.subList(flags.size() - 3, flags.size()));
    assertTrue(flags.stream().noneMatch(flag -> flag.startsWith("--auto-compaction")));
  }

  @Test
  void alertsAndDashboardAreThoseOfTheDistribution() throws Exception {
    Path monitoring = Programs.CHECKOUT.resolve("packaging/monitoring");

    assertEquals(
        Document.read(monitoring.resolve("alerts.yaml")),
        rendered("PrometheusRule", "--set=monitoring.alerts=true").at("spec"));
    assertEquals(
        Files.readString(monitoring.resolve("dashboard.json")),
        rendered("ConfigMap", "--set=monitoring.dashboard=true").text("data", "metastore.json"));
  }

  @Test
  void theJobStartsBeforeAnyOtherObjectExists() throws Exception {
    Document job = rendered("Job", "--set=tls.enabled=true,tls.secretName=a,rootPasswordSecret=b");

    for (Document volume : job.list("spec", "template", "spec", "volumes")) {
      if (!volume.text("name").equals("tmp")) {
        assertEquals(
            "true", volume.text(volume.at("secret").exists() ? "secret" : "configMap", "optional"));
      }
    }
  }

  private Document rendered(String kind, String values) throws Exception {
    return Document.parseAll(Programs.output(folder, "helm", "template", "store", CHART, values))
        .stream()
        .filter(object -> object.text("kind").equals(kind))
        .filter(object -> !object.text("metadata", "name").endsWith("-members"))
        .findFirst()
        .orElseThrow();
  }
}
