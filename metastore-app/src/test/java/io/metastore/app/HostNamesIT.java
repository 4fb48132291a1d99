package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.tls.AutoCertificate;
import io.metastore.core.tls.ClientTls;
import io.metastore.core.tls.KeyFiles;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.StandardConstants;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers and commands as processes, each of which knows only the host names in a file. */
final class HostNamesIT {
  @TempDir private Path folder;

  private Map<String, String> knowing(String names) throws Exception {
    Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost " + names + "\n");
    return Map.of(
        "METASTORE_JAVA_OPTS", ServerProcess.JAVA_OPTIONS + " -Djdk.net.hosts.file=" + hosts);
  }

  private Path member(String name) throws Exception {
    return Files.createDirectories(folder.resolve(name));
  }

  /** A lookup in a pipe without a writer never ends. */
  @Test
  void aStartLooksUpNoName() throws Exception {
    Path hosts = folder.resolve("hosts");
    assertEquals(0, new ProcessBuilder("mkfifo", hosts.toString()).start().waitFor());
    Map<String, String> environment =
        Map.of(
            "METASTORE_JAVA_OPTS", ServerProcess.JAVA_OPTIONS + " -Djdk.net.hosts.file=" + hosts);
    try (ServerProcess server = ServerProcess.launch(member("a"), FreePorts.next(), environment)) {
      assertBothWrite(server, server);
    }
  }

  @Test
  void nameWithAnUnderscoreWorksWithTls() throws Exception {
    Map<String, String> environment = knowing("my_store my_other");
    KeyFiles keys = AutoCertificate.in(member("keys"), List.of("my_store"), Duration.ofDays(99));
    int port = FreePorts.next();
    try (ServerProcess server =
        ServerProcess.launch(
            member("a"),
            port,
            environment,
            "--storage=memory",
            "--listen-client-urls=https://my_store:" + port,
            "--cert-file=" + keys.certificate(),
            "--key-file=" + keys.key())) {
      server.awaitServing();
      handshake(keys, port, "my_store");
      Command right = save(environment, keys, "my_store:" + port);
      assertEquals(0, right.exitCode(), right.errors());
      Command wrong = save(environment, keys, "my_other:" + port);
      assertTrue(wrong.errors().contains("DNS name matching my_other"), wrong.errors());
    }
  }

  /** Asks for a name as Go's clients do. The JDK's class for host names would refuse it. */
  private static void handshake(KeyFiles keys, int port, String name) throws Exception {
    ClientTls tls =
        ClientTls.read(new ClientTls.Files(Optional.of(keys.certificate()), Optional.empty()));
    try (SSLSocket socket =
        (SSLSocket) tls.sockets().createSocket(InetAddress.getLoopbackAddress(), port)) {
      SSLParameters parameters = socket.getSSLParameters();
      byte[] encoded = name.getBytes(StandardCharsets.US_ASCII);
      parameters.setServerNames(
          List.of(new SNIServerName(StandardConstants.SNI_HOST_NAME, encoded) {}));
      socket.setSSLParameters(parameters);
      socket.startHandshake();
    }
  }

  private Command save(Map<String, String> environment, KeyFiles keys, String endpoint)
      throws Exception {
    return Command.run(
        folder,
        environment,
        Command.metastore(
            "snapshot",
            "save",
            endpoint + ".db",
            "--endpoints=" + endpoint,
            "--cacert=" + keys.certificate()));
  }

  @Test
  void membersWorkTogetherWhileOneNameIsUnknown() throws Exception {
    Map<String, String> environment = knowing("pod_a");
    String ofA = ServerProcess.peerPort(member("a"));
    String ofB = ServerProcess.peerPort(member("b"));
    String cluster = "--initial-cluster=a=http://pod_a:%s,b=http://pod_b:%s".formatted(ofA, ofB);
    try (ServerProcess a =
            launch(
                "a",
                environment,
                cluster,
                "--listen-peer-urls=unix://socket,http://127.0.0.1:" + ofA);
        ServerProcess b =
            launch(
                "b", environment, cluster, "--initial-advertise-peer-urls=http://pod_b:" + ofB)) {
      assertBothWrite(a, b);
      a.awaitLine("using the one that it connects from");
      assertTrue(a.errors().contains("host=pod_b"), a.errors());
    }
  }

  @Test
  void membersWorkTogetherOverUnixSockets() throws Exception {
    String cluster = "--initial-cluster=a=unix://%1$s/a/s,b=unix://%1$s/b/s".formatted(folder);
    try (ServerProcess a = launch("a", Map.of(), cluster, "--listen-peer-urls=unix://s");
        ServerProcess b = launch("b", Map.of(), cluster, "--listen-peer-urls=unix://s")) {
      assertBothWrite(a, b);
    }
  }

  private ServerProcess launch(
      String name, Map<String, String> environment, String cluster, String urls) throws Exception {
    return ServerProcess.launch(
        member(name),
        FreePorts.next(),
        environment,
        "--name=" + name,
        "--storage=memory",
        "--request-timeout=60000",
        cluster,
        urls);
  }

  private static void assertBothWrite(ServerProcess a, ServerProcess b) throws Exception {
    a.awaitLine("ready to serve client requests");
    b.awaitLine("ready to serve client requests");
    try (TestClient first = TestClient.of(a);
        TestClient second = TestClient.of(b)) {
      assertEquals(Optional.of("1"), putAndGet(first, second, "a", "1"));
      assertEquals(Optional.of("2"), putAndGet(second, first, "b", "2"));
    }
  }

  /** Repeats the calls if an election fails one. */
  private static Optional<String> putAndGet(
      TestClient writer, TestClient reader, String key, String value) {
    return Await.answer(
        "a put and a get",
        () -> {
          writer.put(key, value);
          return reader.value(key);
        });
  }
}
