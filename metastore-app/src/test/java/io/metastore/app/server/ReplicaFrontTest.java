package io.metastore.app.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.MetadataUtils;
import io.metastore.app.FakeNode;
import io.metastore.app.TestServer;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberReport;
import io.metastore.core.message.RangeRequest;
import io.metastore.testkit.Await;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the client port says about replicas, over a fake node. */
final class ReplicaFrontTest {
  private static final Duration LAG = Duration.ofMillis(9500);

  private final FakeNode node = new FakeNode();

  private TestServer serve() throws Exception {
    return new TestServer((config, storage, nodes) -> Server.start(config, storage, any -> node));
  }

  @Test
  void aReplicaThatIsFarBehindIsAliveAndCountsAsWithoutALeader() throws Exception {
    node.becomeReplica(Duration.ZERO);
    try (TestServer server = serve()) {
      awaitHealth(server, ServingStatus.SERVING);
      assertEquals(200, server.http("GET", "/health").status());

      node.becomeReplica(LAG);
      awaitHealth(server, ServingStatus.NOT_SERVING);
      assertEquals(503, server.http("GET", "/health").status());
      assertEquals(200, server.http("GET", "/livez").status());
      Metadata headers = new Metadata();
      headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
      var demanding =
          KVGrpc.newBlockingStub(server.channel())
              .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
      var refusal =
          assertThrows(
              StatusRuntimeException.class,
              () -> demanding.range(RangeRequest.getDefaultInstance()));
      assertEquals("UNAVAILABLE: etcdserver: no leader", refusal.getMessage());

      node.becomeReplica(Duration.ZERO);
      awaitHealth(server, ServingStatus.SERVING);
    }
  }

  private static void awaitHealth(TestServer server, ServingStatus status) {
    var health = HealthGrpc.newBlockingStub(server.channel());
    Await.until(
        "the health service says " + status,
        () -> health.check(HealthCheckRequest.getDefaultInstance()).getStatus() == status);
  }

  @Test
  void metricsShowTheLagAndCountNoReplicaAsAPeer() throws Exception {
    node.becomeReplica(LAG);
    node.cluster().addReplica(0x4004);
    try (TestServer server = serve()) {
      assertEquals(
          List.of(
              "etcd_network_active_peers{Local=\"2002\",Remote=\"3003\"} 1.0",
              "etcd_server_is_learner 1.0",
              "metastore_replica_behind 1.0",
              "metastore_replica_lag_seconds 9.5",
              "metastore_server_is_replica 1.0"),
          server
              .http("GET", "/metrics")
              .body()
              .lines()
              .filter(line -> line.matches("\\w+(_replica[_ ]|is_learner |(known|active)_peers).*"))
              .sorted()
              .toList());
    }
  }

  @Test
  void onlyReadyReplicasShareTheClientsOfReplicas() {
    Member learner = Member.newBuilder().setID(1).setIsLearner(true).build();
    Member replica = learner.toBuilder().setMetastoreReplica(true).build();
    node.becomeLearner();
    assertFalse(ConnectionSpreader.sharesClients(node, replica));
    node.becomeReplica(Duration.ZERO);
    assertTrue(ConnectionSpreader.sharesClients(node, replica));
    assertFalse(ConnectionSpreader.sharesClients(node, learner));

    var spreader = new ConnectionSpreader(node, () -> true, new PrometheusRegistry());
    assertTrue(spreader.addTo(MemberReport.getDefaultInstance()).hasClients());
    node.becomeReplica(LAG);
    assertFalse(spreader.addTo(MemberReport.getDefaultInstance()).hasClients());
  }
}
