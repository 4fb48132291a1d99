package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.ClusterMember;
import io.metastore.api.Metastore;
import io.metastore.core.tls.TrialCertificates;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Servers with the same flags and one certificate, behind a name with several addresses. */
@Tag("faults")
@EnabledOnOs(OS.LINUX)
final class AutoClusterServerIT {
  private static final List<String> WITHOUT_PEER_URL =
      List.of("bash", "-c", "exec \"${@/--listen-peer-urls=*/--storage=rocksdb}\"", "bash");

  private final List<ServerProcess> servers = new ArrayList<>();
  private final int peerPort = FreePorts.next();
  @TempDir private Path temp;

  @AfterEach
  void stop() {
    servers.forEach(ServerProcess::close);
  }

  private ServerProcess launch(TrialCertificates files) throws Exception {
    String lookup = " -Djdk.net.hosts.file=" + temp.resolve("hosts");
    servers.add(
        ServerProcess.launch(
            WITHOUT_PEER_URL,
            Files.createTempDirectory(temp, "instance"),
            FreePorts.next(),
            Map.of("METASTORE_JAVA_OPTS", ServerProcess.JAVA_OPTIONS + lookup),
            "--auto-cluster=localhost:" + peerPort,
            "--auto-cluster-min-voters=1",
            "--initial-cluster-token=test",
            "--peer-cert-file=" + files.member().certificate(),
            "--peer-key-file=" + files.member().key(),
            "--peer-trusted-ca-file=" + files.authority()));
    return servers.getLast();
  }

  private void listInDns(int count) throws Exception {
    Files.write(
        temp.resolve("hosts"),
        IntStream.range(2, 2 + count).mapToObj(i -> "127.0.0." + i + " localhost").toList());
  }

  @Test
  void aServerWithoutAVoteServesEverythingAndOutlivesTheFounders() throws Exception {
    listInDns(3);
    TrialCertificates files = TrialCertificates.create(temp.resolve("tls"), "client");
    List<ServerProcess> founders = List.of(launch(files), launch(files), launch(files));
    for (ServerProcess founder : founders) {
      founder.awaitLine("ready to serve client requests");
    }
    listInDns(4);
    ServerProcess fourth = launch(files);
    fourth.awaitLine("ready to serve client requests");
    String url = "http://127.0.0.1:" + fourth.clientPort();
    try (HttpClient http = HttpClient.newHttpClient();
        Metastore store =
            Metastore.remote(url).withRequestTimeout(Duration.ofMinutes(1)).connect()) {
      HttpRequest probe = HttpRequest.newBuilder(URI.create(url + "/readyz")).build();
      Await.until(
          "ready",
          () ->
              http.sendAsync(probe, HttpResponse.BodyHandlers.discarding()).join().statusCode()
                  == 200);
      store.put("k", "v");
      assertEquals(1, store.admin().members().stream().filter(ClusterMember::learner).count());

      founders.forEach(ServerProcess::terminate);
      for (ServerProcess founder : founders) {
        assertEquals(0, founder.exitCode(), founder.errors());
      }
      assertEquals(
          List.of(List.of(URI.create("https://127.0.0.5:" + peerPort))),
          store.admin().members().stream().map(ClusterMember::peerUrls).toList());
      assertTrue(store.get("k").isPresent());
      StringBuilder logs = new StringBuilder();
      for (ServerProcess server : servers) {
        logs.append(server.errors());
      }
      String bothNames = "automatic change of the members .* member=(\\w+) member-id=\\1";
      assertTrue(Pattern.compile(bothNames).matcher(logs).find(), logs::toString);
    }
  }
}
