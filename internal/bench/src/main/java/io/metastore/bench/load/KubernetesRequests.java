package io.metastore.bench.load;

import com.google.protobuf.ByteString;
import io.metastore.bench.client.Connection;
import io.metastore.bench.client.EtcdMethod;
import io.metastore.bench.client.Requester;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.DeleteRangeResponse;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseGrantResponse;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.WatchCreateRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/**
 * Requests in the proportions and sizes of a Kubernetes cluster.
 *
 * <p>Each node renews a small key every 10 s. Every 100 s it deletes a pod, and writes a pod and a
 * new event four times. Gets read the keys of the nodes. One watch follows the nodes, and one the
 * pods. The kind and the key of a request follow from its number.
 */
public final class KubernetesRequests extends Workload {
  private static final List<String> KINDS = List.of("get", "write");

  /** Longer than a run, because the lease is not renewed. */
  private static final long EVENT_TTL_SECONDS = Duration.ofDays(30).toSeconds();

  private enum Kind {
    NODE(EtcdMethod.PUT, 0.1, 500),
    POD(EtcdMethod.PUT, 0.04, 6000),
    EVENT(EtcdMethod.PUT, 0.04, 700),
    POD_DELETION(EtcdMethod.DELETE_RANGE, 0.01, 0),
    GET(EtcdMethod.RANGE, 0, 0);

    private final EtcdMethod method;
    private final double perNodeAndSecond;
    private final int valueBytes;

    Kind(EtcdMethod method, double perNodeAndSecond, int valueBytes) {
      this.method = method;
      this.perNodeAndSecond = perNodeAndSecond;
      this.valueBytes = valueBytes;
    }
  }

  private final int nodes;
  private final double perSecond;
  private final WatchPlan plan;
  private final long lease;

  /** Number of acknowledged changes of watched keys. */
  private final LongAdder changes = new LongAdder();

  private KubernetesRequests(int nodes, long getsPerSecond, long lease) {
    super(EtcdMethod.PUT);
    this.nodes = nodes;
    this.perSecond =
        getsPerSecond
            + nodes * Arrays.stream(Kind.values()).mapToDouble(kind -> kind.perNodeAndSecond).sum();
    this.plan = new WatchPlan(2, 0, 2, 2 * nodes, nodes);
    this.lease = lease;
  }

  /** Grants the lease of the events, and returns the requests of a cluster. */
  public static KubernetesRequests create(Requester server, int nodes, long getsPerSecond)
      throws IOException, InterruptedException {
    byte[] grant = LeaseGrantRequest.newBuilder().setTTL(EVENT_TTL_SECONDS).build().toByteArray();
    byte[] granted = SingleCalls.await(SingleCalls.send(server, EtcdMethod.LEASE_GRANT, grant));
    return new KubernetesRequests(
        nodes, getsPerSecond, LeaseGrantResponse.parseFrom(granted).getID());
  }

  /** Returns the rate of all requests together. */
  public double perSecond() {
    return perSecond;
  }

  /** Requests the two watches. */
  public WatchFleet watch(List<Connection> connections) {
    return WatchFleet.open(
        plan, connections, watcher -> WatchCreateRequest.newBuilder().setPrevKv(true));
  }

  /** Returns the number of events that the watches must get for the writes so far. */
  public long changes() {
    return changes.sum();
  }

  private Kind kind(long number) {
    double draw = (KeySequence.mix(number + 1) >>> 11) * 0x1p-53 * perSecond;
    for (Kind kind : Kind.values()) {
      draw -= nodes * kind.perNodeAndSecond;
      if (draw < 0) {
        return kind;
      }
    }
    return Kind.GET;
  }

  @Override
  EtcdMethod method(long number) {
    return kind(number).method;
  }

  @Override
  byte[] request(long number) {
    Kind kind = kind(number);
    int node = Math.floorMod(KeySequence.mix(~number), nodes);
    ByteString unique = ByteString.copyFromUtf8("events/" + lease + "/" + number);
    PutRequest.Builder put =
        PutRequest.newBuilder()
            .setValue(
                ByteString.copyFrom(new Values(kind.valueBytes, true).of(unique.toByteArray())));
    return switch (kind) {
      case NODE -> put.setKey(key(node)).build().toByteArray();
      case POD -> put.setKey(key(nodes + node)).build().toByteArray();
      case EVENT -> put.setKey(unique).setLease(lease).build().toByteArray();
      case POD_DELETION ->
          DeleteRangeRequest.newBuilder().setKey(key(nodes + node)).build().toByteArray();
      case GET -> RangeRequest.newBuilder().setKey(key(node)).build().toByteArray();
    };
  }

  private ByteString key(int index) {
    return ByteString.copyFrom(plan.keys().numbered(index));
  }

  @Override
  Optional<String> error(long number, byte[] response) throws IOException {
    changes.add(
        switch (kind(number)) {
          case NODE, POD -> 1;
          case POD_DELETION -> DeleteRangeResponse.parseFrom(response).getDeleted();
          case EVENT, GET -> 0;
        });
    return Optional.empty();
  }

  @Override
  List<String> kinds() {
    return KINDS;
  }

  @Override
  int kindOf(long number, byte[] response) {
    return kind(number) == Kind.GET ? 0 : 1;
  }
}
