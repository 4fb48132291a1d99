package io.metastore.app.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.Command;
import io.metastore.app.Document;
import io.metastore.app.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Values of the Helm chart: wrong ones are refused by name, and others arrive as typed. */
@Tag("operations")
class ChartValuesIT {
  private static final String CHART =
      Programs.CHECKOUT.resolve("packaging/helm/metastore").toString();

  private static final String OPEN = "--set=allowAnonymousClients=true";

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          replicaCount=0                                 | replicaCount
          replicaCount=three                             | replicaCount
          readReplicas.count=-1                          | readReplicas/count
          readReplicas.count=0,readReplicas.resources.limits.memory=256Mi | readReplicas.resources.limits.memory
          readReplicas.count=0,readReplicas.settings.name=a | readReplicas.settings.name
          readReplicas.count=0,fullnameOverride=a123456789b123456789c123456789d123456789e123 | fullnameOverride
          settings.replica=true                          | settings.replica
          replicas=5                                     | replicas
          persistence.size=8GB                           | persistence/size
          snapshots.schedule=0 2 * * *                   | snapshots/schedule
          antiAffinity=hard                              | antiAffinity
          ports.peer=2379                                | ports must differ
          resources.limits.memory=256Mi                  | resources.limits.memory
          resources.limits.memory=512m                   | resources.limits.memory
          enableAuthentication=true                      | rootPasswordSecret
          tls.enabled=true                               | tls.secretName
          tls.secretName=certificates                    | tls.enabled
          tls.enabled=true,tls.certManager.issuerRef.kind=Issuer | issuerRef.name
          settings.data-dir=/tmp                         | settings.data-dir
          settings.force-new-cluster=true                | settings.force-new-cluster
          settings.--max-txn-ops=1                       | settings.--max-txn-ops
          fullnameOverride=a123456789b123456789c123456789d123456789e123456789f12 | fullnameOverride
          """)
  void wrongValueIsRefusedByItsName(String value, String named) throws Exception {
    Command helm = Programs.run(folder, "helm", "template", "store", CHART, OPEN, "--set", value);

    assertNotEquals(0, helm.exitCode());
    assertTrue(helm.errors().contains(named), helm.errors());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          replicaCount=3                                           | false
          rootPasswordSecret=root                                  | false
          tls.enabled=true,tls.secretName=a,tls.clientAuth=false   | false
          tls.enabled=true,tls.secretName=a                        | true
          enableAuthentication=true,rootPasswordSecret=root        | true
          """)
  void releaseWithoutACredentialMustBeAskedFor(String values, boolean closed) throws Exception {
    Command helm = Programs.run(folder, "helm", "template", "store", CHART, "--set", values);

    assertEquals(closed, helm.exitCode() == 0, helm.errors());
    assertEquals(!closed, helm.errors().contains("allowAnonymousClients=true"), helm.errors());
  }

  @Test
  void settingsBecomeFlagsAsTheyAreTyped() throws Exception {
    Files.writeString(
        folder.resolve("values.yaml"),
        """
        settings:
          auto-compaction-retention: null
          quota-backend-bytes: 8589934592
          quota-auto-disarm: false
          storage-option: 'a: "b" # $(HOME) {{ c }}'
        """);

    List<String> flags =
        rendered("StatefulSet", "--values=values.yaml")
            .texts("spec", "template", "spec", "containers", 0, "args");

    // Kubernetes turns two dollar signs into one.
    assertEquals(
        List.of(
            "--quota-auto-disarm=false",
            "--quota-backend-bytes=8589934592",
            "--storage-option=a: \"b\" # $$(HOME) {{ c }}"),
        flags.subList(flags.size() - 3, flags.size()));
    assertTrue(flags.stream().noneMatch(flag -> flag.startsWith("--auto-compaction")));
  }

  @Test
  void membersGetABucketAndAnIdentityForIt() throws Exception {
    String flag = "archive-dir=s3://bucket/prefix?region=auto&path-style=true";
    Document pod =
        rendered("StatefulSet", "--set=serviceAccountName=backups,settings." + flag)
            .at("spec", "template", "spec");
    assertEquals("backups", pod.text("serviceAccountName"));
    assertTrue(pod.texts("containers", 0, "args").contains("--" + flag));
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

  @Test
  void readReplicasHaveTheirOwnValuesAndTheVotersJob() throws Exception {
    String values =
        "--set=readReplicas.count=2,readReplicas.resources.limits.memory=2Gi,readReplicas.size=3Gi"
            + ",readReplicas.settings.auto-compaction-retention=2h,monitoring.serviceMonitor=true";
    List<Document> all = renderedAll(values);

    Document pod = named(all, "StatefulSet", "-replicas").at("spec", "template", "spec");
    assertEquals("2Gi", pod.text("containers", 0, "resources", "limits", "memory"));
    assertEquals("3Gi", pod.text("volumes", 1, "emptyDir", "sizeLimit"));
    assertEquals("--auto-compaction-retention=2h", pod.texts("containers", 0, "args").getLast());
    assertEquals(rendered("StatefulSet", "--set=replicaCount=3"), named(all, "StatefulSet", ""));
    assertEquals(
        named(all, "Service", "-peers").text("metadata", "name"),
        named(all, "ServiceMonitor", "-replicas")
            .text("spec", "endpoints", 0, "relabelings", 0, "replacement"));
  }

  @Test
  void votersAndReadReplicasShareOnlyThePeerPort() throws Exception {
    List<Document> all = renderedAll("--set=readReplicas.count=0");
    List<String> suffixes = List.of("", "-replicas");
    List<Document> selectors = new ArrayList<>();
    for (String suffix : suffixes) {
      selectors.add(named(all, "StatefulSet", suffix).at("spec", "selector"));
    }
    assertEquals("member", selectors.get(0).text("matchLabels", "app.kubernetes.io/component"));
    assertEquals("replica", selectors.get(1).text("matchLabels", "app.kubernetes.io/component"));

    for (String suffix : suffixes) {
      Document own = selectors.get(suffixes.indexOf(suffix));
      for (String service : List.of(suffix, suffix + "-peers")) {
        assertEquals(own.at("matchLabels"), named(all, "Service", service).at("spec", "selector"));
      }
      assertEquals(own, named(all, "PodDisruptionBudget", suffix).at("spec", "selector"));
      Document policy = named(all, "NetworkPolicy", suffix).at("spec");
      assertEquals(own, policy.at("podSelector"));
      assertEquals(
          selectors,
          policy.list("ingress", 1, "from").stream().map(peer -> peer.at("podSelector")).toList());
    }
  }

  private static Document named(List<Document> objects, String kind, String suffix) {
    return objects.stream()
        .filter(object -> object.text("kind").equals(kind))
        .filter(object -> object.text("metadata", "name").equals("store-metastore" + suffix))
        .findFirst()
        .orElseThrow();
  }

  private List<Document> renderedAll(String values) throws Exception {
    return Document.parseAll(
        Programs.output(folder, "helm", "template", "store", CHART, OPEN, values));
  }

  private Document rendered(String kind, String values) throws Exception {
    return renderedAll(values).stream()
        .filter(object -> object.text("kind").equals(kind))
        .filter(object -> !object.text("metadata", "name").endsWith("-members"))
        .findFirst()
        .orElseThrow();
  }
}
