package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.differential.OurNode;
import io.metastore.app.tls.Authority;
import io.metastore.core.tls.KeyFiles;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests of a member with TLS behind real proxies, with the configurations of docs/proxies.md. Only
 * the addresses and the folder differ. The one member stands for all three.
 */
@Tag("operations")
final class ProxiesIT {
  /** The key {@code a} in Base64. */
  private static final String WATCH = "{\"create_request\":{\"key\":\"YQ==\"}}";

  private final List<Process> processes = new ArrayList<>();
  private final int port = FreePorts.next();
  private final String url = "https://127.0.0.1:" + port;
  @TempDir private Path folder;
  private OurNode member;

  @BeforeEach
  void startMember() throws Exception {
    Etcdctl.assumeInstalled();
    Authority authority = new Authority(folder, "ca");
    KeyFiles own = authority.member("member", "store.example");
    KeyFiles proxy = authority.member("proxy");
    Files.writeString(
        folder.resolve("proxy.pem"),
        Files.readString(proxy.certificate()) + Files.readString(proxy.key()));
    member =
        OurNode.startReady(
            folder,
            "memory",
            Map.of(
                "listen-client-urls", "https://127.0.0.1:" + FreePorts.next(),
                "cert-file", own.certificate().toString(),
                "key-file", own.key().toString()));
  }

  @AfterEach
  void stop() {
    for (Process process : processes) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      Command.kill(process);
    }
    member.close();
  }

  @Test
  void traefik() throws Exception {
    configure("routes.yaml");
    start("proxy", "traefik", "--configFile=" + configure("traefik.yaml"));
    assertEverythingIsServed();
  }

  @Test
  void haproxy() throws Exception {
    start("proxy", "haproxy", "-db", "-f", configure("haproxy.cfg"));
    assertEverythingIsServed();
  }

  @Test
  void nginx() throws Exception {
    // The page has what belongs into the block "http". By default nginx writes below /var.
    Path main = folder.resolve("main.conf");
    Files.writeString(
        main,
        """
        daemon off; master_process off; pid nginx.pid; events {}
        http {
          access_log off; client_body_temp_path body; proxy_temp_path proxy;
          fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
          include metastore.conf;
        }
        """);
    configure("metastore.conf");
    start("proxy", "nginx", "-e", "stderr", "-p", folder.toString(), "-c", main.toString());
    assertEverythingIsServed();
  }

  /** Writes the code block of the page that begins with the name of a file. Returns the file. */
  private String configure(String name) throws IOException {
    Matcher block =
        Pattern.compile("(?s)```\\w*\n(# " + Pattern.quote(name) + "\n.*?)```")
            .matcher(Files.readString(Programs.CHECKOUT.resolve("docs/proxies.md")));
    assertTrue(block.find(), "the page has no " + name);
    String text =
        block
            .group(1)
            .replace("0.0.0.0:2379", "127.0.0.1:" + port)
            .replaceAll("10\\.0\\.0\\.\\d:2379", member.endpoint())
            .replace("/etc/proxy", folder.toString());
    return Files.writeString(folder.resolve(name), text).toString();
  }

  private void assertEverythingIsServed() throws Exception {
    Await.until("the proxy serves", this::isHealthy);
    assertEquals("OK\n", run("etcdctl", etcdctl("put", "a", "first")));
    assertEquals("a\nfirst\n", run("etcdctl", etcdctl("get", "a")));
    String lease = run("etcdctl", etcdctl("lease", "grant", "600")).split(" ", -1)[1];
    start("renewals", "etcdctl", etcdctl("lease", "keep-alive", lease));
    start("watch", "etcdctl", etcdctl("watch", "a", "--rev=1"));
    awaitOutput("renewals", "keepalived with TTL(600)");
    awaitOutput("watch", "first");
    List<String> versions = List.of("--http1.1", "--http2");
    for (String version : versions) {
      assertTrue(run("curl", curl("/health", version)).contains("\"health\":\"true\""));
      assertTrue(run("curl", curl("/metrics", version)).contains("etcd_server_has_leader 1"));
      start("gateway" + version, "curl", curl("/v3/watch", version, "--data", WATCH));
      start("events" + version, "curl", curl("/kv/a?watch", version));
      awaitOutput("gateway" + version, "\"created\":true");
      awaitOutput("events" + version, "id: ");
    }
    run("curl", curl("/v3/kv/put", "--data", "{\"key\":\"YQ==\",\"value\":\"c2Vjb25k\"}"));
    awaitOutput("watch", "second");
    for (String version : versions) {
      awaitOutput("gateway" + version, "c2Vjb25k");
      awaitOutput("events" + version, "second");
    }
    assertLargeValuePasses();
    assertWebSocketOpens();
    assertClientsAreToldApart();
  }

  /** The watches over gRPC and HTTP are still open. */
  private void assertClientsAreToldApart() throws Exception {
    String report = run("curl", curl("/top"));
    assertTrue(report.contains("127.0.0.1 via 127.0.0.1"), report);
    assertFalse(report.substring(report.indexOf("\"watches\":[")).contains("\"127.0.0.1:"), report);
  }

  /** The value is above nginx's default limit, and below that of a member. */
  private void assertLargeValuePasses() throws Exception {
    String value = "v".repeat(1_400_000);
    Files.writeString(folder.resolve("value"), value);
    run("curl", curl("/kv/large", "--upload-file", "value"));
    assertEquals(value.length(), run("curl", curl("/kv/large")).length());
  }

  private void assertWebSocketOpens() throws IOException {
    Files.writeString(
        folder.resolve("upgrade"),
        """
        connection: upgrade
        upgrade: websocket
        sec-websocket-version: 13
        sec-websocket-key: dGhlIHNhbXBsZSBub25jZQ==
        """);
    start("socket", "curl", curl("/v3/watch", "--http1.1", "--verbose", "--header", "@upgrade"));
    awaitOutput("socket", "< HTTP/1.1 101");
  }

  private String[] etcdctl(String... arguments) {
    return with(
        arguments,
        "--endpoints=" + url,
        "--cacert=ca.crt",
        "--dial-timeout=2m",
        "--command-timeout=2m");
  }

  private String[] curl(String path, String... options) {
    return with(options, "-sSf", "--no-buffer", "--cacert", "ca.crt", url + path);
  }

  private static String[] with(String[] last, String... first) {
    return Stream.concat(Stream.of(first), Stream.of(last)).toArray(String[]::new);
  }

  private boolean isHealthy() {
    assertTrue(processes.getFirst().isAlive(), () -> output("proxy"));
    try {
      return Programs.run(folder, "curl", curl("/health")).exitCode() == 0;
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private String run(String program, String... arguments) throws Exception {
    return Programs.output(folder, program, arguments);
  }

  private void start(String log, String program, String... arguments) throws IOException {
    processes.add(Programs.start(folder.resolve(log + ".log"), program, arguments));
  }

  /** Waits for a text in the output of a program. No program may end meanwhile. */
  private void awaitOutput(String log, String text) {
    Await.until(
        log + " has " + text,
        () -> {
          assertTrue(
              processes.stream().allMatch(Process::isAlive), () -> output(log) + output("proxy"));
          return output(log).contains(text);
        });
  }

  private String output(String log) {
    try {
      return Files.readString(folder.resolve(log + ".log"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
