package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test of a start with the distribution's start cache and its own options of the JVM. */
class StartCacheIT {
  private static final String REJECTED = "the start cache does not fit";

  @TempDir private Path folder;

  private ServerProcess start(String options, String... flags) throws Exception {
    assumeTrue(Files.exists(Command.home().resolve("cache/start.aot")), "needs the start cache");
    return ServerProcess.start(folder, Map.of("METASTORE_JAVA_OPTS", options), flags);
  }

  @Test
  void theCacheHasTheClassesOfRequestsAndTheStartNeedsNoJmxServer() throws Exception {
    Path log = folder.resolve("classes");
    try (ServerProcess server =
        start("-Xlog:class+load,class+init:file=" + log + "::filecount=0")) {
      server.awaitLine("ready to serve client requests");
      assertFalse(server.errors().contains(REJECTED), server.errors());
      String classes = text(log);
      for (String name :
          List.of(
              "HpackDecoder",
              "WatchResponse",
              "AppendEntriesReplyProto",
              "SSLSocketInputRecord",
              "AesGcmSpi")) {
        assertTrue(classes.contains(name + " source: shared objects file"), name);
      }
      assertTrue(classes.contains("Initializing 'io/metastore/app/Main'"));
      assertFalse(classes.contains("Initializing 'com/sun/jmx/mbeanserver/JmxMBeanServer'"));
      assertFalse(hasNativeCrypto(server));
    }
  }

  @Test
  void aRejectedCacheIsReportedAndNativeMemoryIsMeasuredOnRequest() throws Exception {
    String url = "http://127.0.0.1:" + FreePorts.next();
    try (ServerProcess server =
        start(
            "-XX:-UseCompactObjectHeaders -XX:NativeMemoryTracking=summary",
            "--listen-metrics-urls=" + url)) {
      server.awaitLine("ready to serve client requests");
      assertTrue(server.errors().contains(REJECTED), server.errors());
      try (InputStream metrics = URI.create(url + "/metrics").toURL().openStream()) {
        assertTrue(
            new String(metrics.readAllBytes(), StandardCharsets.UTF_8)
                .contains("jvm_native_memory_committed_bytes"));
      }
    }
  }

  @Test
  void aMemberWithTlsLoadsNativeCryptography() throws Exception {
    String url = "--listen-metrics-urls=https://127.0.0.1:" + FreePorts.next();
    try (ServerProcess server = start("", "--auto-tls", url)) {
      server.awaitLine("ready to serve client requests");
      assertTrue(hasNativeCrypto(server), server.errors());
    }
  }

  private static boolean hasNativeCrypto(ServerProcess server) {
    return text(Path.of("/proc/" + server.pid() + "/maps")).contains("CorrettoCryptoProvider.so");
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
