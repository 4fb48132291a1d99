package io.metastore.core;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageView;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.auth.Permissions;
import io.metastore.core.compact.CompactionHashes;
import io.metastore.core.compact.StoreHash;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.fair.FairPool;
import io.metastore.core.member.Downgrades;
import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.AlarmType;
import io.metastore.core.message.DowngradeInfo;
import io.metastore.core.message.HashKVResponse;
import io.metastore.core.message.HashResponse;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.RangeStreamResponse;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.message.StatusResponse;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import io.metastore.core.mvcc.DiskReaders;
import io.metastore.core.mvcc.Prefetch;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.ReplyRoom;
import io.metastore.core.mvcc.ScanProbe;
import io.metastore.core.mvcc.SeparateValues;
import io.metastore.core.mvcc.range.RangeChunks;
import io.metastore.core.mvcc.range.RangeCollector;
import io.metastore.core.mvcc.range.RangeReader;
import io.metastore.core.quota.Admission;
import io.metastore.core.quota.Alarms;
import io.metastore.core.txn.TxnRecords;
import io.metastore.core.txn.Txns;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Path of a read: through the read barrier, unless the read is serializable, then to one published
 * view. The caller's permissions are checked against the same view.
 *
 * <p>Thread-safe; no method blocks. Reads of one key run on the calling thread, or on the thread
 * that passes the read barrier. Longer reads run on the scan executor, whose threads may be blocked
 * by native calls. While the disk is slow, the {@link DiskReaders} take the keys that are not
 * cached, and the longer reads that need little memory.
 */
record ReadPath(
    PublishedViews views,
    Consensus consensus,
    ScanThreads scans,
    Caller caller,
    long replyBytesMax) {
  /** Number of single keys up to which a transaction is read like a get. */
  private static final int TXN_GETS_MAX = 4;

  /** Waits until this member has applied the log up to the read index. */
  CompletableFuture<Void> awaitIndex(boolean serializable, Duration timeout) {
    if (views.isDistrusted()) {
      // Its read barrier would wait.
      return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.CORRUPT));
    }
    return serializable
        ? CompletableFuture.completedFuture(null)
        : consensus.readBarrier().await(timeout).thenRun(this::requireUnsealed);
  }

  /** The cluster that has replaced a sealed one may have later writes. */
  private void requireUnsealed() {
    if (views.state().isSealed()) {
      throw MetastoreException.of(ErrorCode.NO_LEADER);
    }
  }

  /** Reads keys with a collector, after {@link #awaitIndex}. */
  CompletableFuture<RangeResponse> range(RangeRequest request, RangeCollector ranges) {
    Supplier<RangeResponse> read = () -> read(request, ranges);
    if (RangeReader.isSingleKey(request)) {
      return runGet(view -> isCached(view, request), read);
    }
    List<RangeRequest> one = List.of(request);
    return runScan(ScanThreads.isSmall(one, ranges), probe -> probe.fits(one), read);
  }

  private static boolean isCached(StorageView view, RangeRequest get) {
    // An older version is found by a scan, for which the engine has no hint.
    byte[] key = get.getKey().toByteArray();
    return get.getRevision() <= 0
        && ((get.getKeysOnly() || get.getCountOnly())
            ? view.isCached(Keyspace.CURRENT, key)
            : SeparateValues.isCached(view, key));
  }

  /** Runs a transaction that only reads, in the same way. */
  CompletableFuture<TxnResponse> txn(TxnRequest request, RangeCollector ranges) {
    List<RangeRequest> gets = Txns.reads(request);
    if (areFewGets(gets)) {
      // Clients check in this way whether they still hold a lock.
      return runGet(
          view -> gets.stream().allMatch(get -> isCached(view, get)),
          () -> read(request, ranges, /* prefetched= */ false));
    }
    Supplier<TxnResponse> read = () -> read(request, ranges, /* prefetched= */ true);
    boolean small =
        views.diskReaders().areNeeded()
            && Txns.allOperations(request).stream().noneMatch(RequestOp::hasRequestTxn)
            && Stream.of(request.getSuccessList(), request.getFailureList())
                .allMatch(
                    branch ->
                        ScanThreads.isSmall(
                            branch.stream().map(RequestOp::getRequestRange).toList(), ranges));
    return runScan(small, probe -> probe.fits(gets), read);
  }

  private static boolean areFewGets(List<RangeRequest> ranges) {
    return ranges.size() <= TXN_GETS_MAX && ranges.stream().allMatch(RangeReader::isSingleKey);
  }

  /** Runs a read of some ranges and of a few further records, like a get if it is that short. */
  <R> CompletableFuture<R> runReads(List<RangeRequest> ranges, Supplier<R> read) {
    return areFewGets(ranges)
        ? runGet(view -> false, read)
        : runScan(probe -> probe.fits(ranges), read);
  }

  /** Returns a collector that refuses a reply above the limit. */
  RangeCollector whole() {
    ReplyRoom room = replyRoom();
    return (state, request) -> {
      RangeResponse.Builder response = RangeReader.range(state, request, room);
      room.check();
      return response;
    };
  }

  /**
   * Runs a linearizable read for a write, if the caller has the permissions for the write. Alarms
   * are not checked: those at the write's place in the log decide.
   */
  <R> CompletableFuture<R> beforeWrite(
      TxnRequest write,
      List<RangeRequest> ranges,
      Duration timeout,
      Function<PublishedView, R> read) {
    Function<PublishedView, R> checked =
        view -> {
          check(may -> may.check(write, view.view()));
          prefetch(write, view);
          return read.apply(view);
        };
    return consensus
        .readBarrier()
        .await(timeout)
        .thenCompose(passed -> runScan(probe -> probe.fits(ranges), () -> withView(checked)));
  }

  /** Reads keys in their order, in pieces. The request must have been checked. */
  KeyStream rangeStream(RangeRequest request, Duration timeout) {
    RangeChunks chunks = new RangeChunks(request);
    CompletableFuture<Void> barrier = awaitIndex(request.getSerializable(), timeout);
    return new KeyStream() {
      @Override
      public CompletableFuture<RangeStreamResponse> next() {
        return next(() -> true);
      }

      @Override
      public CompletableFuture<RangeStreamResponse> next(BooleanSupplier hasRoom) {
        Supplier<RangeStreamResponse> read =
            () ->
                hasRoom.getAsBoolean()
                    ? read(request, chunks)
                    : RangeStreamResponse.getDefaultInstance();
        return barrier.thenCompose(passed -> runScan(probe -> probe.fits(List.of(request)), read));
      }
    };
  }

  /** Returns the raised alarms, with one for this member if only it knows that it needs one. */
  List<AlarmMember> alarms() {
    if (views.isDistrusted()) {
      return List.of(
          AlarmMember.newBuilder()
              .setMemberID(consensus.status().memberId())
              .setAlarm(AlarmType.CORRUPT)
              .build());
    }
    return withView(view -> Alarms.list(view.view(), AlarmType.NONE));
  }

  /** Returns the announced downgrade, as this member knows it. */
  DowngradeInfo downgrade() {
    return withView(view -> Downgrades.find(view.view()));
  }

  /** Returns the announced downgrade, and the header of a response with it. Linearizable. */
  CompletableFuture<StatusResponse> latestDowngrade(Duration timeout) {
    return consensus
        .readBarrier()
        .await(timeout)
        .thenApply(
            passed ->
                StatusResponse.newBuilder()
                    .setHeader(consensus.status().header(views.state().revision()))
                    .setDowngradeInfo(downgrade())
                    .build());
  }

  /** Runs a linearizable read of the history, after a check of the caller. */
  <R> CompletableFuture<R> origins(
      Consumer<Permissions> check, Duration timeout, Function<PublishedView, R> read) {
    Supplier<R> checked =
        () -> {
          try (PublishedView view = acquireForRead()) {
            check.accept(caller.permissions());
            return read.apply(view);
          }
        };
    return awaitIndex(/* serializable= */ false, timeout)
        .thenCompose(passed -> runOnScanThread(checked));
  }

  /** Hashes the history up to a revision. */
  CompletableFuture<HashKVResponse> hashKv(long revision, CompactionHashes hashes) {
    return runOnHashThread(view -> hashes.kv(view, revision, views.diskReaders()::areClosing))
        .thenApply(response -> response.setHeader(complete(response.getHeader())).build());
  }

  /** Hashes all replicated state. */
  CompletableFuture<HashResponse> hash() {
    return runOnHashThread(view -> StoreHash.all(view, views.diskReaders()::areClosing))
        .thenApply(response -> response.setHeader(complete(response.getHeader())).build());
  }

  private <R> CompletableFuture<R> runOnHashThread(Function<PublishedView, R> hash) {
    return scans.hashes().run(caller.ticket(), () -> withView(hash));
  }

  private <R> R withView(Function<PublishedView, R> read) {
    try (PublishedView view = views.acquire()) {
      return read.apply(view);
    }
  }

  private void check(Consumer<Permissions> check) {
    if (caller.isChecked()) {
      check.accept(caller.permissions());
    }
  }

  private RangeResponse read(RangeRequest request, RangeCollector ranges) {
    try (PublishedView view = acquireForRead()) {
      check(may -> may.check(request));
      views.operations().read(1);
      RangeResponse.Builder response = ranges.range(view, request);
      return response.setHeader(complete(response.getHeader())).build();
    }
  }

  private TxnResponse read(TxnRequest request, RangeCollector ranges, boolean prefetched) {
    try (PublishedView view = acquireForRead()) {
      check(may -> may.check(request, view.view()));
      if (prefetched) {
        prefetch(request, view);
      }
      TxnResponse.Builder response = Txns.read(view, request, ranges);
      views.operations().read(Txns.countRanges(response));
      return response.setHeader(complete(response.getHeader())).build();
    }
  }

  private RangeStreamResponse read(RangeRequest request, RangeChunks chunks) {
    // Each piece has its own view, so that a slow client does not keep old data on disk.
    try (PublishedView view = acquireForRead()) {
      check(may -> may.check(request));
      if (!chunks.started()) {
        views.operations().read(1);
      }
      RangeResponse.Builder response = chunks.next(view);
      if (response.hasHeader()) {
        response.setHeader(complete(response.getHeader()));
      }
      return RangeStreamResponse.newBuilder().setRangeResponse(response).build();
    }
  }

  private void prefetch(TxnRequest request, PublishedView view) {
    if (views.diskReaders().areNeeded()) {
      Prefetch records = views.diskReaders().forReader(view.view());
      TxnRecords.add(request, /* replyExpected= */ true, records);
      records.run();
    }
  }

  private PublishedView acquireForRead() {
    PublishedView view = views.acquire();
    try {
      if (views.isDistrusted()) {
        throw MetastoreException.of(ErrorCode.CORRUPT);
      }
      Admission.checkRead(view.state());
      return view;
    } catch (MetastoreException e) {
      view.close();
      throw e;
    }
  }

  private ResponseHeader complete(ResponseHeader partial) {
    return consensus.status().header(partial.getRevision());
  }

  /** Runs a read on the scan executor; see {@link FairPool#run}. */
  <R> CompletableFuture<R> runOnScanThread(Supplier<R> read) {
    return scans.scans().run(caller.ticket(), read);
  }

  /** Runs a read on the scan executor, or beside it if the read is short. */
  <R> CompletableFuture<R> runScan(Predicate<ScanProbe> isShort, Supplier<R> read) {
    return runScan(/* small= */ false, isShort, read);
  }

  /** A small scan needs little memory, so many of them may wait for a slow disk at a time. */
  private <R> CompletableFuture<R> runScan(
      boolean small, Predicate<ScanProbe> isShort, Supplier<R> read) {
    FairPool pool = small && views.diskReaders().areNeeded() ? scans.diskScans() : scans.scans();
    BooleanSupplier probe = () -> withView(view -> isShort.test(new ScanProbe(view.view())));
    return pool.run(caller.ticket(), read, scans.shortScans(), probe);
  }

  /** Runs a few seeks on threads that no client's scan occupies. */
  <R> CompletableFuture<R> runBesideScans(Supplier<R> read) {
    return scans.gets().run(caller.ticket(), read);
  }

  /** Runs a read of one record on this thread, unless it would wait for a slow disk. */
  <R> CompletableFuture<R> runGet(Predicate<StorageView> isCached, Supplier<R> read) {
    try {
      return views.diskReaders().areNeeded() && !withView(view -> isCached.test(view.view()))
          ? runBesideScans(read)
          : CompletableFuture.completedFuture(read.get());
    } catch (RuntimeException e) {
      // Every failure goes into the future, because the caller looks for failures only there.
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Returns the room for a reply that is built as a whole. */
  ReplyRoom replyRoom() {
    return new ReplyRoom(replyBytesMax);
  }
}
