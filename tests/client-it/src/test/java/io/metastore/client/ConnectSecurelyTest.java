package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.RemoteSetup;
import io.metastore.api.TlsSource;
import io.metastore.api.Watch;
import io.metastore.api.WatchOptions;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnavailableException;
import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests of connections to an etcd server with TLS, client certificates and authentication. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
final class ConnectSecurelyTest {
  private static final Path ETCDCTL = Path.of("/usr/bin/etcdctl");

  @TempDir private Path folder;

  private Etcd start(String url, Certificate server, Certificate client) throws Exception {
    return Etcd.start(
        folder,
        url,
        "--cert-file=" + server.certificate(),
        "--key-file=" + server.key(),
        "--client-cert-auth",
        "--trusted-ca-file=" + client.certificate());
  }

  private static void etcdctl(Etcd etcd, Certificate server, Certificate client, String... words)
      throws Exception {
    List<String> command = new ArrayList<>();
    command.add(ETCDCTL.toString());
    command.add("--endpoints=" + etcd.endpoint());
    command.add("--cacert=" + server.certificate());
    command.add("--cert=" + client.certificate());
    command.add("--key=" + client.key());
    command.addAll(Etcd.PATIENT_ETCDCTL);
    command.addAll(List.of(words));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("ETCDCTL_API", "3");
    Process process = builder.start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), said);
  }

  private static void replace(Certificate old, Certificate next) throws IOException {
    Files.move(next.certificate(), old.certificate(), StandardCopyOption.REPLACE_EXISTING);
    Files.move(next.key(), old.key(), StandardCopyOption.REPLACE_EXISTING);
  }

  private static boolean isServed(Metastore store) {
    try {
      return store.get("/a").isPresent();
    } catch (UnavailableException e) {
      return false;
    }
  }

  private static ErrorCode refusal(RemoteSetup options) {
    try (Metastore store = options.connect()) {
      return assertThrows(RefusedException.class, () -> store.put("/a", "1")).code();
    }
  }

  @Test
  void onlyAUserWithACertificateIsServed() throws Exception {
    Installed.require(Etcd.EXECUTABLE, "etcd-server");
    Installed.require(ETCDCTL, "etcd-client");
    Certificate server = Certificate.make(folder, "server");
    Certificate client = Certificate.make(folder, "client");
    String url = "https://127.0.0.1:" + FreePorts.next();
    RemoteSetup unknown =
        Patient.to(url)
            .withTls(TlsSource.ofPem(client.certificate(), client.key(), server.certificate()));
    RemoteSetup root = unknown.asUser("root", "secret");
    try (Metastore store = root.connect()) {
      try (Etcd etcd = start(url, server, client)) {
        try (Metastore early = unknown.connect()) {
          early.put("/before", "auth");
        }
        etcdctl(etcd, server, client, "user", "add", "root:secret");
        etcdctl(etcd, server, client, "user", "grant-role", "root", "root");
        etcdctl(etcd, server, client, "auth", "enable");

        long revision = store.put("/a", "1").revision();
        assertEquals("auth", store.get("/before").orElseThrow().valueText());
        try (Watch watch = store.watch(WatchOptions.of(Keys.one("/a")).from(revision))) {
          assertEquals("/a", watch.next().key().utf8());
        }
        assertEquals(ErrorCode.AUTH_FAILED, refusal(unknown.asUser("root", "guess")));
        // Without a user, etcd uses the name in the certificate as the user.
        assertEquals(ErrorCode.PERMISSION_DENIED, refusal(unknown));

        RemoteSetup stranger = Metastore.remote(url).withRequestTimeout(Duration.ofMillis(500));
        for (RemoteSetup untrusted :
            List.of(stranger, stranger.withTls(TlsSource.trustingPem(server.certificate())))) {
          try (Metastore refused = untrusted.connect()) {
            assertThrows(UnavailableException.class, () -> refused.get("/a"));
          }
        }
      }
      // A restarted server does not know the tokens that it issued before. Here, it also has other
      // certificates, and so has the client, which goes on.
      replace(server, Certificate.make(folder, "next-server"));
      replace(client, Certificate.make(folder, "next-client"));
      try (Etcd etcd = start(url, server, client)) {
        assertTrue(etcd.endpoint().startsWith("https"));
        Await.until("the new certificates are used", () -> isServed(store));
        assertEquals("1", store.get("/a").orElseThrow().valueText());
        store.put("/a", "2");
      }
    }
  }

  @Test
  void passwordIsNotInTheOptionsText() {
    RemoteSetup options = Metastore.remote("http://127.0.0.1:1").asUser("me", "secret");
    assertFalse(options.options().toString().contains("secret"), options.options().toString());
    assertTrue(options.options().toString().contains("me"), options.options().toString());
  }

  @Test
  void contradictoryOptionsAreRefused() {
    assertThrows(
        IllegalArgumentException.class,
        () -> Metastore.remote("http://127.0.0.1:1", "https://127.0.0.1:2"));
    Path file = folder.resolve("ca.crt");
    assertThrows(
        IllegalArgumentException.class,
        () -> Metastore.remote("http://127.0.0.1:1").withTls(TlsSource.trustingPem(file)));
    RemoteSetup missing =
        Metastore.remote("https://127.0.0.1:1").withTls(TlsSource.trustingPem(file));
    RefusedException refused =
        assertThrows(RefusedException.class, () -> missing.connect().close());
    assertTrue(String.valueOf(refused.getMessage()).contains("ca.crt"), refused::toString);
  }
}
