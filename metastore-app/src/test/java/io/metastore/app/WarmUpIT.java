package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertFalse;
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

  @TempDir private Path folder;

  @Test
  void pathsOfRequestsAndOfReplicationAreCompiledWithoutARequest() throws Exception {
    assumeTrue(Files.exists(Command.home().resolve("cache/start.aot")), "needs the start cache");
    Path compiled = folder.resolve("compiled");
    Map<String, String> options =
        Map.of("METASTORE_JAVA_OPTS", "-Xlog:jit+compilation=debug:file=" + compiled);
    try (ServerProcess server = ServerProcess.start(folder, options)) {
      server.awaitLine("ready to serve client requests");
      assertFalse(server.errors().contains("warm-up"), server.errors());
      // On an overloaded machine the member stops waiting for the compilers.
      for (String name : UNUSED) {
        Await.until(name + " is compiled", () -> text(compiled).contains(name));
      }
      assertFalse(text(compiled).contains(TLS_RECORDS));
    }
  }

  @Test
  void tlsIsCompiledWithoutAConnectionIfTheMemberUsesIt() throws Exception {
    assumeTrue(Files.exists(Command.home().resolve("cache/start.aot")), "needs the start cache");
    Path compiled = folder.resolve("compiled");
    Map<String, String> options =
        Map.of("METASTORE_JAVA_OPTS", "-Xlog:jit+compilation=debug:file=" + compiled);
    String url = "--listen-metrics-urls=https://127.0.0.1:" + FreePorts.next();
    try (ServerProcess server = ServerProcess.start(folder, options, "--auto-tls", url)) {
      server.awaitLine("ready to serve client requests");
      Await.until("TLS is compiled", () -> text(compiled).contains(TLS_RECORDS));
    }
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
