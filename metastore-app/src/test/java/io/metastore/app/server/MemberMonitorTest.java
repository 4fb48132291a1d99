package io.metastore.app.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Watch;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.account.SlowRequestLog;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.TrafficReport;
import io.metastore.core.message.TrafficRow;
import io.metastore.raft.Node;
import io.metastore.raft.embedded.NodeProvider;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** What an operator sees of an embedded member without a port. */
@Tag("long")
final class MemberMonitorTest {
  private static TrafficReport traffic(Node node) {
    return node.report()
        .answer(PeerRequest.newBuilder().setWithTraffic(true).build())
        .join()
        .getTraffic();
  }

  @Test
  void programHasMetricsAndIsACaller() {
    NodeProvider.Member member =
        NodeProvider.openMember(Metastore.inMemory().withRequestTimeout(Duration.ofMinutes(2)));
    try (Metastore store = member.store()) {
      Watch watch = store.watch(Keys.prefix("/watched/"));
      Await.until(
          "the put",
          () -> {
            store.put("/orders/1", "new");
            return traffic(member.node()).getPrefixesList().toString().contains("/orders/");
          });
      TrafficRow watcher = traffic(member.node()).getWatches(0);
      assertEquals("embedded", watcher.getAddress());
      assertEquals("/watched/", watcher.getKey().toStringUtf8());
      watch.close();
      assertEquals(0, traffic(member.node()).getWatchesCount());

      String metrics = store.admin().metrics();
      for (String name :
          List.of(
              "etcd_disk_wal_fsync_duration_seconds_count",
              "etcd_server_leader_changes_seen_total",
              "etcd_mvcc_put_total")) {
        assertTrue(metrics.lines().anyMatch(line -> line.matches(name + " [1-9].*")), name);
      }
    }
  }

  @Test
  void slowCallOfTheProgramIsLogged() {
    Logger log = (Logger) LoggerFactory.getLogger(SlowRequestLog.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.list = new CopyOnWriteArrayList<>();
    lines.start();
    log.addAppender(lines);
    Map<String, URI> founders =
        Map.of(
            "a",
            URI.create("http://127.0.0.1:" + FreePorts.next()),
            "absent",
            URI.create("http://127.0.0.1:" + FreePorts.next()));
    try (Metastore store = Metastore.inMemory().asMember("a", founders, "token").open()) {
      assertThrows(
          MetastoreException.class,
          () -> store.withTimeout(Duration.ofMillis(500)).put("/slow", ""));
      Await.until(
          "the line",
          () ->
              lines.list.stream()
                  .anyMatch(
                      line ->
                          String.valueOf(line.getKeyValuePairs())
                              .matches(".*embedded.*Put.*/slow.*")));
    } finally {
      log.detachAppender(lines);
    }
  }
}
