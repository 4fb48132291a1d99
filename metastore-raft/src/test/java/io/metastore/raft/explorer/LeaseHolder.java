package io.metastore.raft.explorer;

import com.google.protobuf.ByteString;
import io.metastore.core.MetadataStore;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.core.message.RangeRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Client that uses one lease after another, mostly through replicas. A lease must exist from its
 * grant to its revoke, and its key must be gone afterwards. For one thread.
 */
final class LeaseHolder {
  /** Longer than a schedule, so that no lease expires. */
  private static final long TTL_SECONDS = 3600;

  private final Stage stage;
  private final Cluster cluster;
  private final Duration timeout;
  private final Dice dice;

  LeaseHolder(Stage stage, Cluster cluster, Duration timeout) {
    this.stage = stage;
    this.cluster = cluster;
    this.timeout = timeout;
    this.dice = new Dice(stage.plan.seed(), "leases");
  }

  /** Grants, uses and revokes a lease with a new id. */
  void use(long id) throws InterruptedException {
    var grant = LeaseGrantRequest.newBuilder().setID(id).setTTL(TTL_SECONDS).build();
    if (call(store -> store.leaseGrant(grant, timeout)).isEmpty()) {
      return;
    }
    var renew = LeaseKeepAliveRequest.newBuilder().setID(id).build();
    call(store -> store.leaseKeepAlive(renew, timeout))
        .ifPresent(answer -> require(answer.getTTL() > 0, id, "is not renewed"));
    var left = LeaseTimeToLiveRequest.newBuilder().setID(id).build();
    call(store -> store.leaseTimeToLive(left, timeout))
        .ifPresent(answer -> require(answer.getTTL() > 0, id, "has no time left"));
    String key = "leased/" + id;
    var put = Clients.putOf(key, "v").toBuilder().setLease(id).build();
    var _ = call(store -> store.put(put, timeout));
    var revoke = LeaseRevokeRequest.newBuilder().setID(id).build();
    if (call(store -> store.leaseRevoke(revoke, timeout)).isPresent()) {
      var get = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
      call(store -> store.range(get, timeout))
          .ifPresent(found -> require(found.getCount() == 0, id, "is revoked, and has a key"));
    }
  }

  private void require(boolean holds, long id, String otherwise) {
    if (!holds) {
      stage.trace.violation(Invariant.LEASE, "lease " + id + " " + otherwise);
    }
  }

  /** Calls a member. Returns empty if the call fails. */
  private <T> Optional<T> call(Function<MetadataStore, CompletableFuture<T>> call)
      throws InterruptedException {
    stage.sleep(dice.between(5, 80));
    boolean atReplica = dice.chance(0.75);
    List<Run> runs = atReplica ? cluster.servingReplicas() : cluster.serving();
    if (runs.isEmpty()) {
      return Optional.empty();
    }
    Run run = dice.oneOf(runs);
    Result<T> result = Result.of(run, node -> call.apply(node.store()), timeout);
    stage.trace.event("the holder of a lease calls " + run.name() + ": " + result);
    if (atReplica && result.value().isPresent()) {
      stage.trace.count("answers to the holder of a lease at replicas");
    }
    return result.value();
  }
}
