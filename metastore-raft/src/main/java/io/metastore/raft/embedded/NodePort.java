package io.metastore.raft.embedded;

import io.metastore.api.error.ErrorCode;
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
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.core.txn.Txns;
import io.metastore.core.watch.WatchReceiver;
import io.metastore.core.watch.WatchStream;
import io.metastore.protocol.typed.AdminPort;
import io.metastore.protocol.typed.RangePieces;
import io.metastore.protocol.typed.StorePort;
import io.metastore.protocol.typed.WatchFeed;
import io.metastore.protocol.typed.WatchSink;
import io.metastore.raft.Node;
import io.metastore.raft.ProgramGate;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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

  private ProgramGate gate() {
    return ProgramGate.of(node.get());
  }

  private <T> CompletableFuture<T> withLeader(
      Duration timeout, Function<Duration, CompletableFuture<T>> call) {
    return gate().pass(/* local= */ false, timeout, call);
  }

  @Override
  public boolean isLocalCopy() {
    return node.get().isReplica();
  }

  @Override
  public CompletableFuture<RangeResponse> range(RangeRequest request, Duration timeout) {
    return gate().pass(request.getSerializable(), timeout, left -> store().range(request, left));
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
            ? keys.next()
            : gate().pass(request.getSerializable(), timeout, left -> first());
      }

      private CompletableFuture<RangeStreamResponse> first() {
        KeyStream keys = store().rangeStream(request);
        begun = keys;
        return keys.next();
      }
    };
  }

  @Override
  public CompletableFuture<PutResponse> put(PutRequest request, Duration timeout) {
    return withLeader(timeout, left -> store().put(request, left));
  }

  @Override
  public CompletableFuture<DeleteRangeResponse> deleteRange(
      DeleteRangeRequest request, Duration timeout) {
    return withLeader(timeout, left -> store().deleteRange(request, left));
  }

  @Override
  public CompletableFuture<TxnResponse> txn(TxnRequest request, Duration timeout) {
    return gate().pass(Txns.isSerializable(request), timeout, left -> store().txn(request, left));
  }

  @Override
  public CompletableFuture<OriginsResponse> origins(OriginsRequest request, Duration timeout) {
    return withLeader(timeout, left -> store().origins(request, left));
  }

  @Override
  public CompletableFuture<RevisionAtResponse> revisionAt(
      RevisionAtRequest request, Duration timeout) {
    return withLeader(timeout, left -> store().revisionAt(request, left));
  }

  @Override
  public CompletableFuture<CompactionResponse> compact(
      CompactionRequest request, Duration timeout) {
    return withLeader(timeout, left -> store().compact(request, left));
  }

  @Override
  public CompletableFuture<LeaseGrantResponse> leaseGrant(
      LeaseGrantRequest request, Duration timeout) {
    return withLeader(timeout, left -> store().leaseGrant(request, left));
  }

  @Override
  public CompletableFuture<LeaseRevokeResponse> leaseRevoke(
      LeaseRevokeRequest request, Duration timeout) {
    return withLeader(timeout, left -> store().leaseRevoke(request, left));
  }

  @Override
  public CompletableFuture<LeaseKeepAliveResponse> leaseKeepAlive(
      LeaseKeepAliveRequest request, Duration timeout) {
    return withLeader(timeout, left -> store().leaseKeepAlive(request, left));
  }

  @Override
  public CompletableFuture<LeaseTimeToLiveResponse> leaseTimeToLive(
      LeaseTimeToLiveRequest request, Duration timeout) {
    return withLeader(timeout, left -> store().leaseTimeToLive(request, left));
  }

  @Override
  public CompletableFuture<LeaseLeasesResponse> leaseLeases(
      LeaseLeasesRequest request, Duration timeout) {
    return withLeader(timeout, left -> store().leaseLeases(request, left));
  }

  @Override
  public CompletableFuture<StatusResponse> status(Duration timeout) {
    return CompletableFuture.completedFuture(store().status());
  }

  @Override
  public WatchFeed watch(WatchSink sink) {
    Node present = node.get();
    ProgramGate gate = ProgramGate.of(present);
    return new Feed(present.store().watch(new Receiver(sink)), gate);
  }

  /** Stream of the node with one watch. */
  private static final class Feed implements WatchFeed {
    private final WatchStream stream;
    private final ProgramGate gate;
    // Set by the request that creates the watch, which comes before all other calls.
    private volatile CompletableFuture<Void> mayBegin = CompletableFuture.allOf();

    Feed(WatchStream stream, ProgramGate gate) {
      this.stream = stream;
      this.gate = gate;
    }

    @Override
    public void request(WatchRequest request) {
      if (request.hasCreateRequest() && request.getCreateRequest().getStartRevision() == 0) {
        mayBegin = gate.whenAtPresent();
      }
      // The wait fails only if the watch or the node closes, which ends the stream.
      var unused = mayBegin.thenRun(() -> stream.request(request));
    }

    @Override
    public Optional<String> obstacle() {
      return mayBegin.isDone() ? Optional.empty() : Optional.of(gate.obstacle());
    }

    @Override
    public void ready() {
      stream.ready();
    }

    @Override
    public void close() {
      mayBegin.cancel(false);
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
