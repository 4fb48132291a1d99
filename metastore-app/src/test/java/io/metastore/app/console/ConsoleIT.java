package io.metastore.app.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Metastore;
import io.metastore.app.Command;
import io.metastore.app.FakeTime;
import io.metastore.app.ServerProcess;
import io.metastore.app.ServerProcesses;
import io.metastore.core.tls.CertificateRequest;
import io.metastore.core.tls.CertificateRequest.Usage;
import io.metastore.core.tls.CertifiedKey;
import io.metastore.core.tls.KeyFiles;
import io.metastore.support.Installed;
import io.metastore.testkit.network.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Test of the console in Chromium. This class starts three members, and the scripts in {@code
 * src/test/console} use the console. {@code -Dmetastore.screenshots=FOLDER} saves each page. Its
 * {@code who-and-when-light.png} is the picture in the README.
 */
@Tag("operations")
final class ConsoleIT {
  private static final Path SCRIPTS = Path.of("src/test/console");
  private static final Path CHROMIUM = Path.of("/usr/bin/chromium-headless-shell");
  private static final String WARNING = "every web page in a browser";
  private static final long SCRIPT_MINUTES_MAX = 20;

  /** Short enough that the console warns of the end. */
  private static final Duration VALIDITY = Duration.ofDays(20);

  @TempDir private Path folder;
  private final List<ServerProcess> members = new ArrayList<>();
  private final List<String> urls = new ArrayList<>();

  @BeforeEach
  void requireBrowser() {
    Installed.require(CHROMIUM, "chromium-headless-shell");
    Installed.require(
        SCRIPTS.resolve("node_modules/.bin/playwright-core"), "npm; then run .ci/install");
  }

  @AfterEach
  void stop() {
    members.forEach(ServerProcess::close);
  }

  @Test
  void withoutTlsAndAuthentication() throws Exception {
    start("http", name -> name.equals("n2") ? List.of("--cors=*") : List.of());
    assertFalse(members.get(0).errors().contains(WARNING));
    assertTrue(members.get(1).errors().contains(WARNING));
    run("formats.test.js");
    run("open.test.js");
  }

  @Test
  void withTlsAndAuthentication() throws Exception {
    CertifiedKey authority =
        CertifiedKey.selfSigned(CertifiedKey.newKey(), request("ca", Usage.AUTHORITY));
    authority.write(files("ca"));
    Path snapshots = Files.createDirectory(folder.resolve("snapshots"));
    authority.issue(CertifiedKey.newKey(), request("server", Usage.SERVER)).write(files("server"));
    for (String user : List.of("root", "bob")) {
      authority.issue(CertifiedKey.newKey(), request(user, Usage.CLIENT)).write(files(user));
    }
    start(
        "https",
        name -> {
          List<String> flags = new ArrayList<>();
          flags.add("--cert-file=" + folder.resolve("server.crt"));
          flags.add("--key-file=" + folder.resolve("server.key"));
          if (name.equals("n1")) {
            flags.add("--client-cert-auth");
            flags.add("--trusted-ca-file=" + folder.resolve("ca.crt"));
            flags.add("--snapshot-dir=" + snapshots);
          }
          return flags;
        });
    run("secured.test.js");
  }

  @Test
  void withUnsavedTextAndWithoutAQuorum() throws Exception {
    start("http", name -> List.of());
    run("drafts.test.js");
    run("events.test.js");
  }

  @Test
  void withSlipsAndLostAnswers() throws Exception {
    startOne();
    run("slips.test.js");
    run("leaving.test.js");
  }

  @Test
  void withQuotas() throws Exception {
    startOne();
    run("quotas.test.js");
  }

  @Test
  void withLongListsAndBehindAProxy() throws Exception {
    startOne();
    run("lists.test.js");
    run("proxies.test.js");
  }

  @Test
  void afterARestore() throws Exception {
    Path snapshot = folder.resolve("snapshot");
    try (Metastore store =
        Metastore.embedded(folder.resolve("lost")).withStorage("memory").open()) {
      store.put("app/config", "one");
      store.put("app/config", "two");
      store.admin().saveSnapshot(snapshot);
    }
    String peer = "http://127.0.0.1:" + ServerProcess.peerPort(folder);
    Command restore =
        Command.inThisJvm(
            "snapshot",
            "restore",
            snapshot.toString(),
            "--data-dir=" + folder.resolve("data"),
            "--name=n1",
            "--storage=memory",
            "--initial-advertise-peer-urls=" + peer,
            "--initial-cluster=n1=" + peer);
    assertEquals(0, restore.exitCode(), restore::toString);
    startOne();
    run("restored.test.js");
  }

  private void startOne() throws Exception {
    int port = FreePorts.next();
    members.add(
        ServerProcess.launch(
            folder,
            port,
            Map.of(),
            "--name=n1",
            "--cors=http://store.example",
            "--request-timeout=60000",
            "--bcrypt-cost=4",
            "--storage=memory"));
    urls.add("http://127.0.0.1:" + port);
    members.getFirst().awaitLine("ready to serve client requests");
  }

  @Test
  void withAPast() throws Exception {
    Installed.require(Path.of("/usr/bin/faketime"), "faketime");
    Path clock = folder.resolve("clock");
    FakeTime.set(clock, "-3h");
    int port = FreePorts.next();
    members.add(
        ServerProcess.launch(
            folder,
            port,
            FakeTime.environment(clock),
            "--name=n1",
            "--request-timeout=60000",
            "--bcrypt-cost=4",
            "--storage=memory"));
    urls.add("http://127.0.0.1:" + port);
    members.getFirst().awaitLine("ready to serve client requests");
    run("past.test.js");
  }

  private static CertificateRequest request(String name, Usage usage) {
    return CertificateRequest.of(name, List.of("127.0.0.1"), Set.of(usage), VALIDITY);
  }

  private KeyFiles files(String name) {
    return new KeyFiles(folder.resolve(name + ".crt"), folder.resolve(name + ".key"));
  }

  private void start(String scheme, Function<String, List<String>> more) throws Exception {
    ServerProcesses cluster = ServerProcesses.plan(folder, ServerProcesses.THREE);
    for (String name : cluster.names()) {
      String url = scheme + "://127.0.0.1:" + cluster.clientPort(name);
      List<String> flags = new ArrayList<>(more.apply(name));
      flags.addAll(
          List.of(
              "--listen-client-urls=" + url,
              "--advertise-client-urls=" + url,
              // No election and no timeout by accident on a busy machine.
              "--election-timeout=3000",
              "--request-timeout=60000",
              "--bcrypt-cost=4",
              "--storage=memory"));
      members.add(cluster.launch(name, flags.toArray(String[]::new)));
      urls.add(url);
    }
    for (ServerProcess member : members) {
      member.awaitLine("ready to serve client requests");
    }
  }

  private void run(String script) throws Exception {
    Path output = folder.resolve(script + ".log");
    ProcessBuilder node =
        new ProcessBuilder("node", "--no-warnings", "--test-reporter=spec", script)
            .directory(SCRIPTS.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    node.environment()
        .putAll(
            Map.of(
                "CHROMIUM", CHROMIUM.toString(),
                "MEMBERS", String.join(",", urls),
                "PIDS",
                    members.stream().map(each -> "" + each.pid()).collect(Collectors.joining(",")),
                "CLOCK", folder.resolve("clock").toString(),
                "CERTIFICATES", folder.toString(),
                "SCREENSHOTS", System.getProperty("metastore.screenshots", "")));
    Process process = node.start();
    try {
      boolean ended = process.waitFor(SCRIPT_MINUTES_MAX, TimeUnit.MINUTES);
      String report = Files.readString(output);
      System.out.println(report);
      assertTrue(ended, report);
      assertEquals(0, process.exitValue(), report);
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
