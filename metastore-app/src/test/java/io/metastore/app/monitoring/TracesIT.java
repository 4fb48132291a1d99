package io.metastore.app.monitoring;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.metastore.app.Programs;
import io.metastore.app.ServerProcess;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual's recipe for traces, with a collector of the test's own. */
@Tag("operations")
final class TracesIT {
  private static final Path AGENT =
      Programs.CHECKOUT.resolve("target/opentelemetry/opentelemetry-javaagent.jar");
  private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
  private static final String PARENT = "00f067aa0ba902b7";
  private static final int WAIT_MILLIS =
      (int) TimeUnit.SECONDS.toMillis(ServerProcess.DEADLINE_SECONDS);

  @TempDir private Path folder;

  /** Returns the manual's variables, with this agent and this collector. */
  private static Map<String, String> recipe(ServerSocket collector) throws IOException {
    Map<String, String> variables = new HashMap<>();
    for (String line : MonitoringFiles.blocks("properties").getFirst().lines().toList()) {
      String[] pair = line.replace("/opt/" + AGENT.getFileName(), AGENT.toString()).split("=", 2);
      variables.put(pair[0], pair[1]);
    }
    assertEquals("none", variables.get("OTEL_METRICS_EXPORTER"));
    assertEquals("none", variables.get("OTEL_LOGS_EXPORTER"));
    assertTrue(variables.containsKey("OTEL_EXPORTER_OTLP_ENDPOINT"));
    variables.put("OTEL_EXPORTER_OTLP_ENDPOINT", "http://127.0.0.1:" + collector.getLocalPort());
    // Whatever the manual says, the test asks no cloud about its machine.
    for (String cloud : List.of("AWS", "AZURE", "GCP")) {
      variables.put("OTEL_RESOURCE_PROVIDERS_" + cloud + "_ENABLED", "false");
    }
    variables.merge("METASTORE_JAVA_OPTS", " " + ServerProcess.JAVA_OPTIONS, String::concat);
    return variables;
  }

  /** Returns the next request to the collector, with one character for each byte. */
  private static String receive(ServerSocket collector) throws IOException {
    collector.setSoTimeout(WAIT_MILLIS);
    try (Socket agent = collector.accept()) {
      agent.setSoTimeout(WAIT_MILLIS);
      String accepted = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
      agent.getOutputStream().write(accepted.getBytes(ISO_8859_1));
      return new String(agent.getInputStream().readAllBytes(), ISO_8859_1);
    }
  }

  private static void call(ServerProcess server) {
    Metadata traced = new Metadata();
    traced.put(
        Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER),
        "00-" + TRACE + "-" + PARENT + "-01");
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", server.clientPort()).usePlaintext().build();
    try {
      ByteString secret = ByteString.copyFromUtf8("top-secret");
      var _ =
          KVGrpc.newBlockingStub(channel).range(RangeRequest.newBuilder().setKey(secret).build());
      var _ =
          KVGrpc.newBlockingStub(channel)
              .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(traced))
              .put(PutRequest.newBuilder().setKey(secret).setValue(secret).build());
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void theTraceOfACallerReachesTheCollector() throws Exception {
    assumeTrue(Files.exists(AGENT), AGENT + " is missing (bash .ci/install installs it)");
    try (ServerSocket collector = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        ServerProcess server =
            ServerProcess.launch(
                folder, FreePorts.next(), recipe(collector), "--enable-distributed-tracing")) {
      server.awaitServing();
      assertTrue(server.errors().contains("docs/monitoring.md#traces"), server.errors());
      call(server);

      String export = receive(collector);
      assertTrue(export.startsWith("POST /v1/traces "), export);
      for (String id : List.of(TRACE, PARENT)) {
        assertTrue(export.contains(new String(HexFormat.of().parseHex(id), ISO_8859_1)), export);
      }
      for (String text : List.of("etcdserverpb.KV/Put", "metastore", "service.instance.id")) {
        assertTrue(export.contains(text), export);
      }
      for (String text : List.of("KV/Range", "top-secret", "--data-dir", "unknown_service")) {
        assertFalse(export.contains(text), export);
      }
    }
  }
}
