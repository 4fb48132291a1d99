package io.metastore.app.metrics;

import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;

/** Metrics of the exchange with other members. Thread-safe. */
final class PeerMetrics {
  private static final double NANOS_PER_SECOND = 1e9;

  /** etcd's buckets for the round-trip time to another member. */
  private static final double[] PEER_SECONDS = Instruments.doubling(0.0001, 16);

  private final Histogram roundTrip;
  private final LongFunction<CounterDataPoint> sentBytes;
  private final LongFunction<CounterDataPoint> receivedBytes;
  private final Counter sendsFailed;
  private final Counter receivesFailed;
  private final Counter lost;
  private final Counter heartbeatsFailed;

  PeerMetrics(Instruments metrics) {
    roundTrip =
        metrics.histogram(
            "etcd_network_peer_round_trip_time_seconds",
            "Round-Trip-Time histogram between peers.",
            PEER_SECONDS,
            "To");
    sentBytes =
        byMember(
            metrics.counter(
                "etcd_network_peer_sent_bytes_total",
                "The total number of bytes sent to peers.",
                "To"));
    receivedBytes =
        byMember(
            metrics.counter(
                "etcd_network_peer_received_bytes_total",
                "The total number of bytes received from peers.",
                "From"));
    sendsFailed =
        metrics.counter(
            "etcd_network_peer_sent_failures_total",
            "The total number of send failures from peers.",
            "To");
    receivesFailed =
        metrics.counter(
            "etcd_network_peer_received_failures_total",
            "The total number of receive failures from peers.",
            "From");
    lost =
        metrics.counter(
            "etcd_network_disconnected_peers_total",
            "The total number of disconnected peers.",
            "Local",
            "Remote");
    heartbeatsFailed =
        metrics.counter(
            "etcd_server_heartbeat_send_failures_total",
            "The total number of leader heartbeat send failures.");
  }

  /** Finds a member's counter without making its label for each message. */
  private static LongFunction<CounterDataPoint> byMember(Counter counter) {
    Map<Long, CounterDataPoint> known = new ConcurrentHashMap<>();
    return member -> known.computeIfAbsent(member, id -> counter.labelValues(Long.toHexString(id)));
  }

  void heartbeatAnswered(long member, long durationNanos) {
    roundTrip.labelValues(Long.toHexString(member)).observe(durationNanos / NANOS_PER_SECOND);
  }

  void heartbeatFailed() {
    heartbeatsFailed.inc();
  }

  void peerSent(long member, int bytes) {
    sentBytes.apply(member).inc(bytes);
  }

  void peerReceived(long member, int bytes) {
    receivedBytes.apply(member).inc(bytes);
  }

  void peerSendFailed(long member) {
    sendsFailed.labelValues(Long.toHexString(member)).inc();
  }

  void peerReceiveFailed(long member) {
    receivesFailed.labelValues(Long.toHexString(member)).inc();
  }

  void peerLost(long own, long member) {
    lost.labelValues(Long.toHexString(own), Long.toHexString(member)).inc();
  }
}
