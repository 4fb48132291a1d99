package io.metastore.app.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.app.TestServer;
import io.metastore.app.port.Http2Client;
import io.metastore.core.message.AlarmType;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.version.ClusterVersion;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@ParameterizedClass(name = "HTTP/2: {0}")
@ValueSource(booleans = {false, true})
final class HttpEndpointsTest {
  @Parameter private boolean http2;
  private TestServer server;

  @BeforeEach
  void start() throws Exception {
    server = new TestServer();
  }

  @AfterEach
  void stop() throws Exception {
    server.close();
  }

  private void answers(String path, int status, String body) throws Exception {
    TestServer.Answer response = server.http(http2, "GET", path);
    assertEquals(body, response.body());
    assertEquals(status, response.status());
  }

  @Test
  void healthyNodeIsHealthy() throws Exception {
    answers("/health", 200, "{\"health\":\"true\",\"reason\":\"\"}");
    answers("/livez", 200, "ok\n");
    answers("/readyz", 200, "ok\n");
    answers("/readyz/linearizable_read", 200, "ok\n");
    answers(
        "/readyz?verbose&exclude=data_corruption",
        200,
        """
        [+]serializable_read ok
        [+]linearizable_read ok
        [+]non_learner ok
        [+]disk ok
        ok
        """);
  }

  @Test
  void aLearnerIsAliveAndNotReady() throws Exception {
    server.node().becomeLearner();
    answers("/livez", 200, "ok\n");
    answers("/readyz/non_learner", 503, "[-]non_learner failed: not supported for learner\n\n");
    answers("/readyz?exclude=non_learner", 200, "ok\n");
  }

  @Test
  void aMemberWhoseDiskStallsIsAliveAndNotReady() throws Exception {
    server.node().stallDisk("the disk of the log stalls");
    answers("/livez", 200, "ok\n");
    answers("/readyz/disk", 503, "[-]disk failed: the disk of the log stalls\n\n");
    answers("/readyz?exclude=disk", 200, "ok\n");
  }

  @Test
  void withoutALeaderOnlyTheMemberItselfIsHealthy() throws Exception {
    server.node().loseLeader();
    answers("/health", 503, "{\"health\":\"false\",\"reason\":\"RAFT NO LEADER\"}");
    answers("/health?serializable=true", 200, "{\"health\":\"true\",\"reason\":\"\"}");
  }

  @Test
  void failingReadIsTheReason() throws Exception {
    server.node().store().failWith(ErrorCode.TIMEOUT);
    answers(
        "/health",
        503,
        "{\"health\":\"false\",\"reason\":\"RANGE ERROR:etcdserver: request timed out\"}");
    answers("/livez", 503, "[-]serializable_read failed: etcdserver: request timed out\n\n");
    answers("/readyz/data_corruption", 200, "ok\n");
  }

  @ParameterizedTest
  @EnumSource(names = {"CORRUPT", "MIRROR_INCOMPLETE"})
  void aMemberThatFillsItsStoreIsAliveAndNotReady(ErrorCode refusal) throws Exception {
    server.node().store().failWith(refusal);
    answers("/livez", 200, "ok\n");
    assertEquals(503, server.http(http2, "GET", "/readyz/serializable_read").status());
    assertEquals(503, server.http(http2, "GET", "/health?serializable=true").status());
  }

  @Test
  void alarmsAreShown() throws Exception {
    server.node().store().raise(AlarmType.NOSPACE);
    answers("/health", 503, "{\"health\":\"false\",\"reason\":\"ALARM NOSPACE\"}");
    answers("/health?exclude=NOSPACE", 200, "{\"health\":\"true\",\"reason\":\"\"}");
    answers("/readyz", 200, "ok\n");
    server.node().store().raise(AlarmType.CORRUPT);
    answers("/health?exclude=NOSPACE", 503, "{\"health\":\"false\",\"reason\":\"ALARM CORRUPT\"}");
    answers(
        "/readyz/data_corruption", 503, "[-]data_corruption failed: alarm activated: CORRUPT\n\n");
  }

  @Test
  void versionIsEtcds() throws Exception {
    answers(
        "/version",
        200,
        "{\"etcdserver\":\"3.7.1\",\"etcdcluster\":\"3.7.0\",\"storage\":\"3.7.0\"}");
  }

  @ParameterizedTest
  @CsvSource({
    "POST,/health,405",
    "HEAD,/health,405",
    "HEAD,/version,200",
    "GET,/debug/vars,200",
    "POST,/metrics,405",
    "GET,/nope,404",
    "GET,/health/,404",
    "GET,//nope,404",
    "DELETE,//kv/a//b,404"
  })
  void methodsAndPathsAreChecked(String method, String path, int status) throws Exception {
    TestServer.Answer response = server.http(http2, method, path);
    assertEquals(status, response.status());
    if (method.equals("HEAD")) {
      assertEquals("", response.body());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "//v3/kv/range,/v3/kv/range",
    "//v3/kv/range?a=b%20c//d,/v3/kv/range?a=b%20c//d",
    "/v3//kv/range,/v3/kv/range",
    "/v3/./kv/range,/v3/kv/range",
    "///v3beta/kv/range/,/v3beta/kv/range/",
    "/a/../../health,/health",
    "//version,/version"
  })
  void aPathIsRedirectedToItsNormalForm(String target, String location) throws Exception {
    if (http2) {
      try (Http2Client client = Http2Client.connect(server.clientPort())) {
        Map<String, String> headers = client.send("POST", target, new byte[0]).headers();
        assertEquals("307 " + location, headers.get(":status") + " " + headers.get("location"));
      }
      return;
    }
    String response =
        server.raw("POST " + target + " HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n");
    assertTrue(response.startsWith("HTTP/1.1 307"), response);
    assertTrue(response.contains("\r\nlocation: " + location + "\r\n"), response);
  }

  @Test
  void metricsHaveEtcdsNames() throws Exception {
    assertEquals(200, server.http(http2, "GET", "/health").status());
    server.node().cluster().memberAdd(MemberAddRequest.getDefaultInstance(), Duration.ZERO).join();
    List<String> lines = server.http(http2, "GET", "/metrics").body().lines().toList();
    for (String line :
        List.of(
            "etcd_server_has_leader 1.0",
            "etcd_server_is_leader 1.0",
            "etcd_cluster_version{cluster_version=\"3.7\"} 1.0",
            "etcd_server_id{server_id=\"2002\"} 1.0",
            "etcd_network_known_peers{Local=\"2002\",Remote=\"1\"} 1.0",
            "etcd_network_active_peers{Local=\"2002\",Remote=\"3003\"} 1.0",
            "etcd_network_active_peers{Local=\"2002\",Remote=\"4004\"} 0.0",
            "etcd_server_proposals_applied_total 6.0",
            "# TYPE etcd_server_proposals_applied_total gauge",
            "# TYPE etcd_server_proposals_committed_total gauge",
            "etcd_server_quota_backend_bytes +Inf",
            "etcd_server_health_success 1.0",
            "etcd_server_health_failures 0.0",
            "etcd_server_slow_apply_total 0.0",
            "etcd_server_slow_read_indexes_total 0.0",
            "etcd_debugging_server_lease_expired_total 0.0",
            "etcd_mvcc_db_total_size_in_bytes 4096.0",
            "etcd_debugging_mvcc_keys_total 3.0",
            "etcd_debugging_mvcc_current_revision 5.0",
            "metastore_history_revisions 4.0",
            "etcd_mvcc_put_total 8.0",
            "# TYPE etcd_mvcc_put_total counter",
            "etcd_debugging_mvcc_put_total 8.0",
            "etcd_mvcc_range_total 0.0",
            "etcd_disk_wal_fsync_duration_seconds_count 0",
            "grpc_server_started_total{grpc_method=\"Put\",grpc_service=\"etcdserverpb.KV\","
                + "grpc_type=\"unary\"} 0.0",
            "grpc_server_msg_received_total{grpc_method=\"Put\",grpc_service=\"etcdserverpb.KV\","
                + "grpc_type=\"unary\"} 0.0",
            "grpc_server_msg_sent_total{grpc_method=\"Put\",grpc_service=\"etcdserverpb.KV\","
                + "grpc_type=\"unary\"} 0.0",
            "etcd_debugging_mvcc_slow_watcher_total 2.0",
            "metastore_store{name=\"watches_synced\"} 2.0",
            "metastore_store{name=\"watch_waiting_bytes\"} 0.0",
            "metastore_backlog_bytes{name=\"proposals\"} 5.0",
            "metastore_backlog_limit_bytes{name=\"proposals\"} 10.0",
            "metastore_backlog_bytes{name=\"replies\"} 0.0",
            "metastore_cluster_version 2.0",
            "metastore_cluster_version_supported_min " + (double) ClusterVersion.OLDEST.number(),
            "metastore_cluster_version_supported_max " + (double) ClusterVersion.NEWEST.number(),
            "metastore_storage{name=\"block_cache_bytes\"} 11.0")) {
      assertTrue(lines.contains(line), line);
    }
    assertTrue(lines.stream().anyMatch(line -> line.startsWith("jvm_memory_used_bytes")));
    assertTrue(lines.stream().anyMatch(line -> line.matches("os_fd_used [1-9].*")));
    assertTrue(lines.stream().anyMatch(line -> line.matches("os_fd_limit [1-9].*")));
    assertTrue(lines.stream().anyMatch(line -> line.startsWith("process_cpu_seconds_total")));
  }
}
