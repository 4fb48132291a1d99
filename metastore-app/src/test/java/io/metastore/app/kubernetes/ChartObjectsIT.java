package io.metastore.app.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.Command;
import io.metastore.app.Document;
import io.metastore.app.Programs;
import io.metastore.app.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The Helm chart in a real API server, with the commands of the manual. No controller runs, so the
 * test sets the result of a job.
 */
@Tag("operations")
class ChartObjectsIT {
  private static final String CHART = "packaging/helm/metastore";
  private static final String JOB = "job/store-metastore-scale-down";
  private static final String SUCCEEDED =
      """
      {"status": {"startTime": "2026-01-01T00:00:00Z", "completionTime": "2026-01-01T00:00:00Z",
        "succeeded": 1, "conditions": [{"type": "SuccessCriteriaMet", "status": "True"},
        {"type": "Complete", "status": "True"}]}}""";
  private static final String FAILED =
      """
      {"status": {"startTime": "2026-01-01T00:00:00Z", "failed": 1,
        "conditions": [{"type": "FailureTarget", "status": "True"},
        {"type": "Failed", "status": "True"}]}}""";

  @TempDir static Path folder;
  private static ServerProcess store;
  private static ApiServer api;

  @BeforeAll
  static void start() throws Exception {
    Programs.require("helm");
    store = ServerProcess.start(Files.createDirectory(folder.resolve("store")));
    api = ApiServer.start(folder, List.of("http://127.0.0.1:" + store.clientPort()));
    Files.createSymbolicLink(folder.resolve("packaging"), Programs.CHECKOUT.resolve("packaging"));
    define("Certificate", "cert-manager.io");
    define("ServiceMonitor", "monitoring.coreos.com");
    define("PrometheusRule", "monitoring.coreos.com");
    api.kubectl("wait", "--for=condition=Established", "--timeout=2m", "crd", "--all");
  }

  @AfterAll
  static void stop() throws Exception {
    if (api != null) {
      api.close();
    }
    if (store != null) {
      store.close();
    }
  }

  @Test
  void statefulSetShrinksOnlyAfterTheJobHasRemovedTheMembers() throws Exception {
    assertSucceeds(manual("kubectl create secret"));
    assertSucceeds(manual("helm install store"));
    assertMembersMountTheSecret();
    // An upgrade with a job would wait for it.
    assertSucceeds(manual("replicaCount=5"));
    assertEquals("5", replicas());

    assertNotEquals(0, shrink(FAILED).exitCode());
    assertEquals("5", replicas());
    api.kubectl("delete", JOB);

    assertSucceeds(shrink(SUCCEEDED));
    assertEquals("3", replicas());
    // A rollback from a later, larger cluster runs the hooks of this revision.
    Document hook = Document.parseAll(api.helm("get", "hooks", "store", "--revision=2")).getFirst();
    assertEquals("pre-rollback", hook.text("metadata", "annotations", "helm.sh/hook"));

    addAndRemoveReadReplicas();
  }

  private static void addAndRemoveReadReplicas() throws Exception {
    String set = "statefulset/store-metastore-replicas";
    Document voters = get("statefulset/store-metastore").at("spec");
    assertSucceeds(manual("readReplicas.count=2"));
    assertEquals("2", get(set).text("spec", "replicas"));

    assertSucceeds(shrink("readReplicas.count=0", set, "2", SUCCEEDED));
    assertEquals("0", get(set).text("spec", "replicas"));
    assertEquals(voters, get("statefulset/store-metastore").at("spec"));
  }

  @Test
  void anUpgradeKeepsTheSizeOfTheVolumeForSnapshots() throws Exception {
    String open = "--set=allowAnonymousClients=true";
    api.helm("install", "small", CHART, open, "--set=snapshots.size=8Gi");
    Document before = get("statefulset/small-metastore").at("spec");
    api.helm("upgrade", "small", CHART, open);
    assertEquals(before, get("statefulset/small-metastore").at("spec"));
  }

  @Test
  void jobRunsAlsoIfTheStatefulSetWasShrunkByHand() throws Exception {
    api.helm("install", "manual", CHART, "--set=allowAnonymousClients=true");
    api.kubectl("scale", "statefulset/manual-metastore", "--replicas=1");
    // An earlier chart has none.
    api.kubectl("delete", "configmap/manual-metastore-members");

    Document release =
        Document.parse(
            api.helm(
                "upgrade",
                "manual",
                CHART,
                "--set=replicaCount=1,allowAnonymousClients=true",
                "--dry-run=server",
                "--force-conflicts",
                "-oyaml"));

    assertEquals(List.of("pre-upgrade", "pre-rollback"), release.texts("hooks", 0, "events"));
    assertFalse(release.text("hooks", 0, "manifest").contains("--deployed"));
  }

  @Test
  void certificateIsForTheSecretAndTheHostsOfTheMembers() throws Exception {
    assertSucceeds(manual("helm install secure"));

    Document certificate = get("certificate/secure-metastore").at("spec");
    Document pod = get("statefulset/secure-metastore").at("spec", "template", "spec");
    String domain = "secure-metastore-peers.default.svc.cluster.local";
    assertEquals(certificate.text("secretName"), pod.text("volumes", 1, "secret", "secretName"));
    assertTrue(certificate.texts("dnsNames").contains("*." + domain));
    assertTrue(
        pod.texts("containers", 0, "args")
            .contains("--advertise-client-urls=https://$(POD_NAME)." + domain + ":2379"));

    api.helm("upgrade", "secure", CHART, "--reuse-values", "--set=readReplicas.count=1");
    Document replicas = get("statefulset/secure-metastore-replicas").at("spec");
    List<String> names = get("certificate/secure-metastore").texts("spec", "dnsNames");
    assertEquals(pod.at("volumes", 1), replicas.at("template", "spec", "volumes", 1));
    assertTrue(names.contains("*." + replicas.text("serviceName") + ".default.svc.cluster.local"));
    assertTrue(names.contains("secure-metastore-replicas.default.svc"));
  }

  private static void assertMembersMountTheSecret() throws Exception {
    Document pod = get("statefulset/store-metastore").at("spec", "template", "spec");
    String secret = pod.text("volumes", 1, "secret", "secretName");
    assertTrue(get("secret/" + secret).at("data", "password").exists());
  }

  @Test
  void objectsWithAllOptionsAreAcceptedInRestrictedNamespace() throws Exception {
    api.kubectl("create", "namespace", "strict");
    api.kubectl("label", "namespace", "strict", "pod-security.kubernetes.io/warn=restricted");
    Files.writeString(
        folder.resolve("all.yaml"),
        """
        replicaCount: 5
        readReplicas: {count: 2, size: 4Gi, storageClass: local}
        image: {tag: '1.0', pullSecrets: [registry]}
        persistence: {storageClass: fast}
        snapshots: {existingClaim: backups, schedule: '02:30,14:30'}
        tls: {enabled: true, secretName: certificates, clientAuth: false}
        enableAuthentication: true
        rootPasswordSecret: root
        antiAffinity: required
        nodeSelector: {disk: ssd}
        tolerations: [{operator: Exists}]
        topologySpreadConstraints:
          - {maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {}}
        priorityClassName: high
        podAnnotations: {note: 'a: "b"'}
        podLabels: {team: '7'}
        env: [{name: METASTORE_JAVA_OPTS, value: -Xss1m}]
        podSecurityContext: {runAsUser: null, runAsGroup: null, fsGroup: null}
        monitoring: {serviceMonitor: true, alerts: true, dashboard: true, labels: {release: 'true'}}
        """);
    api.helm("lint", "--strict", "--values=all.yaml", CHART);
    Files.writeString(
        folder.resolve("objects.yaml"),
        api.helm("template", "123", CHART, "-nstrict", "-fall.yaml", "--set=fullnameOverride=all"));

    String created =
        api.kubectl(
            "create", "-fobjects.yaml", "--validate=strict", "--warnings-as-errors", "-oname");

    assertEquals(
        List.of(
            "configmap/all-dashboard",
            "configmap/all-members",
            "job.batch/all-scale-down",
            "networkpolicy.networking.k8s.io/all",
            "networkpolicy.networking.k8s.io/all-replicas",
            "poddisruptionbudget.policy/all",
            "poddisruptionbudget.policy/all-replicas",
            "prometheusrule.monitoring.coreos.com/all",
            "service/all",
            "service/all-peers",
            "service/all-replicas",
            "service/all-replicas-peers",
            "servicemonitor.monitoring.coreos.com/all",
            "servicemonitor.monitoring.coreos.com/all-replicas",
            "statefulset.apps/all",
            "statefulset.apps/all-replicas"),
        created.lines().sorted().toList());
  }

  /** Defines a kind of an operator, with any content. */
  private static void define(String kind, String group) throws Exception {
    String plural = kind.toLowerCase(Locale.ROOT) + "s";
    Files.writeString(
        folder.resolve("kind.yaml"),
        """
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: %1$s.%2$s}
        spec:
          group: %2$s
          scope: Namespaced
          names: {kind: %3$s, plural: %1$s}
          versions:
            - name: v1
              served: true
              storage: true
              schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
        """
            .formatted(plural, group, kind));
    api.kubectl("create", "-fkind.yaml");
  }

  /** Runs the manual's command for three replicas, and gives its job a status. */
  private static Command shrink(String status) throws Exception {
    return shrink("replicaCount=3", "statefulset/store-metastore", "5", status);
  }

  private static Command shrink(String value, String set, String podsBefore, String status)
      throws Exception {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<Command> upgrade = threads.submit(() -> manual(value));
      api.kubectl("wait", "--for=create", "--timeout=2m", JOB);
      assertEquals(podsBefore, get(set).text("spec", "replicas"));
      api.kubectl("patch", JOB, "--subresource=status", "--type=merge", "--patch", status);
      return upgrade.get();
    }
  }

  /** Runs the command of docs/kubernetes.md that contains a text. */
  private static Command manual(String text) throws Exception {
    String command =
        Files.readString(Programs.CHECKOUT.resolve("docs/kubernetes.md"))
            .replace("&&\n", "&&")
            .lines()
            .filter(line -> line.matches("(helm|kubectl create) .*") && line.contains(text))
            .findFirst()
            .orElseThrow();
    String path =
        Programs.require("helm").getParent()
            + ":"
            + Programs.require("kubectl").getParent()
            + ":/usr/bin";
    return Command.run(
        folder, Map.of("HOME", folder.toString(), "PATH", path), "/bin/sh", "-c", command);
  }

  private static void assertSucceeds(Command command) {
    assertEquals(0, command.exitCode(), command.errors());
  }

  private static String replicas() throws Exception {
    return get("statefulset/store-metastore").text("spec", "replicas");
  }

  private static Document get(String object) throws Exception {
    return Document.parse(api.kubectl("get", object, "-oyaml"));
  }
}
