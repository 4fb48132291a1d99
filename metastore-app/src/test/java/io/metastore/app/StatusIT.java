package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.tls.CertificateRequest;
import io.metastore.core.tls.CertificateRequest.Usage;
import io.metastore.core.tls.CertifiedKey;
import io.metastore.core.tls.KeyFiles;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code status} and the console's API judge a cluster alike, wherever they are asked. */
final class StatusIT {
  @TempDir private Path folder;

  @Test
  void aLearnerReportsOnItsCluster() throws Exception {
    try (ServerProcesses cluster = ServerProcesses.plan(folder, List.of("n1", "n2"))) {
      cluster.list(List.of("n1"));
      cluster.launch("n1", "--storage=memory", "--bcrypt-cost=4").awaitServing();
      int voter = cluster.clientPort("n1");
      int learner = cluster.clientPort("n2");
      Verdicts open = new Verdicts(voter, false);
      String peer = "--peer-urls=" + cluster.peerUrl("n2");
      assertEquals(0, open.run(voter, "member", "add", "n2", "--learner", peer).exitCode());
      cluster.list(List.of("n1", "n2"));
      cluster.launch("n2", "--storage=memory", "--initial-cluster-state=existing").awaitServing();
      open.awaitStatus(voter, 0, "HEALTHY: 2 of 2");

      Command status = open.run(learner, "status");
      assertEquals(0, status.exitCode(), status::toString);
      assertTrue(status.output().contains("\tlearner\t"), status::output);

      Verdicts root = new Verdicts(voter, true);
      Await.until("a user is needed", () -> open.run(learner, "status").exitCode() == 9);
      root.awaitStatus(learner, 0, "HEALTHY: 2 of 2");
      cluster.process("n1").kill();
      root.awaitStatus(learner, 2, "no quorum: 0 of 1 voters answer, as n2 sees it");
    }
  }

  private KeyFiles write(String name, CertifiedKey key) throws Exception {
    KeyFiles files = new KeyFiles(folder.resolve(name + ".crt"), folder.resolve(name + ".key"));
    key.write(files);
    return files;
  }

  @Test
  void aTrustedAuthorityThatExpiresIsInTheStatusTheLogAndTheGauge() throws Exception {
    CertifiedKey authority =
        CertifiedKey.selfSigned(
            CertifiedKey.newKey(),
            CertificateRequest.of("ca", List.of(), Set.of(Usage.AUTHORITY), Duration.ofDays(1)));
    CertificateRequest year =
        CertificateRequest.of(
            "n1", List.of("127.0.0.1"), Set.of(Usage.SERVER, Usage.CLIENT), Duration.ofDays(365));
    Path trusted = write("ca", authority).certificate();
    KeyFiles own = write("n1", authority.issue(CertifiedKey.newKey(), year));
    int port = FreePorts.next();
    try (ServerProcess server =
        ServerProcess.launch(
            folder,
            port,
            Map.of(),
            "--name=n1",
            "--storage=memory",
            "--listen-client-urls=http://127.0.0.1:%d,https://127.0.0.1:%d"
                .formatted(port, FreePorts.next()),
            "--listen-peer-urls=https://127.0.0.1:" + ServerProcess.peerPort(folder),
            "--initial-advertise-peer-urls=https://127.0.0.1:" + ServerProcess.peerPort(folder),
            "--cert-file=" + own.certificate(),
            "--key-file=" + own.key(),
            "--trusted-ca-file=" + trusted,
            "--peer-cert-file=" + own.certificate(),
            "--peer-key-file=" + own.key(),
            "--peer-trusted-ca-file=" + trusted)) {
      server.awaitServing();
      Verdicts verdicts = new Verdicts(port, false);
      String status = verdicts.awaitStatus(port, 0, "HEALTHY");
      String metrics = TestServer.raw(port, "GET /metrics HTTP/1.0\r\n\r\n");
      for (String purpose : List.of("clients", "peers")) {
        String text = "A CA that n1 trusts for " + purpose + " expires in under two days";
        assertTrue(status.contains(text), status);
        verdicts.awaitConsole(port, "healthy", text);
        assertTrue(metrics.contains(trusted + "\",for=\"" + purpose + "-ca\"} 8"), metrics);
        server.awaitLine("for=" + purpose + " file=" + trusted);
      }
      assertFalse(status.contains("The certificate of"), status);
      assertTrue(status.strip().endsWith("\tCA expires soon"), status);
      Document member = verdicts.http(port, "/cluster", "").list("members").getFirst();
      assertEquals(List.of("CA expires soon"), member.texts("findings"));
    }
  }
}
