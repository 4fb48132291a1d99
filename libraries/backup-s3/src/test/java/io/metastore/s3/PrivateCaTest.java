package io.metastore.s3;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.metastore.support.bucket.S3Server;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The manual's recipe for a private CA, against a server of the test. */
@Tag("long")
@Isolated
final class PrivateCaTest {
  private static final String STORE = "javax.net.ssl.trustStore";
  private static final String PASSWORD = "changeit";

  @TempDir private Path folder;

  private void keytool(String arguments) throws Exception {
    List<String> command =
        new ArrayList<>(List.of((arguments + " -storepass " + PASSWORD).split(" ")));
    command.addFirst(System.getProperty("java.home") + "/bin/keytool");
    assertEquals(0, new ProcessBuilder(command).directory(folder.toFile()).start().waitFor());
  }

  private HttpsServer serve() throws Exception {
    keytool("-genkeypair -keyalg EC -dname CN=s3 -ext san=ip:127.0.0.1 -keystore server.p12");
    keytool("-exportcert -rfc -file ca.crt -keystore server.p12");
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(
        KeyStore.getInstance(folder.resolve("server.p12").toFile(), PASSWORD.toCharArray()),
        PASSWORD.toCharArray());
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), null, null);
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    server.start();
    return server;
  }

  private static void assertFails(String advice, Executable request) {
    String failure = assertThrows(IOException.class, request).toString();
    assertTrue(failure.contains(advice), failure);
  }

  @Test
  void eachMissingStepIsNamed() throws Exception {
    S3Server.useKey();
    HttpsServer server = serve();
    URI bucket =
        URI.create("s3://bucket?endpoint=https://127.0.0.1:" + server.getAddress().getPort());
    Executable request = () -> new BucketProvider().open(bucket).delete("file");
    Properties before = (Properties) System.getProperties().clone();
    try {
      assertFails("unknown CA", request);
      keytool("-importcert -noprompt -file ca.crt -keystore s3.p12");
      System.setProperty(STORE, folder.resolve("s3.p12").toString());
      System.clearProperty(STORE + "Password");
      assertFails("trustStorePassword", request);
      // The JDK remembers what it has read under a name.
      System.setProperty(
          STORE, Files.copy(folder.resolve("s3.p12"), folder.resolve("again.p12")).toString());
      System.setProperty(STORE + "Password", PASSWORD);
      assertDoesNotThrow(request);
    } finally {
      System.setProperties(before);
      server.stop(0);
    }
  }
}
