package io.metastore.raft.embedded;

import io.metastore.api.error.ErrorCode;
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
import io.metastore.core.message.RevisionAtRequest;
import io.metastore.core.message.RevisionAtResponse;
import io.metastore.core.message.StatusResponse;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.core.watch.WatchReceiver;
import io.metastore.core.watch.WatchStream;
import io.metastore.protocol.typed.AdminPort;
import io.metastore.protocol.typed.RangePieces;
import io.metastore.protocol.typed.StorePort;
import io.metastore.protocol.typed.WatchFeed;
import io.metastore.protocol.typed.WatchSink;
import io.metastore.raft.Node;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Access to a node in this JVM.
 *
 * @param node returns the present node
 * @param admin the node's administration
 */
record NodePort(Supplier<Node> node, AdminPort admin) implements StorePort {
  private MetadataStore store() {
    return node.get().store();
  }

  @Override
  public CompletableFuture<RangeResponse> range(RangeRequest request, Duration timeout) {
    return store().range(request, timeout);
  }

  @Override
  public RangePieces rangeStream(RangeRequest request, Duration timeout) {
    return store().rangeStream(request)::next;
  }

  @Override
  public CompletableFuture<PutResponse> put(PutRequest request, Duration timeout) {
    return store().put(request, timeout);
  }

  @Override
  public CompletableFuture<DeleteRangeResponse> deleteRange(
      DeleteRangeRequest request, Duration timeout) {
    return store().deleteRange(request, timeout);
  }

  @Override
  public CompletableFuture<TxnResponse> txn(TxnRequest request, Duration timeout) {
    return store().txn(request, timeout);
  }

  @Override
  public CompletableFuture<OriginsResponse> origins(OriginsRequest request, Duration timeout) {
    return store().origins(request, timeout);
  }

  @Override
  public CompletableFuture<RevisionAtResponse> revisionAt(
      RevisionAtRequest request, Duration timeout) {
    return store().revisionAt(request, timeout);
  }

  @Override
  public CompletableFuture<CompactionResponse> compact(
      CompactionRequest request, Duration timeout) {
    return store().compact(request, timeout);
  }

  @Override
  public CompletableFuture<LeaseGrantResponse> leaseGrant(
      LeaseGrantRequest request, Duration timeout) {
    return store().leaseGrant(request, timeout);
  }

  @Override
  public CompletableFuture<LeaseRevokeResponse> leaseRevoke(
      LeaseRevokeRequest request, Duration timeout) {
    return store().leaseRevoke(request, timeout);
  }

  @Override
  public CompletableFuture<LeaseKeepAliveResponse> leaseKeepAlive(
      LeaseKeepAliveRequest request, Duration timeout) {
    return store().leaseKeepAlive(request, timeout);
  }

  @Override
  public CompletableFuture<LeaseTimeToLiveResponse> leaseTimeToLive(
      LeaseTimeToLiveRequest request, Duration timeout) {
    return store().leaseTimeToLive(request, timeout);
  }

  @Override
  public CompletableFuture<LeaseLeasesResponse> leaseLeases(
      LeaseLeasesRequest request, Duration timeout) {
    return store().leaseLeases(request, timeout);
  }

  @Override
  public CompletableFuture<StatusResponse> status(Duration timeout) {
    return CompletableFuture.completedFuture(store().status());
  }

  @Override
  public WatchFeed watch(WatchSink sink) {
    return new Feed(store().watch(new Receiver(sink)));
  }

  /** Stream of the node with one watch. */
  private record Feed(WatchStream stream) implements WatchFeed {
    @Override
    public void request(WatchRequest request) {
      stream.request(request);
    }

    @Override
    public void ready() {
      stream.ready();
    }

    @Override
    public void close() {
      stream.close();
    }
  }

  /** Receiver of the node's responses for a watch of the typed API. */
  private record Receiver(WatchSink sink) implements WatchReceiver {
    @Override
    public boolean isReady() {
      return sink.isReady();
    }

    @Override
    public void send(WatchResponse response) {
      sink.send(response);
    }

    @Override
    public void readyForRequest() {
      // The only request of this stream has been sent.
    }

    @Override
    public void end(ErrorCode reason) {
      sink.end(reason);
    }
  }
}
