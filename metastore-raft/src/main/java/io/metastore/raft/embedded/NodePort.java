package io.metastore.raft.embedded;

import static io.metastore.core.auth.Identity.TRUSTED;

import com.google.protobuf.Message;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.KeyStream;
import io.metastore.core.MetadataStore;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.MemberListResponse;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeStreamResponse;
import io.metastore.core.message.StatusResponse;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.reply.ReplyReader;
import io.metastore.core.txn.Txns;
import io.metastore.protocol.Call;
import io.metastore.protocol.typed.AdminPort;
import io.metastore.protocol.typed.RangePieces;
import io.metastore.protocol.typed.StorePort;
import io.metastore.protocol.typed.WatchFeed;
import io.metastore.protocol.typed.WatchSink;
import io.metastore.raft.Node;
import io.metastore.raft.ProgramGate;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Access to a node in this JVM, with all rights. Thread-safe. */
final class NodePort implements StorePort {
  /** Method of a part of the node. */
  private interface Answer<P, Q, R> {
    CompletableFuture<R> from(P part, Q request, Duration timeout);
  }

  private final EmbeddedNode embedded;
  // Only the constructor writes it.
  private final Map<Call<?, ?>, BiFunction<?, Duration, ?>> answers = new HashMap<>();

  NodePort(EmbeddedNode embedded) {
    this.embedded = embedded;
    addMeasured(Call.RANGE, MetadataStore::range);
    addMeasured(Call.PUT, MetadataStore::put);
    addMeasured(Call.DELETE_RANGE, MetadataStore::deleteRange);
    addMeasured(Call.TXN, MetadataStore::txn);
    addMeasured(Call.LEASE_GRANT, MetadataStore::leaseGrant);
    addMeasured(Call.LEASE_KEEP_ALIVE, MetadataStore::leaseKeepAlive);
    addMeasured(Call.LEASES, MetadataStore::leaseLeases);
    addMeasured(Call.LEASE_TTL, MetadataStore::leaseTimeToLive);
    addMeasured(Call.LEASE_REVOKE, MetadataStore::leaseRevoke);
    addMeasured(Call.COMPACT, MetadataStore::compact);
    addMeasured(Call.ORIGINS, MetadataStore::origins);
    addMeasured(Call.REVISION_AT, MetadataStore::revisionAt);

    addAdmin(Call.MEMBER_ADD, (node, request, left) -> node.cluster().memberAdd(request, left));
    addAdmin(
        Call.MEMBER_PROMOTE, (node, request, left) -> node.cluster().memberPromote(request, left));
    addAdmin(
        Call.MEMBER_UPDATE, (node, request, left) -> node.cluster().memberUpdate(request, left));
    addAdmin(
        Call.MEMBER_REMOVE, (node, request, left) -> node.cluster().memberRemove(request, left));
    addAdmin(Call.ALARM, (node, request, left) -> node.store().alarm(request, left));
    addAdmin(Call.QUOTA_SET, (node, request, left) -> node.store().quotaSet(request, left));
    addAdmin(Call.QUOTA_REMOVE, (node, request, left) -> node.store().quotaRemove(request, left));
    addAdmin(Call.QUOTAS, (node, request, left) -> node.store().quotaList(request, left));
    addAdmin(Call.AUTH_STATUS, (node, request, left) -> node.auth().status());
    addAdmin(Call.USERS, (node, request, left) -> node.auth().userList(TRUSTED));
    addAdmin(Call.USER_GET, (node, request, left) -> node.auth().userGet(TRUSTED, request));
    addAdmin(Call.ROLES, (node, request, left) -> node.auth().roleList(TRUSTED));
    addAdmin(Call.ROLE_GET, (node, request, left) -> node.auth().roleGet(TRUSTED, request));
    addAdmin(Call.UPGRADE_STATUS, (node, request, left) -> node.upgrades().status(left));
    addAdmin(Call.UPGRADE_FINALIZE, (node, request, left) -> node.upgrades().finalizeUpgrade(left));

    add(Call.STATUS, (request, timeout) -> status());
    add(Call.MEMBERS, this::members);
  }

  private <Q extends Message, R extends Message> void add(
      Call<Q, R> call, BiFunction<Q, Duration, CompletableFuture<R>> answer) {
    answers.put(call, answer);
  }

  /** Adds a call that counts in the metrics. */
  private <Q extends Message, R extends Message> void addMeasured(
      Call<Q, R> call, Answer<MetadataStore, Q, R> answer) {
    String method = call.fullName().substring(call.fullName().indexOf('/') + 1);
    add(call, (request, timeout) -> run(method, request, timeout, answer));
  }

  /** Adds a call that waits for a leader, and is not measured. */
  private <Q extends Message, R extends Message> void addAdmin(
      Call<Q, R> call, Answer<Node, Q, R> answer) {
    add(
        call,
        (request, timeout) -> withLeader(timeout, left -> answer.from(node(), request, left)));
  }

  @Override
  @SuppressWarnings("unchecked") // add pairs each call with an answer of its types
  public <Q extends Message, R extends Message> CompletableFuture<R> call(
      Call<Q, R> call, Q request, Duration timeout) {
    var answer = (BiFunction<Q, Duration, CompletableFuture<R>>) answers.get(call);
    return answer == null
        ? CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.NOT_CAPABLE))
        : answer.apply(request, timeout);
  }

  private Node node() {
    return embedded.node();
  }

  private ProgramGate gate() {
    return ProgramGate.of(node());
  }

  <R> CompletableFuture<R> withLeader(
      Duration timeout, Function<Duration, CompletableFuture<R>> call) {
    return gate().pass(/* local= */ false, timeout, call);
  }

  /** Runs a call when the member can answer it, and measures it. */
  private <Q extends Message, R extends Message> CompletableFuture<R> run(
      String method, Q request, Duration timeout, Answer<MetadataStore, Q, R> answer) {
    boolean local =
        (request instanceof RangeRequest range && range.getSerializable())
            || (request instanceof TxnRequest txn && Txns.isSerializable(txn));
    NodeMonitor.RequestMeter meter = embedded.monitor().request(method, request);
    return measured(
        meter,
        gate()
            .pass(
                local,
                timeout,
                left -> answer.from(meter.admitted(node().store()), request, left)));
  }

  private static <R extends Message> CompletableFuture<R> measured(
      NodeMonitor.RequestMeter meter, CompletableFuture<R> answer) {
    var _ = answer.whenComplete((response, failure) -> meter.answered(response));
    return answer;
  }

  CompletableFuture<StatusResponse> status() {
    return gate().restarts()
        ? CompletableFuture.failedFuture(ProgramGate.restarting())
        : CompletableFuture.completedFuture(node().store().status());
  }

  CompletableFuture<MemberListResponse> members(MemberListRequest request, Duration timeout) {
    return request.getLinearizable() || gate().restarts()
        ? withLeader(timeout, left -> node().cluster().memberList(request, left))
        : node().cluster().memberList(request, timeout);
  }

  @Override
  public AdminPort admin() {
    return new NodeAdminPort(this, embedded);
  }

  @Override
  public boolean isLocalCopy() {
    return node().isReplica();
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
            : run("RangeStream", request, timeout, (store, range, left) -> first(store));
      }

      private CompletableFuture<RangeStreamResponse> first(MetadataStore store) {
        KeyStream keys = store.rangeStream(request, ReplyReader.LOCAL);
        begun = keys;
        return keys.next();
      }
    };
  }

  @Override
  public WatchFeed watch(WatchSink sink) {
    return new NodeFeed(embedded, sink);
  }
}
