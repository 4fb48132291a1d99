package io.metastore.core;

import io.metastore.api.storage.StorageSizes;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.auth.Identity;
import io.metastore.core.auth.Permissions;
import io.metastore.core.backup.send.SnapshotSender;
import io.metastore.core.backup.send.SnapshotStream;
import io.metastore.core.compact.Compactor;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.fair.Ticket;
import io.metastore.core.lease.LeaseRenewer;
import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AlarmResponse;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.CompactionResponse;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.DeleteRangeResponse;
import io.metastore.core.message.DowngradeRequest;
import io.metastore.core.message.DowngradeResponse;
import io.metastore.core.message.HashKVRequest;
import io.metastore.core.message.HashKVResponse;
import io.metastore.core.message.HashRequest;
import io.metastore.core.message.HashResponse;
import io.metastore.core.message.KeySizesRequest;
import io.metastore.core.message.KeySizesResponse;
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
import io.metastore.core.message.MirrorCommand;
import io.metastore.core.message.MirrorStatus;
import io.metastore.core.message.OriginsRequest;
import io.metastore.core.message.OriginsResponse;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.QuotaListRequest;
import io.metastore.core.message.QuotaRemoveRequest;
import io.metastore.core.message.QuotaResponse;
import io.metastore.core.message.QuotaSetRequest;
import io.metastore.core.message.QuotaStatus;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.RevisionAtRequest;
import io.metastore.core.message.RevisionAtResponse;
import io.metastore.core.message.SnapshotRequest;
import io.metastore.core.message.StatusResponse;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import io.metastore.core.mvcc.KeySizes;
import io.metastore.core.origin.OriginQueries;
import io.metastore.core.quota.MemoryGuard;
import io.metastore.core.quota.Quota;
import io.metastore.core.reply.LargeReplies;
import io.metastore.core.reply.OpenResponse;
import io.metastore.core.reply.ReplyReader;
import io.metastore.core.watch.WatchHub;
import io.metastore.core.watch.WatchReceiver;
import io.metastore.core.watch.WatchStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Implementation of the façade over consensus and state machine: checks requests, sends writes to
 * the log, and reads from published views.
 *
 * <p>Thread-safe.
 */
public final class ReplicatedStore implements MetadataStore {
  private final Parts parts;
  private final WritePath writes;
  private final ReadPath reads;
  private final LargeReplies replies;
  private final BooleanSupplier lagging;
  private final LeaseFacade leases;

  /**
   * Creates the façade for callers inside this process.
   *
   * @param replies the caller keeps ownership
   * @param lagging returns true while the member does not keep up with its leader
   */
  public ReplicatedStore(Parts parts, LargeReplies replies, BooleanSupplier lagging) {
    this(
        parts,
        replies,
        lagging,
        new ScanThreads(parts.scans(), parts.views().diskReaders()),
        new Caller(Identity.TRUSTED, Ticket.MEMBER, parts.views()));
  }

  private ReplicatedStore(
      Parts parts,
      LargeReplies replies,
      BooleanSupplier lagging,
      ScanThreads scans,
      Caller caller) {
    this.parts = parts;
    this.reads =
        new ReadPath(
            parts.views(), parts.consensus(), scans, caller, parts.settings().replyBytesMax());
    this.writes =
        new WritePath(
            parts.consensus(),
            parts.maintenance().quota(),
            parts.maintenance().memory(),
            parts.settings(),
            reads,
            null);
    this.replies = replies;
    this.lagging = lagging;
    this.leases =
        new LeaseFacade(
            parts.consensus(),
            writes,
            reads,
            replies,
            parts.renewer(),
            parts.settings().leaseTtlSecondsMin(),
            caller);
  }

  /**
   * Parts of a member that the façade uses. It owns none of them.
   *
   * @param watches the watch hub, which follows the state machine
   * @param renewer renews leases
   * @param scans executor for reads of more than one key
   */
  public record Parts(
      PublishedViews views,
      Consensus consensus,
      WatchHub watches,
      LeaseRenewer renewer,
      Executor scans,
      Maintenance maintenance,
      Settings settings) {}

  /**
   * Parts for the maintenance of the store.
   *
   * @param sizes returns the sizes of the storage engine
   * @param compactor removes data that compactions made unreadable
   * @param quota size limit of this member's store
   * @param memory limits of the contents that take memory
   * @param snapshots sends snapshots to clients
   * @param quotaCounts waits for the counts of quotas that are due, at most for the given time
   */
  public record Maintenance(
      Supplier<StorageSizes> sizes,
      Compactor compactor,
      Quota quota,
      MemoryGuard memory,
      SnapshotSender snapshots,
      Function<Duration, CompletableFuture<Boolean>> quotaCounts) {}

  /**
   * Settings of the façade.
   *
   * @param leaseTtlSecondsMin shortest TTL that is granted
   * @param requestBytesMax largest proposal in bytes
   * @param txnOpsMax largest number of conditions, or of operations in a branch, of a transaction
   * @param serverVersion the version in the response to {@code Status}
   * @param replyBytesMax size of the keys and values in the largest reply that is one message
   * @param keyBytesMax length of the longest key that a put may have; 0 for no limit
   */
  public record Settings(
      long leaseTtlSecondsMin,
      int requestBytesMax,
      int txnOpsMax,
      String serverVersion,
      long replyBytesMax,
      int keyBytesMax) {}

  @Override
  public ReplicatedStore as(Identity identity) {
    return as(identity, Ticket.MEMBER);
  }

  @Override
  public ReplicatedStore as(Identity identity, Ticket ticket) {
    return new ReplicatedStore(
        parts, replies, lagging, reads.scans(), new Caller(identity, ticket, parts.views()));
  }

  private KeyFacade keys(ReplyReader reader) {
    return new KeyFacade(reads, writes, replies, reader, /* inPieces= */ true);
  }

  private KeyFacade wholeKeys() {
    return new KeyFacade(reads, writes, replies, ReplyReader.LOCAL, /* inPieces= */ false);
  }

  /** Returns the path into the log, for the façades beside this one. */
  WritePath writes() {
    return writes;
  }

  @Override
  public CompletableFuture<RangeResponse> range(RangeRequest request, Duration timeout) {
    return wholeKeys().range(request, timeout).thenCompose(KeyFacade::whole);
  }

  @Override
  public CompletableFuture<OpenResponse<RangeResponse>> openRange(
      RangeRequest request, Duration timeout, ReplyReader reader) {
    return keys(reader).range(request, timeout);
  }

  @Override
  public CompletableFuture<OpenResponse<DeleteRangeResponse>> openDeleteRange(
      DeleteRangeRequest request, Duration timeout, ReplyReader reader) {
    return keys(reader).deleteRange(request, timeout);
  }

  @Override
  public CompletableFuture<OpenResponse<TxnResponse>> openTxn(
      TxnRequest request, Duration timeout, ReplyReader reader) {
    return keys(reader).txn(request, timeout);
  }

  @Override
  public CompletableFuture<PutResponse> put(PutRequest request, Duration timeout) {
    return keys(ReplyReader.LOCAL).put(request, timeout).thenCompose(KeyFacade::whole);
  }

  @Override
  public CompletableFuture<OpenResponse<PutResponse>> openPut(
      PutRequest request, Duration timeout, ReplyReader reader) {
    return keys(reader).put(request, timeout);
  }

  @Override
  public CompletableFuture<DeleteRangeResponse> deleteRange(
      DeleteRangeRequest request, Duration timeout) {
    return wholeKeys().deleteRange(request, timeout).thenCompose(KeyFacade::whole);
  }

  @Override
  public CompletableFuture<TxnResponse> txn(TxnRequest request, Duration timeout) {
    return wholeKeys().txn(request, timeout).thenCompose(KeyFacade::whole);
  }

  @Override
  public CompletableFuture<LeaseGrantResponse> leaseGrant(
      LeaseGrantRequest request, Duration timeout) {
    return leases.grant(request, timeout);
  }

  @Override
  public CompletableFuture<LeaseRevokeResponse> leaseRevoke(
      LeaseRevokeRequest request, Duration timeout) {
    return leases.revoke(request, timeout);
  }

  @Override
  public CompletableFuture<LeaseKeepAliveResponse> leaseKeepAlive(
      LeaseKeepAliveRequest request, Duration timeout) {
    return leases.keepAlive(request, timeout);
  }

  @Override
  public CompletableFuture<LeaseTimeToLiveResponse> leaseTimeToLive(
      LeaseTimeToLiveRequest request, Duration timeout) {
    return leases.timeToLive(request, timeout);
  }

  @Override
  public CompletableFuture<LeaseLeasesResponse> leaseLeases(
      LeaseLeasesRequest request, Duration timeout) {
    return leases.leases(timeout);
  }

  @Override
  public CompletableFuture<AlarmResponse> alarm(AlarmRequest request, Duration timeout) {
    return writes.propose(
        () -> {},
        Proposal.newBuilder().setAlarm(request),
        timeout,
        AlarmResponse.Builder.class,
        response -> response.setHeader(writes.complete(response.getHeader())).build());
  }

  @Override
  public List<AlarmMember> alarms() {
    return reads.alarms();
  }

  @Override
  public CompletableFuture<OriginsResponse> origins(OriginsRequest request, Duration timeout) {
    return reads.origins(
        may -> may.check(request), timeout, view -> OriginQueries.origins(view, request));
  }

  @Override
  public CompletableFuture<RevisionAtResponse> revisionAt(
      RevisionAtRequest request, Duration timeout) {
    var clock = parts.consensus().clock();
    return reads.origins(
        Permissions::requireUser, timeout, view -> OriginQueries.revisionAt(view, request, clock));
  }

  @Override
  public CompletableFuture<KeySizesResponse> keySizes(KeySizesRequest request, Duration timeout) {
    return reads.origins(may -> may.check(request), timeout, view -> KeySizes.read(view, request));
  }

  @Override
  public CompletableFuture<CompactionResponse> compact(
      CompactionRequest request, Duration timeout) {
    return new CompactionFacade(writes, parts.maintenance().compactor(), quotaFacade())
        .request(request, timeout);
  }

  @Override
  public CompletableFuture<Void> defragment(Duration timeout, CompletableFuture<Void> impatience) {
    return Defragmentation.start(parts, timeout, impatience);
  }

  @Override
  public CompletableFuture<HashKVResponse> hashKv(HashKVRequest request, Duration timeout) {
    return reads.hashKv(request.getRevision(), parts.maintenance().compactor().hashes());
  }

  @Override
  public CompletableFuture<HashResponse> hash(HashRequest request, Duration timeout) {
    return reads.hash();
  }

  @Override
  public SnapshotStream snapshot(SnapshotRequest request) {
    return parts.maintenance().snapshots().open(request, storageVersion());
  }

  private String storageVersion() {
    return parts.settings().serverVersion().replaceFirst("\\.[^.]*$", ".0");
  }

  @Override
  public CompletableFuture<Void> writeSnapshot(OutputStream out) {
    return parts.maintenance().snapshots().write(out);
  }

  @Override
  public KeyStream rangeStream(RangeRequest request, ReplyReader reader) {
    return keys(reader).rangeStream(request, parts.consensus().readBarrier().timeout());
  }

  @Override
  public WatchStream watch(WatchReceiver receiver) {
    WatchStream stream = parts.watches().stream(receiver);
    stream.restrictTo(reads.caller().identity());
    return stream;
  }

  @Override
  public CompletableFuture<DowngradeResponse> downgrade(
      DowngradeRequest request, Duration timeout) {
    return new DowngradeFacade(writes, reads, parts.settings().serverVersion())
        .request(request, timeout);
  }

  @Override
  public CompletableFuture<MirrorStatus> mirror(MirrorCommand command, Duration timeout) {
    return new MirrorFacade(parts.consensus(), writes, reads, parts.views())
        .request(command, timeout);
  }

  private QuotaFacade quotaFacade() {
    return new QuotaFacade(writes, reads, parts.maintenance().quotaCounts());
  }

  @Override
  public CompletableFuture<QuotaResponse> quotaSet(QuotaSetRequest request, Duration timeout) {
    return quotaFacade().set(request, timeout);
  }

  @Override
  public CompletableFuture<QuotaResponse> quotaRemove(
      QuotaRemoveRequest request, Duration timeout) {
    return quotaFacade().remove(request, timeout);
  }

  @Override
  public CompletableFuture<QuotaResponse> quotaList(QuotaListRequest request, Duration timeout) {
    return quotaFacade().list(timeout);
  }

  @Override
  public List<QuotaStatus> quotas() {
    return quotaFacade().local();
  }

  @Override
  public int txnOpsMax() {
    return parts.settings().txnOpsMax();
  }

  @Override
  public StatusResponse status() {
    return MemberStatus.of(parts, reads, storageVersion(), lagging.getAsBoolean());
  }
}
