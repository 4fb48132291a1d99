package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test of the warm-up with the distribution's start cache and its own options of the JVM. */
class WarmUpIT {
  /** Code that an idle member without peers does not run. */
  private static final List<String> UNUSED =
      List.of(
          "io.metastore.core.message.PutRequest",
          "io.metastore.core.message.RangeResponse",
          "io.metastore.core.message.Compare",
          "io.metastore.core.message.WatchResponse",
          "io.metastore.core.message.LeaseKeepAliveRequest",
          "io.netty.handler.codec.http2.HpackDecoder",
          "org.apache.ratis.proto.RaftProtos$AppendEntriesRequestProto",
          "org.apache.ratis.proto.RaftProtos$AppendEntriesReplyProto");

  private static final String TLS_RECORDS = "sun.security.ssl.SSLSocketInputRecord";
  private static final String NATIVE_AES = "com.amazon.corretto.crypto.provider.AesGcmSpi::";

  @TempDir private Path folder;

  @Test
  void pathsOfRequestsAndOfReplicationAreCompiledWithoutARequest() throws Exception {
    assumeTrue(Files.exists(Command.home().resolve("cache/start.aot")), "needs the start cache");
    Path compiled = folder.resolve("compiled");
    try (ServerProcess server = ServerProcess.start(folder, options(compiled))) {
      server.awaitLine("ready to serve client requests");
      assertFalse(server.errors().contains("warm-up"), server.errors());
      // On an overloaded machine, compilers that get no processor look idle.
      for (String name : UNUSED) {
        Await.until(name + " is compiled", () -> text(compiled).contains(name));
      }
      assertFalse(text(compiled).contains(TLS_RECORDS));
      assertFalse(hasNativeCrypto(server));
    }
  }

  @Test
  void tlsIsCompiledWithoutAConnectionIfTheMemberUsesIt() throws Exception {
    assumeTrue(Files.exists(Command.home().resolve("cache/start.aot")), "needs the start cache");
    Path compiled = folder.resolve("compiled");
    String url = "--listen-metrics-urls=https://127.0.0.1:" + FreePorts.next();
    try (ServerProcess server = ServerProcess.start(folder, options(compiled), "--auto-tls", url)) {
      server.awaitLine("ready to serve client requests");
      Await.until("TLS is compiled", () -> text(compiled).contains(TLS_RECORDS));
      assertTrue(hasNativeCrypto(server), server.errors());
      Await.until("the training used native AES", () -> text(compiled).contains(NATIVE_AES));
    }
  }

  /** Returns the variables for a log of compilations, and for time to initialise all classes. */
  private static Map<String, String> options(Path compiled) {
    return Map.of(
        "METASTORE_JAVA_OPTS",
        "-Dmetastore.warm-up-seconds=120 -Xlog:jit+compilation=debug:file=" + compiled);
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
