package io.metastore.spring;

import static io.metastore.spring.Applications.run;
import static io.metastore.spring.Applications.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Metastore;
import io.metastore.api.RemoteSetup;
import io.metastore.api.TlsSource;
import io.metastore.api.error.RefusedException;
import io.metastore.spring.Applications.Small;
import io.metastore.spring.store.SetupException;
import io.metastore.support.Installed;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

/** Applications with a store inside. */
@ExtendWith(OutputCaptureExtension.class)
final class EmbeddedIT {
  private static final String CLUSTER = "metastore.embedded.cluster.";
  private static final String RATIS = "logging.level.io.metastore.embedded.shaded.org.apache.ratis";

  @Test
  void theIntendedBootRuns() {
    assertTrue(
        SpringBootVersion.getVersion().startsWith(System.getProperty("expected.boot", "3.5")));
  }

  @Test
  void singleStoreKeepsItsConfigurationAndRatisIsQuietUnlessAsked(
      @TempDir Path folder, CapturedOutput log) {
    String[] properties = {"metastore.embedded.directory=" + folder};
    try (ConfigurableApplicationContext first = run(Small.class, properties)) {
      first.getBean(Metastore.class).put("/config/application/greeting", "hello");
    }
    assertFalse(log.getAll().contains("raft.server."), log::getAll);
    assertFalse(log.getAll().contains("step=engine"), "the steps of the close are in the log");
    try (ConfigurableApplicationContext second =
        run(Small.class, with(properties, "spring.config.import=metastore:", RATIS + "=debug"))) {
      assertEquals("hello", second.getEnvironment().getProperty("greeting"));
      assertTrue(log.getAll().contains("raft.server."));
    }
    // Loggers outlive the application.
    run(Small.class, "metastore.enabled=false", RATIS + "=error").close();
  }

  @Test
  void keyLimitRefusesLongerKeys() {
    try (ConfigurableApplicationContext context =
        run(
            Small.class,
            "metastore.embedded.storage=memory",
            "metastore.embedded.maintenance.max-key-bytes=4")) {
      Metastore store = context.getBean(Metastore.class);
      store.put("four", "");
      assertThrows(RefusedException.class, () -> store.put("five.", ""));
    }
  }

  @Test
  void disabledStarterOpensNothing() {
    try (ConfigurableApplicationContext context =
        run(Small.class, "metastore.enabled=false", "spring.config.import=metastore:")) {
      assertEquals(0, context.getBeanNamesForType(Metastore.class).length);
    }
  }

  @Test
  void misspeltPasswordIsReportedWithoutItsValue(CapturedOutput log) {
    assertThrows(RuntimeException.class, () -> run(Small.class, "metastore.remote.pasword=SECRET"));
    assertTrue(log.getAll().contains("APPLICATION FAILED TO START"), log::getAll);
    assertTrue(log.getAll().contains("metastore.remote.pasword"));
    assertFalse(log.getAll().contains("SECRET"));
  }

  @Test
  void importWaitsForTheQuorumThatComesLaterAndAThirdInstanceJoins(@TempDir Path folder) {
    String first = "http://127.0.0.1:" + FreePorts.next();
    String members = CLUSTER + "members=a=" + first + ",b=http://127.0.0.1:" + FreePorts.next();
    String required = "spring.config.import=metastore:";
    String[] alone = with(member("a", folder), members, "metastore.config.timeout=1ms");

    String message =
        assertThrows(SetupException.class, () -> run(Small.class, with(alone, required)))
            .description();
    assertTrue(message.contains("no answer of a quorum"), message);

    // The failed start has released the directory and the port.
    try (ConfigurableApplicationContext a =
        run(Small.class, with(alone, "spring.config.import=optional:metastore:"))) {
      assertNull(a.getEnvironment().getProperty("greeting"));
      try (ConfigurableApplicationContext b =
          run(Small.class, with(member("b", folder), members, required))) {
        Metastore store = b.getBean(Metastore.class);
        Await.answer("a put", () -> store.put("/config/application/greeting", "hello"));
        Await.until("a refresh", () -> a.getEnvironment().containsProperty("greeting"));

        String own = CLUSTER + "peer-url=http://127.0.0.1:" + FreePorts.next();
        try (ConfigurableApplicationContext c =
            run(Small.class, with(member("c", folder), own, CLUSTER + "join=" + first, required))) {
          assertEquals("hello", c.getEnvironment().getProperty("greeting"));
          assertEquals(3, Await.answer("members", () -> store.admin().members()).size());
        }
      }
    }
  }

  @Test
  void instancesFormAClusterOverTls(@TempDir Path folder) throws Exception {
    Path certificate = folder.resolve("member.crt");
    Path key = folder.resolve("member.key");
    makeCertificate(certificate, key);
    String[] tls = {
      "metastore.tls.certificate=" + certificate,
      "metastore.tls.key=" + key,
      "metastore.tls.authorities=" + certificate
    };
    String first = "https://127.0.0.1:" + FreePorts.next();
    String own = CLUSTER + "peer-url=https://127.0.0.1:" + FreePorts.next();
    String clients = "127.0.0.1:" + FreePorts.next();
    String[] founder =
        with(tls, CLUSTER + "members=a=" + first, "metastore.embedded.client-address=" + clients);
    String[] joiner = with(tls, own, CLUSTER + "join=" + first);
    try (ConfigurableApplicationContext a = run(Small.class, with(member("a", folder), founder));
        ConfigurableApplicationContext b = run(Small.class, with(member("b", folder), joiner));
        ConfigurableApplicationContext remote =
            run(Small.class, with(tls, "metastore.remote.endpoints=https://" + clients))) {
      Await.answer("a put", () -> b.getBean(Metastore.class).put("key", "value"));
      assertTrue(Await.answer("a get", () -> a.getBean(Metastore.class).get("key")).isPresent());
      assertEquals(
          2, Await.answer("members", remote.getBean(Metastore.class).admin()::members).size());
    }
  }

  /** Application that has Boot's SSL bundles too. */
  @ImportAutoConfiguration({MetastoreAutoConfiguration.class, SslAutoConfiguration.class})
  static class WithBundles {}

  @Test
  void memberAndClientFollowTheReloadsOfAnSslBundle(@TempDir Path folder) throws Exception {
    Path certificate = folder.resolve("member.crt");
    Path key = folder.resolve("member.key");
    makeCertificate(certificate, key);
    String bundle = "spring.ssl.bundle.pem.store.";
    String[] tls = {
      "metastore.tls.bundle=store",
      bundle + "keystore.certificate=" + certificate,
      bundle + "keystore.private-key=" + key,
      bundle + "truststore.certificate=" + certificate,
      bundle + "reload-on-update=true",
      "spring.ssl.bundle.watch.file.quiet-period=200ms"
    };
    String clients = "127.0.0.1:" + FreePorts.next();
    // The import opens the member before Boot has its bundles.
    String[] member =
        with(
            tls,
            "metastore.embedded.storage=memory",
            "metastore.embedded.client-address=" + clients,
            "spring.config.import=metastore:");
    try (ConfigurableApplicationContext server = run(WithBundles.class, member);
        ConfigurableApplicationContext remote =
            run(WithBundles.class, with(tls, "metastore.remote.endpoints=https://" + clients))) {
      makeCertificate(certificate, key);
      RemoteSetup renewed =
          Metastore.remote("https://" + clients)
              .withTls(TlsSource.ofPem(certificate, key, certificate));
      try (Metastore other = renewed.connect()) {
        Await.answer("a put with the new certificate", () -> other.put("key", "value"));
      }
      assertTrue(server.getBean(Metastore.class).get("key").isPresent());
      assertTrue(
          Await.answer("a get", () -> remote.getBean(Metastore.class).get("key")).isPresent());
    }
  }

  private static void makeCertificate(Path certificate, Path key) throws Exception {
    String request =
        "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=member"
            + " -addext subjectAltName=IP:127.0.0.1";
    Path executable = Path.of("/usr/bin/openssl");
    Installed.require(executable, "openssl");
    ProcessBuilder openssl = new ProcessBuilder(executable.toString());
    openssl.command().addAll(List.of(request.split(" ", -1)));
    openssl.command().addAll(List.of("-out", certificate.toString(), "-keyout", key.toString()));
    assertEquals(0, openssl.start().waitFor());
  }

  private static String[] member(String name, Path folder) {
    return new String[] {
      "metastore.embedded.storage=memory",
      "metastore.embedded.directory=" + folder.resolve(name),
      CLUSTER + "name=" + name,
      CLUSTER + "election-timeout=500ms"
    };
  }
}
