package io.metastore.raft.embedded;

import com.google.protobuf.MessageLite;
import io.metastore.core.KeyStream;
import io.metastore.core.MetadataStore;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.CompactionResponse;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.DeleteRangeResponse;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseGrantResponse;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.LeaseKeepAliveResponse;
import io.metastore.core.message.LeaseLeasesRequest;
import io.metastore.core.message.LeaseLeasesResponse;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.LeaseRevokeResponse;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.core.message.LeaseTimeToLiveResponse;
import io.metastore.core.message.OriginsRequest;
import io.metastore.core.message.OriginsResponse;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.RangeStreamResponse;
import io.metastore.core.message.RevisionAtRequest;
import io.metastore.core.message.RevisionAtResponse;
import io.metastore.core.message.StatusResponse;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import io.metastore.core.txn.Txns;
import io.metastore.protocol.typed.AdminPort;
import io.metastore.protocol.typed.RangePieces;
import io.metastore.protocol.typed.StorePort;
import io.metastore.protocol.typed.WatchFeed;
import io.metastore.protocol.typed.WatchSink;
import io.metastore.raft.ProgramGate;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Access to a node in this JVM.
 *
 * @param embedded has the present node
 * @param admin the node's administration
 */
record NodePort(EmbeddedNode embedded, AdminPort admin) implements StorePort {
  private MetadataStore store() {
    return embedded.node().store();
  }

  private ProgramGate gate() {
    return ProgramGate.of(embedded.node());
  }

  /** Runs a call when the member can answer it, and measures it. */
  private <T extends MessageLite> CompletableFuture<T> call(
      String method,
      MessageLite request,
      Duration timeout,
      BiFunction<MetadataStore, Duration, CompletableFuture<T>> call) {
    boolean local =
        (request instanceof RangeRequest range && range.getSerializable())
            || (request instanceof TxnRequest txn && Txns.isSerializable(txn));
    NodeMonitor.RequestMeter meter = embedded.monitor().request(method, request);
    return measured(
        meter, gate().pass(local, timeout, left -> call.apply(meter.admitted(store()), left)));
  }

  private static <T extends MessageLite> CompletableFuture<T> measured(
      NodeMonitor.RequestMeter meter, CompletableFuture<T> answer) {
    var unused = answer.whenComplete((response, failure) -> meter.answered(response));
    return answer;
  }

  @Override
  public boolean isLocalCopy() {
    return embedded.node().isReplica();
  }

  @Override
  public CompletableFuture<RangeResponse> range(RangeRequest request, Duration timeout) {
    return call("Range", request, timeout, (store, left) -> store.range(request, left));
  }

  @Override
  public RangePieces rangeStream(RangeRequest request, Duration timeout) {
    return new RangePieces() {
      // Null until the first piece is requested. One thread at a time reads a range.
      private volatile @Nullable KeyStream begun;

      @Override
      public CompletableFuture<RangeStreamResponse> next() {
        KeyStream keys = begun;
        return keys != null
            ? measured(embedded.monitor().request("RangeStream", request), keys.next())
            : call("RangeStream", request, timeout, (store, left) -> first(store));
      }

      private CompletableFuture<RangeStreamResponse> first(MetadataStore store) {
        KeyStream keys = store.rangeStream(request);
        begun = keys;
        return keys.next();
      }
    };
  }

  @Override
  public CompletableFuture<PutResponse> put(PutRequest request, Duration timeout) {
    return call("Put", request, timeout, (store, left) -> store.put(request, left));
  }

  @Override
  public CompletableFuture<DeleteRangeResponse> deleteRange(
      DeleteRangeRequest request, Duration timeout) {
    return call("DeleteRange", request, timeout, (store, left) -> store.deleteRange(request, left));
  }

  @Override
  public CompletableFuture<TxnResponse> txn(TxnRequest request, Duration timeout) {
    return call("Txn", request, timeout, (store, left) -> store.txn(request, left));
  }

  @Override
  public CompletableFuture<OriginsResponse> origins(OriginsRequest request, Duration timeout) {
    return call("Origins", request, timeout, (store, left) -> store.origins(request, left));
  }

  @Override
  public CompletableFuture<RevisionAtResponse> revisionAt(
      RevisionAtRequest request, Duration timeout) {
    return call("RevisionAt", request, timeout, (store, left) -> store.revisionAt(request, left));
  }

  @Override
  public CompletableFuture<CompactionResponse> compact(
      CompactionRequest request, Duration timeout) {
    return call("Compact", request, timeout, (store, left) -> store.compact(request, left));
  }

  @Override
  public CompletableFuture<LeaseGrantResponse> leaseGrant(
      LeaseGrantRequest request, Duration timeout) {
    return call("LeaseGrant", request, timeout, (store, left) -> store.leaseGrant(request, left));
  }

  @Override
  public CompletableFuture<LeaseRevokeResponse> leaseRevoke(
      LeaseRevokeRequest request, Duration timeout) {
    return call("LeaseRevoke", request, timeout, (store, left) -> store.leaseRevoke(request, left));
  }

  @Override
  public CompletableFuture<LeaseKeepAliveResponse> leaseKeepAlive(
      LeaseKeepAliveRequest request, Duration timeout) {
    return call(
        "LeaseKeepAlive", request, timeout, (store, left) -> store.leaseKeepAlive(request, left));
  }

  @Override
  public CompletableFuture<LeaseTimeToLiveResponse> leaseTimeToLive(
      LeaseTimeToLiveRequest request, Duration timeout) {
    return call(
        "LeaseTimeToLive", request, timeout, (store, left) -> store.leaseTimeToLive(request, left));
  }

  @Override
  public CompletableFuture<LeaseLeasesResponse> leaseLeases(
      LeaseLeasesRequest request, Duration timeout) {
    return call("LeaseLeases", request, timeout, (store, left) -> store.leaseLeases(request, left));
  }

  @Override
  public CompletableFuture<StatusResponse> status(Duration timeout) {
    return gate().restarts()
        ? CompletableFuture.failedFuture(ProgramGate.restarting())
        : CompletableFuture.completedFuture(store().status());
  }

  @Override
  public WatchFeed watch(WatchSink sink) {
    return new NodeFeed(embedded, sink);
  }
}
