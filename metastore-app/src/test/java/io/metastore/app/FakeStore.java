package io.metastore.app;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.version.Versions;
import io.metastore.backup.BackupSink;
import io.metastore.backup.BackupSource;
import io.metastore.backup.file.BackupFile;
import io.metastore.core.KeyStream;
import io.metastore.core.MetadataStore;
import io.metastore.core.auth.Identity;
import io.metastore.core.backup.send.SnapshotStream;
import io.metastore.core.fair.Ticket;
import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AlarmResponse;
import io.metastore.core.message.AlarmType;
import io.metastore.core.message.BackupHeader;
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
import io.metastore.core.message.KeyValue;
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
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.QuotaListRequest;
import io.metastore.core.message.QuotaRemoveRequest;
import io.metastore.core.message.QuotaResponse;
import io.metastore.core.message.QuotaSetRequest;
import io.metastore.core.message.QuotaStatus;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.RangeStreamResponse;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.message.RevisionAtRequest;
import io.metastore.core.message.RevisionAtResponse;
import io.metastore.core.message.SnapshotRequest;
import io.metastore.core.message.SnapshotResponse;
import io.metastore.core.message.StatusResponse;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import io.metastore.core.reply.OpenResponse;
import io.metastore.core.reply.ReplyReader;
import io.metastore.core.watch.WatchReceiver;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Fake store of single keys in a map. It answers at once, but can also fail or delay its responses.
 */
public final class FakeStore implements MetadataStore {
  private final ConcurrentMap<ByteString, KeyValue> keys = new ConcurrentHashMap<>();
  private final Queue<AlarmMember> alarms = new ConcurrentLinkedQueue<>();
  private final AtomicLong revision = new AtomicLong(1);
  private final AtomicInteger snapshots = new AtomicInteger();
  private final Queue<Runnable> held = new ConcurrentLinkedQueue<>();
  private final Queue<FakeWatchStream> streams = new ConcurrentLinkedQueue<>();
  private volatile @Nullable Throwable failure;
  private volatile @Nullable Ticket lastTicket;
  private volatile boolean holding;
  private volatile Duration lastTimeout = Duration.ZERO;

  /** Makes all further calls fail. */
  public void failWith(Throwable cause) {
    failure = cause;
  }

  /** Makes all further calls fail with a code. */
  public void failWith(ErrorCode code) {
    failure = MetastoreException.of(code);
  }

  /** Delays all further responses until {@link #release}. */
  public void hold() {
    holding = true;
  }

  /** Returns the number of delayed responses. */
  public int held() {
    return held.size();
  }

  /** Answers the oldest held call, and goes on holding the others. */
  public void releaseFirst() {
    held.remove().run();
  }

  /** Sends the delayed responses. */
  public void release() {
    holding = false;
    for (Runnable answer = held.poll(); answer != null; answer = held.poll()) {
      answer.run();
    }
  }

  /** Like {@link #release}, with the latest call answered first. */
  public void releaseInReverse() {
    holding = false;
    List.copyOf(held).reversed().forEach(Runnable::run);
    release();
  }

  /** Returns the timeout of the latest call. */
  public Duration lastTimeout() {
    return lastTimeout;
  }

  /** Returns and forgets the ticket of the last call. */
  public Optional<Ticket> takeLastTicket() {
    Ticket ticket = lastTicket;
    lastTicket = null;
    return Optional.ofNullable(ticket);
  }

  private ResponseHeader header() {
    return ResponseHeader.newBuilder()
        .setClusterId(0x1001)
        .setMemberId(0x2002)
        .setRevision(revision.get())
        .setRaftTerm(2)
        .build();
  }

  private <R> CompletableFuture<R> answer(R response, Duration timeout) {
    lastTimeout = timeout;
    Throwable cause = failure;
    if (cause != null) {
      return CompletableFuture.failedFuture(cause);
    }
    if (!holding) {
      return CompletableFuture.completedFuture(response);
    }
    CompletableFuture<R> later = new CompletableFuture<>();
    held.add(() -> later.complete(response));
    return later;
  }

  @Override
  public MetadataStore as(Identity caller) {
    return this; // The fake store does not check permissions.
  }

  @Override
  public MetadataStore as(Identity caller, Ticket ticket) {
    lastTicket = ticket;
    return this;
  }

  @Override
  public CompletableFuture<RangeResponse> range(RangeRequest request, Duration timeout) {
    RangeResponse.Builder response = RangeResponse.newBuilder().setHeader(header());
    KeyValue kv = keys.get(request.getKey());
    if (kv != null) {
      response.addKvs(kv).setCount(1);
    }
    return answer(response.build(), timeout);
  }

  @Override
  public CompletableFuture<PutResponse> put(PutRequest request, Duration timeout) {
    long now = revision.incrementAndGet();
    keys.put(
        request.getKey(),
        KeyValue.newBuilder()
            .setKey(request.getKey())
            .setValue(request.getValue())
            .setCreateRevision(now)
            .setModRevision(now)
            .setVersion(1)
            .build());
    return answer(PutResponse.newBuilder().setHeader(header()).build(), timeout);
  }

  @Override
  public CompletableFuture<DeleteRangeResponse> deleteRange(
      DeleteRangeRequest request, Duration timeout) {
    int deleted = keys.remove(request.getKey()) == null ? 0 : 1;
    return answer(
        DeleteRangeResponse.newBuilder().setHeader(header()).setDeleted(deleted).build(), timeout);
  }

  @Override
  public CompletableFuture<TxnResponse> txn(TxnRequest request, Duration timeout) {
    return answer(TxnResponse.newBuilder().setHeader(header()).setSucceeded(true).build(), timeout);
  }

  @Override
  public CompletableFuture<DowngradeResponse> downgrade(
      DowngradeRequest request, Duration timeout) {
    return answer(DowngradeResponse.newBuilder().setHeader(header()).build(), timeout);
  }

  /** Raises an alarm of some member. */
  public void raise(AlarmType type) {
    alarms.add(AlarmMember.newBuilder().setMemberID(0x2002).setAlarm(type).build());
  }

  /** Answers with two parts, the second with the header. */
  @Override
  public KeyStream rangeStream(RangeRequest request, ReplyReader reader) {
    Iterator<RangeResponse> pieces =
        List.of(
                RangeResponse.newBuilder().addAllKvs(keys.values()).build(),
                RangeResponse.newBuilder().setHeader(header()).setCount(keys.size()).build())
            .iterator();
    return () ->
        answer(
            RangeStreamResponse.newBuilder().setRangeResponse(pieces.next()).build(),
            Duration.ZERO);
  }

  @Override
  public CompletableFuture<CompactionResponse> compact(
      CompactionRequest request, Duration timeout) {
    return answer(CompactionResponse.newBuilder().setHeader(header()).build(), timeout);
  }

  @Override
  public CompletableFuture<AlarmResponse> alarm(AlarmRequest request, Duration timeout) {
    return answer(
        AlarmResponse.newBuilder().setHeader(header()).addAllAlarms(alarms).build(), timeout);
  }

  @Override
  public List<AlarmMember> alarms() {
    return List.copyOf(alarms);
  }

  @Override
  public CompletableFuture<HashKVResponse> hashKv(HashKVRequest request, Duration timeout) {
    return answer(
        HashKVResponse.newBuilder().setHeader(header()).setHash(7).setHashRevision(5).build(),
        timeout);
  }

  @Override
  public CompletableFuture<HashResponse> hash(HashRequest request, Duration timeout) {
    return answer(HashResponse.newBuilder().setHeader(header()).setHash(9).build(), timeout);
  }

  @Override
  public FakeWatchStream watch(WatchReceiver receiver) {
    FakeWatchStream stream = new FakeWatchStream(receiver, this::header);
    streams.add(stream);
    if (failure instanceof MetastoreException refused) {
      stream.end(refused.code());
    }
    return stream;
  }

  /** Returns the watch streams in the order in which they were opened. */
  public Queue<FakeWatchStream> streams() {
    return streams;
  }

  /** Returns the number of snapshots that were opened and not closed. */
  public int openSnapshots() {
    return snapshots.get();
  }

  /** Sends one page and its hash. */
  @Override
  public SnapshotStream snapshot(SnapshotRequest request) {
    snapshots.incrementAndGet();
    Iterator<Integer> sizes = List.of(4096, 32).iterator();
    return new SnapshotStream() {
      @Override
      public CompletableFuture<SnapshotResponse> next() {
        ByteString blob = ByteString.copyFrom(new byte[sizes.next()]);
        return answer(
            SnapshotResponse.newBuilder().setBlob(blob).setVersion("3.6.0").build(), Duration.ZERO);
      }

      @Override
      public void close() {
        snapshots.decrementAndGet();
      }
    };
  }

  /** Writes a store without keys. */
  @Override
  public CompletableFuture<Void> writeSnapshot(OutputStream out) {
    BackupHeader header =
        BackupHeader.newBuilder()
            .setClusterId(header().getClusterId())
            .setRevision(revision.get())
            .build();
    return CompletableFuture.runAsync(
        () -> {
          try {
            BackupFile.write(
                new BackupSource() {
                  @Override
                  public BackupHeader header() {
                    return header;
                  }

                  @Override
                  public void copyTo(BackupSink sink) {}
                },
                out);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  @Override
  public CompletableFuture<LeaseGrantResponse> leaseGrant(
      LeaseGrantRequest request, Duration timeout) {
    return answer(
        LeaseGrantResponse.newBuilder()
            .setHeader(header())
            .setID(request.getID())
            .setTTL(request.getTTL())
            .build(),
        timeout);
  }

  @Override
  public CompletableFuture<LeaseRevokeResponse> leaseRevoke(
      LeaseRevokeRequest request, Duration timeout) {
    return answer(LeaseRevokeResponse.newBuilder().setHeader(header()).build(), timeout);
  }

  /** Answers for any lease, with its id as the TTL in seconds. */
  @Override
  public CompletableFuture<LeaseKeepAliveResponse> leaseKeepAlive(
      LeaseKeepAliveRequest request, Duration timeout) {
    return answer(
        LeaseKeepAliveResponse.newBuilder()
            .setHeader(header())
            .setID(request.getID())
            .setTTL(request.getID())
            .build(),
        timeout);
  }

  @Override
  public CompletableFuture<LeaseTimeToLiveResponse> leaseTimeToLive(
      LeaseTimeToLiveRequest request, Duration timeout) {
    return answer(
        LeaseTimeToLiveResponse.newBuilder()
            .setHeader(header())
            .setID(request.getID())
            .setTTL(-1)
            .build(),
        timeout);
  }

  @Override
  public CompletableFuture<LeaseLeasesResponse> leaseLeases(
      LeaseLeasesRequest request, Duration timeout) {
    return answer(LeaseLeasesResponse.newBuilder().setHeader(header()).build(), timeout);
  }

  @Override
  public CompletableFuture<MirrorStatus> mirror(MirrorCommand command, Duration timeout) {
    return answer(MirrorStatus.getDefaultInstance(), timeout);
  }

  @Override
  public CompletableFuture<QuotaResponse> quotaSet(QuotaSetRequest request, Duration timeout) {
    return answer(QuotaResponse.newBuilder().setHeader(header()).build(), timeout);
  }

  @Override
  public CompletableFuture<QuotaResponse> quotaRemove(
      QuotaRemoveRequest request, Duration timeout) {
    return answer(QuotaResponse.newBuilder().setHeader(header()).build(), timeout);
  }

  @Override
  public CompletableFuture<QuotaResponse> quotaList(QuotaListRequest request, Duration timeout) {
    return answer(QuotaResponse.newBuilder().setHeader(header()).build(), timeout);
  }

  @Override
  public List<QuotaStatus> quotas() {
    return List.of();
  }

  @Override
  public int txnOpsMax() {
    return 128;
  }

  @Override
  public StatusResponse status() {
    return StatusResponse.newBuilder()
        .setHeader(header())
        .setVersion(Versions.ETCD_SERVER)
        .setLeader(0x2002)
        .setRaftTerm(2)
        .build();
  }

  @Override
  public CompletableFuture<OpenResponse<RangeResponse>> openRange(
      RangeRequest request, Duration timeout, ReplyReader reader) {
    return range(request, timeout).thenApply(OpenResponse::of);
  }

  @Override
  public CompletableFuture<OpenResponse<PutResponse>> openPut(
      PutRequest request, Duration timeout, ReplyReader reader) {
    return put(request, timeout).thenApply(OpenResponse::of);
  }

  @Override
  public CompletableFuture<OpenResponse<DeleteRangeResponse>> openDeleteRange(
      DeleteRangeRequest request, Duration timeout, ReplyReader reader) {
    return deleteRange(request, timeout).thenApply(OpenResponse::of);
  }

  @Override
  public CompletableFuture<OpenResponse<TxnResponse>> openTxn(
      TxnRequest request, Duration timeout, ReplyReader reader) {
    return txn(request, timeout).thenApply(OpenResponse::of);
  }

  @Override
  public CompletableFuture<Void> defragment(Duration timeout, CompletableFuture<Void> impatience) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<OriginsResponse> origins(OriginsRequest request, Duration timeout) {
    return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.NOT_CAPABLE));
  }

  @Override
  public CompletableFuture<RevisionAtResponse> revisionAt(
      RevisionAtRequest request, Duration timeout) {
    return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.NOT_CAPABLE));
  }

  @Override
  public CompletableFuture<KeySizesResponse> keySizes(KeySizesRequest request, Duration timeout) {
    return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.NOT_CAPABLE));
  }
}
