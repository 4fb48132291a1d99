package io.metastore.app.cluster;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.metastore.app.grpc.stub.ClusterGrpc;
import io.metastore.app.grpc.stub.ElectionGrpc;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.app.grpc.stub.LockGrpc;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.app.grpc.stub.OverviewGrpc;
import io.metastore.app.grpc.stub.WatchGrpc;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.Compare;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.HashKVRequest;
import io.metastore.core.message.HashKVResponse;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.LeaseKeepAliveResponse;
import io.metastore.core.message.MoveLeaderRequest;
import io.metastore.core.message.OriginRecord;
import io.metastore.core.message.OriginsRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.StatusRequest;
import io.metastore.core.message.StatusResponse;
import io.metastore.core.message.TxnRequest;
import io.metastore.support.history.Action;
import io.metastore.support.history.Outcome;
import io.metastore.testkit.Await;
import java.net.ConnectException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Client of one member, which may be down at times. Thread-safe. */
final class MemberClient implements AutoCloseable {
  /** Longer than an election, which a client of an isolated member waits for. */
  private static final long DEADLINE_MILLIS = 1500;

  private final ManagedChannel channel;

  private MemberClient(ManagedChannel channel) {
    this.channel = channel;
  }

  static MemberClient of(int port) {
    return new MemberClient(
        NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build());
  }

  private KVGrpc.KVBlockingStub kv() {
    // Without a growing delay, so that a restarted member is found at once.
    channel.resetConnectBackoff();
    return KVGrpc.newBlockingStub(channel)
        .withDeadlineAfter(DEADLINE_MILLIS, TimeUnit.MILLISECONDS);
  }

  private MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
    channel.resetConnectBackoff();
    return MaintenanceGrpc.newBlockingStub(channel)
        .withDeadlineAfter(DEADLINE_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Returns the stub for the cluster service. */
  ClusterGrpc.ClusterBlockingStub members() {
    channel.resetConnectBackoff();
    // A membership change takes an election if the leader is removed.
    return ClusterGrpc.newBlockingStub(channel)
        .withDeadlineAfter(4 * DEADLINE_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Returns the stub for the lease service. */
  LeaseGrpc.LeaseBlockingStub leases() {
    channel.resetConnectBackoff();
    return LeaseGrpc.newBlockingStub(channel)
        .withDeadlineAfter(DEADLINE_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Returns true if the member renews a lease. */
  boolean renews(long lease) {
    CompletableFuture<Boolean> renewed = new CompletableFuture<>();
    StreamObserver<LeaseKeepAliveRequest> requests =
        LeaseGrpc.newStub(channel)
            .withDeadlineAfter(DEADLINE_MILLIS, TimeUnit.MILLISECONDS)
            .leaseKeepAlive(
                new StreamObserver<>() {
                  @Override
                  public void onNext(LeaseKeepAliveResponse response) {
                    renewed.complete(response.getTTL() > 0);
                  }

                  @Override
                  public void onError(Throwable failure) {
                    renewed.complete(false);
                  }

                  @Override
                  public void onCompleted() {}
                });
    requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    requests.onCompleted();
    return renewed.join();
  }

  /** Returns the stub for the lock service. Waiting for a lock ends at the deadline. */
  LockGrpc.LockBlockingStub locks() {
    channel.resetConnectBackoff();
    return LockGrpc.newBlockingStub(channel)
        .withDeadlineAfter(DEADLINE_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Returns the stub for the election service. Waiting for a victory ends at the deadline. */
  ElectionGrpc.ElectionBlockingStub elections() {
    channel.resetConnectBackoff();
    return ElectionGrpc.newBlockingStub(channel)
        .withDeadlineAfter(DEADLINE_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Compacts the history up to a revision. */
  void compact(long revision) {
    var _ =
        KVGrpc.newBlockingStub(channel)
            .withDeadlineAfter(20 * DEADLINE_MILLIS, TimeUnit.MILLISECONDS)
            .compact(
                CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
  }

  /** Returns the stub for the watch service, without a deadline. */
  WatchGrpc.WatchStub watches() {
    return WatchGrpc.newStub(channel);
  }

  /** Puts a key without waiting for the response. */
  ListenableFuture<PutResponse> put(String key) {
    return KVGrpc.newFutureStub(channel)
        .withDeadlineAfter(DEADLINE_MILLIS, TimeUnit.MILLISECONDS)
        .put(put(key, key));
  }

  /** Returns all keys with a prefix, without values. Asks until the member answers. */
  List<KeyValue> withPrefix(String prefix) {
    RangeRequest range =
        RangeRequest.newBuilder()
            .setKey(bytes(prefix))
            .setRangeEnd(bytes(prefix + '\u007f'))
            .setKeysOnly(true)
            .build();
    return Await.answer("the keys with " + prefix, () -> kv().range(range)).getKvsList();
  }

  /** Executes an action. Returns its outcome. */
  Outcome run(String key, Action action) {
    try {
      return switch (action) {
        case Action.Put put -> {
          var _ = kv().put(put(key, put.value()));
          yield new Outcome.Written();
        }
        case Action.Get get -> new Outcome.Read(value(key));
        case Action.Delete delete ->
            new Outcome.Deleted(
                kv().deleteRange(DeleteRangeRequest.newBuilder().setKey(bytes(key)).build())
                        .getDeleted()
                    > 0);
        case Action.CompareAndSwap swap ->
            new Outcome.Swapped(kv().txn(swap(key, swap)).getSucceeded());
      };
    } catch (StatusRuntimeException e) {
      return failure(e);
    }
  }

  /** Returns true only if the request certainly did not reach the store. */
  private static Outcome failure(StatusRuntimeException e) {
    String reason = e.getStatus().getCode() + " " + e.getStatus().getDescription();
    boolean refused =
        e.getCause() instanceof ConnectException
            || reason.endsWith("too many requests")
            || reason.endsWith("database space exceeded");
    return refused ? new Outcome.Failed(reason) : new Outcome.Unknown(reason);
  }

  private static PutRequest put(String key, String value) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
  }

  private static TxnRequest swap(String key, Action.CompareAndSwap swap) {
    Compare.Builder compare = Compare.newBuilder().setKey(bytes(key));
    if (swap.expected().isPresent()) {
      compare.setTarget(Compare.CompareTarget.VALUE).setValue(bytes(swap.expected().get()));
    } else {
      compare.setTarget(Compare.CompareTarget.VERSION).setVersion(0);
    }
    return TxnRequest.newBuilder()
        .addCompare(compare)
        .addSuccess(RequestOp.newBuilder().setRequestPut(put(key, swap.value())))
        .build();
  }

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private RangeResponse range(String key) {
    return kv().range(RangeRequest.newBuilder().setKey(bytes(key)).build());
  }

  /** Returns the value of a key, by a linearizable read. */
  Optional<String> value(String key) {
    return range(key).getKvsList().stream().findFirst().map(kv -> kv.getValue().toStringUtf8());
  }

  /** Returns true if the member answers linearizable reads. */
  boolean serves() {
    return run("serves", new Action.Get()).isAcknowledged();
  }

  /** Returns true if the member answers reads of what it has. */
  boolean servesSerializable() {
    RangeRequest read = RangeRequest.newBuilder().setKey(bytes("a")).setSerializable(true).build();
    try {
      return kv().range(read).hasHeader();
    } catch (StatusRuntimeException e) {
      return false;
    }
  }

  /**
   * Returns the newest revision by a linearizable read, after which the member has it. Empty
   * without a response.
   */
  OptionalLong revision() {
    try {
      return OptionalLong.of(range("revision").getHeader().getRevision());
    } catch (StatusRuntimeException e) {
      return OptionalLong.empty();
    }
  }

  /** Returns the hash of all revisions up to one, with the compacted revision. */
  HashKVResponse hash(long revision) {
    return maintenance()
        .withDeadlineAfter(20 * DEADLINE_MILLIS, TimeUnit.MILLISECONDS)
        .hashKV(HashKVRequest.newBuilder().setRevision(revision).build())
        .toBuilder()
        .clearHeader()
        .build();
  }

  /** Returns the origins of revisions that changed any key. */
  List<OriginRecord> origins(List<Long> revisions) {
    var all = OriginsRequest.newBuilder().setKey(bytes("\0")).setRangeEnd(bytes("\0"));
    return OverviewGrpc.newBlockingStub(channel)
        .withDeadlineAfter(20 * DEADLINE_MILLIS, TimeUnit.MILLISECONDS)
        .origins(all.addAllRevisions(revisions).build())
        .getOriginsList();
  }

  /** Id of a member, and the id of the leader that it knows. */
  record Leadership(long self, long leader) {}

  /** Returns the member's view of the leader; empty if the member does not answer. */
  Optional<Leadership> leadership() {
    try {
      StatusResponse status = maintenance().status(StatusRequest.getDefaultInstance());
      return Optional.of(new Leadership(status.getHeader().getMemberId(), status.getLeader()));
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** Returns the member's status, for the report of a failure. */
  String status() {
    try {
      StatusResponse status = maintenance().status(StatusRequest.getDefaultInstance());
      return "leader=%x term=%d index=%d applied=%d revision=%d"
          .formatted(
              status.getLeader(),
              status.getRaftTerm(),
              status.getRaftIndex(),
              status.getRaftAppliedIndex(),
              status.getHeader().getRevision());
    } catch (StatusRuntimeException e) {
      return e.getStatus().toString();
    }
  }

  /** Requests a leadership transfer, which the leader may refuse. */
  void moveLeader(long target) {
    try {
      var _ = maintenance().moveLeader(MoveLeaderRequest.newBuilder().setTargetID(target).build());
    } catch (StatusRuntimeException e) {
      System.out.println("leadership not moved: " + e.getStatus());
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
