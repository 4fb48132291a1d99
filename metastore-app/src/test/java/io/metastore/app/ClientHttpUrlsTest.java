package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.metastore.app.config.ServerConfig;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.app.server.Server;
import io.metastore.core.message.StatusRequest;
import io.metastore.testkit.network.FreePorts;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Test of addresses that serve clients over HTTP only. */
final class ClientHttpUrlsTest {
  private static String version(int port) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    try {
      return MaintenanceGrpc.newBlockingStub(channel)
          .status(StatusRequest.getDefaultInstance())
          .getVersion();
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void theyServeAllOfHttpAndTheOthersServeGrpcOnly() throws Exception {
    ServerConfig config =
        ServerConfig.of(
            Map.of(
                "listen-client-urls", List.of("http://127.0.0.1:" + FreePorts.next()),
                "listen-client-http-urls", List.of("http://127.0.0.1:" + FreePorts.next()),
                "listen-peer-urls", List.of("http://127.0.0.1:" + FreePorts.next())),
            Map.of());
    int grpc = config.member().clientUrls().getFirst().getPort();
    int http = config.service().http().urls().getFirst().getPort();
    try (Server server = TestServer.start(config)) {
      assertEquals(grpc, server.addresses().getFirst().getPort());
      for (boolean http2 : List.of(false, true)) {
        for (String path : List.of("/version", "/health", "/metrics", "/members")) {
          assertEquals(200, TestServer.http(http, http2, "GET", path).status(), path);
        }
        TestServer.Answer refusal = TestServer.http(grpc, http2, "GET", "/version");
        assertEquals(421, refusal.status());
        assertTrue(refusal.body().contains("--listen-client-http-urls="), refusal.body());
      }
      assertTrue(version(grpc).startsWith("3."));
      String refused = assertThrows(StatusRuntimeException.class, () -> version(http)).toString();
      assertTrue(refused.contains("This address serves HTTP only"), refused);
    }
  }
}
