package io.metastore.app.server;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.Metastore;
import io.metastore.app.differential.OurNode;
import io.metastore.app.http.HttpReply;
import io.metastore.app.port.BarePort;
import io.metastore.app.port.ClientPort;
import io.metastore.app.port.GrpcConnections;
import io.metastore.app.port.Http2Client;
import io.metastore.raft.Node;
import io.metastore.testkit.Await;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of single requests to reconnect. */
final class ConnectionSpreaderTest {
  private static final int REPLY_BYTES = 100_000;
  private static final int MORE_THAN_BUFFERS_BYTES = 8 << 20;

  private final List<Http2Client> clients = new ArrayList<>();
  private @Nullable ClientPort port;

  @AfterEach
  void stop() throws IOException {
    for (Http2Client client : clients) {
      client.close();
    }
    if (port != null) {
      port.close();
    }
  }

  /** Opens a port, and connections with one gRPC call each. */
  private void connect(GrpcConnections connections, int count) throws Exception {
    port = BarePort.open(connections, new HttpReply(200, "a/b", new byte[REPLY_BYTES], Map.of()));
    for (int i = 0; i < count; i++) {
      Http2Client client = Http2Client.connect(port.addresses().getFirst().getPort());
      clients.add(client);
      client.send("POST", "/a/b", new byte[0], "content-type", "application/grpc").headers();
    }
    assertEquals(count, connections.count());
  }

  /** A reset would drop the part of the last reply that a slow client has not received yet. */
  @Test
  void whatAClientSendsAfterTheLastReplyCausesNoReset() throws Exception {
    GrpcConnections connections = new GrpcConnections();
    connect(connections, 1);
    Http2Client client = clients.getFirst();
    client.window(0);
    Http2Client.Call reply = client.get("/");
    assertEquals(200, reply.status());
    assertEquals(1, connections.askOldest(1));
    client.awaitGoAway();
    client.window(REPLY_BYTES);
    assertEquals(REPLY_BYTES, reply.readAllBytes().length);
    client.awaitEnd();
    assertDoesNotThrow(() -> reply.write(new byte[MORE_THAN_BUFFERS_BYTES], true));
  }

  @Test
  void withAuthenticationAStepAsksOneClient(@TempDir Path folder) throws Exception {
    AtomicReference<Node> started = new AtomicReference<>();
    Server.NodeStarter nodes =
        options -> {
          started.set(Node.start(options));
          return started.get();
        };
    try (OurNode server = OurNode.start(folder, "memory", Map.of(), nodes);
        Metastore store =
            Metastore.remote("http://" + server.endpoint())
                .connect()
                .withTimeout(Duration.ofMinutes(3))) {
      store.admin().access().addUser("root", "secret");
      store.admin().access().addRole("root");
      store.admin().access().grantRole("root", "root");
      store.admin().access().enable();
      var spreader = new ConnectionSpreader(started.get(), () -> true, new PrometheusRegistry());
      connect(spreader.connections(), 3);
      Await.until(
          "a step has asked clients",
          () -> {
            spreader.step(Duration.ofNanos(1), () -> {});
            return spreader.connections().count() < 3;
          });
      assertEquals(2, spreader.connections().count());
    }
  }
}
