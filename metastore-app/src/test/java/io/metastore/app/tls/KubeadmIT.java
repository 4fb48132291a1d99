package io.metastore.app.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.ServerProcess;
import io.metastore.app.TestServer;
import io.metastore.core.tls.CertificateRequest;
import io.metastore.core.tls.CertificateRequest.Usage;
import io.metastore.core.tls.CertifiedKey;
import io.metastore.core.tls.KeyFiles;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test of the command line by which kubeadm starts etcd, with its certificates and its probes. */
final class KubeadmIT {
  @TempDir private Path folder;

  /** Issues a certificate as kubeadm does: members use theirs on both sides of a connection. */
  private static KeyFiles member(Authority authority, String name) throws IOException {
    return authority.issue(
        CertifiedKey.newKey(),
        CertificateRequest.of(
            name,
            List.of("localhost", "127.0.0.1", "127.0.0.2"),
            Set.of(Usage.SERVER, Usage.CLIENT),
            Duration.ofDays(365)));
  }

  private static boolean isReady(int port) {
    try {
      return TestServer.http(port, "GET", "/readyz").status() == 200;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void commandLineOfKubeadmStartsTheServerUnchanged() throws Exception {
    Authority authority = new Authority(folder, "etcd-ca");
    KeyFiles server = member(authority, "server");
    KeyFiles peer = member(authority, "peer");
    KeyFiles probe = authority.client("kube-etcd-healthcheck-client");
    int clients = FreePorts.next();
    int peers = FreePorts.next();
    int metrics = FreePorts.next();
    String[] flags = {
      "--advertise-client-urls=https://127.0.0.2:" + clients,
      "--cert-file=" + server.certificate(),
      "--client-cert-auth=true",
      "--data-dir=" + folder.resolve("etcd"),
      "--feature-gates=InitialCorruptCheck=true",
      "--initial-advertise-peer-urls=https://127.0.0.2:" + peers,
      "--initial-cluster=control-plane=https://127.0.0.2:" + peers,
      "--key-file=" + server.key(),
      "--listen-client-urls=https://127.0.0.1:" + clients + ",https://127.0.0.2:" + clients,
      "--listen-metrics-urls=http://127.0.0.1:" + metrics,
      "--listen-peer-urls=https://127.0.0.2:" + peers,
      "--name=control-plane",
      "--peer-cert-file=" + peer.certificate(),
      "--peer-client-cert-auth=true",
      "--peer-key-file=" + peer.key(),
      "--peer-trusted-ca-file=" + authority.certificate(),
      "--snapshot-count=10000",
      "--trusted-ca-file=" + authority.certificate(),
      "--watch-progress-notify-interval=5s"
    };
    try (ServerProcess process = ServerProcess.launch(folder, clients, Map.of(), flags)) {
      process.awaitServing();
      // Asked again, as the kubelet does: a member is not ready while a write to its disk is slow.
      Await.until("it is ready", () -> isReady(metrics));
      assertEquals(200, TestServer.http(metrics, "GET", "/livez").status());
      String health = "/health?exclude=NOSPACE&serializable=true";
      assertEquals(200, TestServer.http(metrics, "GET", health).status());
      for (String host : List.of("127.0.0.1", "127.0.0.2")) {
        TlsClients etcdctl =
            new TlsClients("https://" + host + ":" + clients, authority.certificate(), probe);
        String result = etcdctl.etcdctl("endpoint", "health");
        assertTrue(result.contains("is healthy"), result);
      }
      assertFalse(process.errors().contains("ERROR"), process::toString);
      process.terminate();
      assertEquals(0, process.exitCode());
    }
  }
}
