package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Test of the static pod that the real kubeadm writes for etcd, with the patch of the manual. Its
 * command and probes run unchanged, in a network namespace that has the node's address and etcd's
 * ports.
 */
@Tag("operations")
final class KubeadmManifestIT {
  private static final String ADDRESS = "192.0.2.1";
  private static final List<String> UNSHARE = List.of("unshare", "--map-root-user", "--net");

  @TempDir private Path folder;

  private Command run(List<String> wrapper, String... command)
      throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(wrapper);
    words.addAll(List.of(command));
    return Command.run(folder, Map.of(), words.toArray(String[]::new));
  }

  /** Runs kubeadm with a root folder of its own, and returns the container of its manifest. */
  private Document container() throws Exception {
    String kubeadm = Programs.require("kubeadm").toString();
    Path root = Files.createDirectory(folder.resolve("root"));
    Files.writeString(
        root.resolve("kubeadm.yaml"),
        """
        apiVersion: kubeadm.k8s.io/v1beta4
        kind: InitConfiguration
        localAPIEndpoint: {advertiseAddress: %s}
        nodeRegistration: {name: control-plane, criSocket: "unix:///absent.sock"}
        patches: {directory: /patches}
        ---
        apiVersion: kubeadm.k8s.io/v1beta4
        kind: ClusterConfiguration
        kubernetesVersion: %s
        certificatesDir: "%s/pki"
        etcd: {local: {dataDir: "%3$s/data"}}
        """
            .formatted(
                ADDRESS,
                Programs.output(folder, "kubeadm", "version", "-o", "short").strip(),
                folder));
    String manual = Files.readString(Programs.CHECKOUT.resolve("docs/kubernetes.md"));
    Files.writeString(
        Files.createDirectory(root.resolve("patches")).resolve("etcd.yaml"),
        manual.split("### kubeadm", 2)[1].split("```(yaml\n)?", 3)[1]);
    for (String phase : List.of("certs all", "etcd local")) {
      String words = "--rootfs=root init phase " + phase + " --config=/kubeadm.yaml";
      List<String> wrapper = new ArrayList<>(UNSHARE);
      wrapper.add(kubeadm);
      Command result = run(wrapper, words.split(" "));
      assertEquals(0, result.exitCode(), result::toString);
    }
    for (String volume : List.of("pki", "data")) {
      Files.move(Path.of(root + folder.toString(), volume), folder.resolve(volume));
    }
    return Document.read(root.resolve("etc/kubernetes/manifests/etcd.yaml"))
        .at("spec", "containers", 0);
  }

  private Process start(Document container) throws IOException {
    List<String> command = new ArrayList<>(UNSHARE);
    String network = "ip link set lo up && ip address add %s/32 dev lo".formatted(ADDRESS);
    command.addAll(List.of("sh", "-c", network + " && exec \"$@\"", "sh"));
    command.addAll(container.texts("command"));
    Map<String, String> path =
        Map.of("PATH", Command.home().resolve("bin") + ":/usr/sbin:/usr/bin:/sbin:/bin");
    return Command.prepare(folder, path, command.toArray(String[]::new))
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve("log").toFile())
        .start();
  }

  private static String url(Document container, String probe) {
    Document get = container.at(probe, "httpGet");
    String port =
        container.list("ports").stream()
            .filter(named -> named.text("name").equals(get.text("port")))
            .map(named -> named.text("containerPort"))
            .findFirst()
            .orElse(get.text("port"));
    String scheme = get.text("scheme").toLowerCase(Locale.ROOT);
    return "%s://%s:%s%s".formatted(scheme, get.text("host"), port, get.text("path"));
  }

  private String log() throws IOException {
    return new String(Files.readAllBytes(folder.resolve("log")), StandardCharsets.UTF_8);
  }

  /** Repeats a step, as the kubelet repeats a probe, until it succeeds. */
  private void await(Process server, String what, Callable<Boolean> step) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(ServerProcess.DEADLINE_SECONDS);
    while (!step.call()) {
      boolean ended = server.waitFor(100, TimeUnit.MILLISECONDS);
      assertFalse(ended || System.nanoTime() > deadline, what + " fails: " + log());
    }
  }

  @Test
  void commandAndProbesOfTheManifestWorkUnchanged() throws Exception {
    for (String program : List.of("unshare", "nsenter", "ip", "curl", "etcdctl")) {
      Programs.require(program);
    }
    assumeTrue(run(UNSHARE, "true").exitCode() == 0, "user namespaces are not allowed");
    Document container = container();
    // The process below is root, who owns kubeadm's files. The image's own user cannot read them.
    assertEquals("0", container.text("securityContext", "runAsUser"));
    assertTrue(container.text("image").contains("metastore"), container::toString);
    Process server = start(container);
    try {
      // Only then is the process certain to be in its namespace.
      await(server, "the start", () -> log().contains("io.metastore"));
      List<String> inside =
          List.of(
              "nsenter", "--target=" + server.pid(), "--user", "--net", "--preserve-credentials");
      for (String probe : List.of("startupProbe", "readinessProbe", "livenessProbe")) {
        String url = url(container, probe);
        await(server, probe, () -> run(inside, "curl", "-sSf", url).exitCode() == 0);
      }
      Command put =
          run(
              inside,
              "etcdctl",
              "--endpoints=https://" + ADDRESS + ":2379",
              "--cacert=pki/etcd/ca.crt",
              "--cert=pki/apiserver-etcd-client.crt",
              "--key=pki/apiserver-etcd-client.key",
              "--dial-timeout=60s",
              "--command-timeout=60s",
              "put",
              "key",
              "value");
      assertEquals(0, put.exitCode(), put::toString);
      server.destroy();
      assertTrue(server.waitFor(ServerProcess.DEADLINE_SECONDS, TimeUnit.SECONDS));
      assertEquals(0, server.exitValue(), log());
      assertFalse(EtcdNameIT.levels(log()).contains("error"), log());
    } finally {
      server.destroyForcibly().waitFor();
    }
  }
}
