package io.metastore.app;

import static io.metastore.app.JetcdServer.await;
import static io.metastore.app.JetcdServer.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.WatchOption;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Watch;
import io.metastore.app.differential.OurNode;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of real clients on a server that asks them to reconnect again and again. */
final class ReconnectsIT {
  private static final Duration DEADLINE = Duration.ofMinutes(3);

  private OurNode node;
  private Metastore store;

  @BeforeEach
  void start(@TempDir Path folder) throws Exception {
    Etcdctl.assumeInstalled();
    node = OurNode.startReady(folder, "memory", Map.of("client-connection-age-max", "200ms"));
    store = Metastore.remote("http://" + node.endpoint()).connect().withTimeout(DEADLINE);
  }

  @AfterEach
  void stop() {
    if (node != null) {
      store.close();
      node.close();
    }
  }

  /** Returns the sum of the series of a metric that have all these labels. */
  private double metric(String name, String... labels) {
    try {
      return TestServer.http(node.port(), "GET", "/metrics")
          .body()
          .lines()
          .filter(
              line -> line.startsWith(name) && List.of(labels).stream().allMatch(line::contains))
          .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
          .sum();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private double endedStreams(String method) {
    return metric("grpc_server_handled_total", "method=\"" + method + '"', "Unavailable");
  }

  @Test
  void noCallFailsAndEachEventArrivesOnce() throws Exception {
    long first = store.put("/k", "0").revision();
    try (Etcdctl.Session etcdctl = Etcdctl.of(node).start("watch", "/k", "--rev=" + first)) {
      assertEquals("PUT /k 0", nextEvent(etcdctl));
      try (Watch ours = store.watch(Keys.one("/k"));
          Watch quiet = store.watch(Keys.one("/quiet"))) {
        double before = metric("grpc_server_started_total", "method=\"Watch\"");
        AtomicInteger puts = new AtomicInteger();
        Await.until(
            "the three watches have moved about three times each",
            () -> {
              store.put("/k", String.valueOf(puts.incrementAndGet()));
              return metric("grpc_server_started_total", "method=\"Watch\"") >= before + 9
                  && ours.reconnections() >= 3
                  && quiet.revision() > first;
            });
        store.put("/k", String.valueOf(puts.incrementAndGet()));
        for (int put = 1; put <= puts.get(); put++) {
          assertEquals("PUT /k " + put, nextEvent(etcdctl));
          assertEquals(first + put, ours.poll(DEADLINE).orElseThrow().revision());
        }
        long last = store.put("/quiet", "").revision();
        assertEquals(last, quiet.poll(DEADLINE).orElseThrow().revision());
      }
    }
    assertTrue(metric("metastore_client_reconnects_requested_total", "age") >= 3);
  }

  private static String nextEvent(Etcdctl.Session etcdctl) throws InterruptedException {
    return etcdctl.next(3);
  }

  @Test
  void aQuietWatchOfTheGoClientGetsNoEmptyResponseAndMovesAfterItsNextEvent() throws Exception {
    long first = store.put("/k", "0").revision();
    store.put("/other", "");
    try (Etcdctl.Session etcdctl = Etcdctl.of(node).start("watch", "/k", "--rev=" + first)) {
      assertEquals("PUT /k 0", nextEvent(etcdctl));
      String asked = "metastore_client_reconnects_requested_total";
      double before = metric(asked, "age");
      Await.until(
          "the server has asked clients in several rounds",
          () -> {
            store.put("/other", "");
            return metric(asked, "age") >= before + 4;
          });
      store.put("/k", "1");
      assertEquals("PUT /k 1", nextEvent(etcdctl));
      Await.until("the watch has moved", () -> endedStreams("Watch") >= 1);
    }
  }

  @Test
  void renewalsMoveWhileAWaitingLockAndTheWatchOfJetcdStay() throws Exception {
    Queue<Object> seen = new ConcurrentLinkedQueue<>();
    try (Client jetcd = Client.builder().endpoints("http://" + node.endpoint()).build()) {
      long ttl = TimeUnit.HOURS.toSeconds(1);
      long holder = await(jetcd.getLeaseClient().grant(ttl)).getID();
      long waiter = await(jetcd.getLeaseClient().grant(ttl)).getID();
      var held = await(jetcd.getLockClient().lock(bytes("lock"), holder));
      var waiting = jetcd.getLockClient().lock(bytes("lock"), waiter);
      WatchOption fromTheStart = WatchOption.builder().withRevision(1).build();
      jetcd
          .getWatchClient()
          .watch(bytes("/k"), fromTheStart, sent -> seen.add(sent.getEvents().size()), seen::add);
      try (Etcdctl.Session renewing =
          Etcdctl.of(node).start("lease", "keep-alive", Long.toHexString(holder))) {
        Await.until("the renewals have moved twice", () -> endedStreams("LeaseKeepAlive") >= 2);
        assertTrue(renewing.next().contains("keepalived"));
      }
      assertFalse(waiting.isDone());
      await(jetcd.getLockClient().unlock(held.getKey()));
      await(waiting);
      store.put("/k", "");
      Await.until("jetcd has news", () -> !seen.isEmpty());
      assertEquals(List.of(1), List.copyOf(seen));
      assertEquals(0, endedStreams("Watch"));
    }
  }
}
