package io.metastore.app.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.ServerProcess;
import io.metastore.app.ServerProcesses;
import io.metastore.core.tls.KeyFiles;
import io.metastore.support.Installed;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Test of the scripts for certificates, as they are in the security manual. Three members use the
 * certificates for clients and for each other.
 */
@Isolated // Its load takes both processors for as long as the test lasts.
@Tag("loads")
final class AuthorityRotationIT {
  private static final Path SCRIPTS = Path.of("../examples/tls").toAbsolutePath();
  private static final Path OPENSSL = Path.of("/usr/bin/openssl");
  private static final List<String> NAMES = ServerProcesses.THREE;
  private static final String HOSTS = "DNS:localhost,IP:127.0.0.1";

  private final Path folder;
  private final ServerProcesses members;
  private final List<SteadyCalls> load = new ArrayList<>();

  AuthorityRotationIT(@TempDir Path folder) {
    this.folder = folder;
    members = ServerProcesses.planWithPeerTls(folder, NAMES);
  }

  @AfterEach
  void stop() {
    load.forEach(SteadyCalls::close);
    members.close();
  }

  private void script(String name, String... arguments) throws Exception {
    List<String> command =
        Stream.concat(Stream.of(SCRIPTS.resolve(name).toString()), Stream.of(arguments)).toList();
    Process process =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
  }

  private KeyFiles client(String authority, String name) throws Exception {
    script("issue.sh", authority, name, name);
    return new KeyFiles(folder.resolve(name + ".crt"), folder.resolve(name + ".key"));
  }

  @Test
  void theCertificatesPassTheStrictCheckThatPythonMakes() throws Exception {
    script("authority.sh", "ca");
    script("issue.sh", "ca", "n1", "n1", HOSTS);
    script(OPENSSL.toString(), "verify", "-x509_strict", "-CAfile", "ca/ca.crt", "n1.crt");
  }

  private void copyToMembers(Path file, String name) throws IOException {
    for (String member : NAMES) {
      Files.write(folder.resolve(member).resolve(name), Files.readAllBytes(file));
    }
  }

  private static String flag(String name, Path file) {
    return "--" + name + "=" + file;
  }

  private void launch(String name) throws IOException {
    Path own = folder.resolve(name);
    List<String> flags =
        new ArrayList<>(
            List.of(
                "--storage=memory",
                "--listen-peer-urls=" + members.peerUrl(name),
                "--listen-client-urls=https://127.0.0.1:" + members.clientPort(name),
                "--client-cert-auth",
                flag("client-crl-file", own.resolve("revoked.crl")),
                "--peer-client-cert-auth",
                flag("peer-crl-file", own.resolve("revoked.crl"))));
    for (String port : List.of("", "peer-")) {
      flags.add(flag(port + "cert-file", own.resolve("member.crt")));
      flags.add(flag(port + "key-file", own.resolve("member.key")));
      flags.add(flag(port + "trusted-ca-file", own.resolve("trusted.crt")));
    }
    members.launch(name, flags.toArray(String[]::new));
  }

  /**
   * Port of a member.
   *
   * @param purpose who connects to it: {@code clients} or {@code peers}
   */
  private record Port(String member, String purpose) {}

  /** Change of the members' files. */
  @FunctionalInterface
  private interface Change {
    void make() throws Exception;
  }

  /** Changes the files and waits until each member uses them on both ports. */
  private void change(Change change) throws Exception {
    Map<Port, Long> before = new LinkedHashMap<>();
    for (String name : NAMES) {
      for (String purpose : List.of("clients", "peers")) {
        Port port = new Port(name, purpose);
        before.put(port, changes(port));
      }
    }
    change.make();
    before.forEach(
        (port, count) -> Await.until("new files are used by " + port, () -> changes(port) > count));
  }

  private long changes(Port port) {
    try {
      return member(port.member())
          .errors()
          .lines()
          .filter(line -> line.contains("files for TLS have changed, new connections use them"))
          .filter(line -> line.contains("for=" + port.purpose()))
          .count();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ServerProcess member(String name) {
    return members.process(name);
  }

  private void step(String name) throws Exception {
    String[] arguments = Stream.concat(Stream.of(name), NAMES.stream()).toArray(String[]::new);
    change(() -> script("rotate.sh", arguments));
  }

  private void useInNewConnections(Path authority, KeyFiles client) throws IOException {
    for (SteadyCalls calls : load) {
      calls.use(authority, client);
    }
  }

  private boolean isServed(String name, KeyFiles client) throws Exception {
    return new TlsClients(
            "https://" + member(name).endpoint(), folder.resolve("authority/ca.crt"), client)
        .get("/health?serializable=true") // also healthy during an election
        .startsWith("0 ");
  }

  @Test
  void noCallFailsWhileTheAuthorityIsReplaced() throws Exception {
    Installed.require(OPENSSL, "openssl");
    script("authority.sh", "authority");
    script("revoke.sh", "authority");
    for (String name : NAMES) {
      Files.createDirectory(folder.resolve(name));
      script("issue.sh", "authority", name + "/member", name, HOSTS);
    }
    copyToMembers(folder.resolve("authority/ca.crt"), "trusted.crt");
    copyToMembers(folder.resolve("authority/revoked.crl"), "revoked.crl");
    for (String name : NAMES) {
      launch(name);
    }
    KeyFiles old = client("authority", "old");
    for (String name : NAMES) {
      ServerProcess member = member(name);
      member.awaitLine("ready to serve client requests");
      load.add(
          new SteadyCalls("https://" + member.endpoint(), folder.resolve("authority/ca.crt"), old));
    }
    load.forEach(SteadyCalls::awaitServed);

    step("begin");
    useInNewConnections(folder.resolve("trusted.crt"), old);
    step("renew");
    KeyFiles renewed = client("authority.new", "renewed");
    useInNewConnections(folder.resolve("trusted.crt"), renewed);
    step("end");
    for (String name : NAMES) {
      assertTrue(isServed(name, renewed), name);
      assertTrue(!isServed(name, old), name);
    }

    KeyFiles stolen = client("authority", "stolen");
    List<SteadyCalls> thieves = new ArrayList<>();
    for (String name : NAMES) {
      assertTrue(isServed(name, stolen), name);
      thieves.add(
          new SteadyCalls(
              "https://" + member(name).endpoint(), folder.resolve("trusted.crt"), stolen));
    }
    load.addAll(thieves);
    thieves.forEach(SteadyCalls::awaitServed);
    script("revoke.sh", "authority", "stolen.crt");
    change(() -> copyToMembers(folder.resolve("authority/revoked.crl"), "revoked.crl"));
    for (String name : NAMES) {
      assertTrue(!isServed(name, stolen), name);
    }
    thieves.forEach(SteadyCalls::awaitRefused);
    load.removeAll(thieves);
    thieves.forEach(SteadyCalls::close);
    for (SteadyCalls calls : load) {
      calls.assertNoneFailed();
    }
    // The load would only slow the next start down.
    load.forEach(SteadyCalls::close);
    load.clear();

    // All its connections are new, so that the members must accept each other's new certificates.
    member("n1").kill();
    launch("n1");
    member("n1").awaitServing();
  }
}
