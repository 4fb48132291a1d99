package io.metastore.core.reply;

import com.google.protobuf.Message;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.fair.Flow;
import io.metastore.core.fair.Places;
import io.metastore.core.fair.SlowReaders;
import io.metastore.core.fair.Ticket;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeRequest.SortOrder;
import io.metastore.core.message.RangeRequest.SortTarget;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.mvcc.KeyRanges;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.range.RangeCollector;
import io.metastore.core.mvcc.range.RangeReader;
import io.metastore.core.mvcc.range.RangeScan;
import io.metastore.core.reply.LargeReplies.Use;
import io.metastore.core.task.ThreadPool;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Collector and owner of one reply's records: the first ones in memory, the others as deferred
 * lists. Order of calls: the ranges, {@link #finish}, {@link #close}.
 *
 * <p>Thread-safe. {@link #close} never waits: if another thread is reading, that thread frees the
 * resources when its read ends.
 */
public final class ReplyCollector implements RangeCollector, SlowReaders.Unread, AutoCloseable {
  /** Memory of the records in a reply's message. It also bounds the time on a scan thread. */
  static final int INLINE_BYTES_MAX = 2 << 20;

  /** Part of that memory that is not counted. The number of open calls limits it. */
  private static final int FREE_BYTES = 4 << 10;

  private static final int SMALL_BYTES_MAX = 64 << 10;

  /** Memory of a transfer: two buffers of gRPC, and a piece with a large record. */
  static final int PLACE_BYTES = 4 << 20;

  /** Number of copies of a record while it is read, encoded and sent. */
  private static final int RECORD_COPIES = 3;

  private final LargeReplies replies;
  private final Ticket ticket;
  private final CompletableFuture<Void> dropped = new CompletableFuture<>();
  private volatile boolean closed;
  private volatile boolean charging; // set before the first range
  private final ReplyReader reader;
  // Both are written under the lock.
  private final AtomicLong reserved = new AtomicLong();
  private volatile Places.@Nullable Place place;
  // False while the member works on the reply.
  private volatile boolean withReader;
  private volatile boolean progressed; // reset by the tick
  private int ticks; // belongs to the tick
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock, like the fields below.
  private final List<DeferredList> lists = new ArrayList<>();
  private long inlineBytes;
  // Number and size of the first lists, which are measured.
  private int measuredLists;
  private long measuredSize;
  private int largestRecordBytes;
  private boolean sorted;
  // The list that was read last.
  private @Nullable DeferredList reading;

  /** Creates the collector for a new reply. The caller must close it, or its response. */
  public ReplyCollector(LargeReplies replies, Ticket ticket, ReplyReader reader) {
    this.replies = replies;
    this.ticket = ticket;
    this.reader = reader;
  }

  /** Charges the time of the ranges to the caller. The apply thread measures no work itself. */
  public void chargeCollection() {
    charging = true;
  }

  @Override
  public RangeResponse.Builder range(ReadState state, RangeRequest request) {
    return collect(state, request, RangeResponse.KVS_FIELD_NUMBER);
  }

  @Override
  public List<KeyValue> previous(ReadState state, RangeRequest replaced, int field) {
    return collect(state, replaced, field).getKvsList();
  }

  private RangeResponse.Builder collect(ReadState state, RangeRequest request, int field) {
    RangeResponse.Builder response =
        RangeResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setRevision(state.revisionToRead()));
    long began = charging ? System.nanoTime() : 0;
    lock.lock();
    try {
      // No exception: the command must go on, whether or not its caller has left.
      RangeRequest rest = closed ? null : readInline(state, request, response);
      if (rest != null) {
        response.addKvs(Outlines.placeholder(lists.size()));
        sorted |= sorts(rest);
        lists.add(
            new DeferredList(state.hold(), rest, field, replies.limits().sortBytesMax(), this));
      }
      return response;
    } finally {
      if (charging) {
        ticket.worked(System.nanoTime() - began);
      }
      unlock();
    }
  }

  /** Reads the records that stay in memory. Returns the request for the others; null if none. */
  private @Nullable RangeRequest readInline(
      ReadState state, RangeRequest request, RangeResponse.Builder response) {
    if (isLongSort(state, request)) {
      return request;
    }
    long before = inlineBytes;
    KeyValue next;
    long sortBytesMax = replies.limits().sortBytesMax() / LargeReplies.SORT_FACTOR;
    try (RangeScan scan = RangeScan.open(state, request, sortBytesMax)) {
      for (next = scan.next(); next != null && take(next); next = scan.next()) {
        response.addKvs(next);
      }
      if (next == null) {
        response.setCount(scan.count()).setMore(scan.more());
        return null;
      }
    }
    largestRecordBytes = Math.max(largestRecordBytes, next.getSerializedSize());
    int read = response.getKvsCount();
    if (read > 0
        && canContinue(request)
        && reserve(next.getKey().size(), Use.PART_OF_LARGE_REPLY)) {
      response.setCount(read);
      long limit = request.getLimit() > 0 ? request.getLimit() - read : 0;
      return request.toBuilder().setKey(next.getKey()).setLimit(limit).build();
    }
    response.clearKvs();
    release(counted(inlineBytes) - counted(before));
    inlineBytes = before;
    return request;
  }

  /** Takes the memory for a record in the message. Returns false if there is none. */
  private boolean take(KeyValue kv) {
    long after =
        inlineBytes + kv.getKey().size() + kv.getValue().size() + ReplyLimit.OBJECT_OVERHEAD_BYTES;
    Use use = after <= SMALL_BYTES_MAX ? Use.SMALL_REPLY : Use.WHOLE_REPLY;
    if (after > INLINE_BYTES_MAX
        || (after > FREE_BYTES && !reserve(counted(after) - counted(inlineBytes), use))) {
      return false;
    }
    inlineBytes = after;
    return true;
  }

  boolean reserve(long bytes, Use use) {
    boolean fits = replies.reserve(bytes, use);
    reserved.addAndGet(fits ? bytes : 0);
    return fits;
  }

  void release(long bytes) {
    if (bytes != 0) {
      replies.limits().records().add(-bytes);
      reserved.addAndGet(-bytes);
    }
  }

  private static long counted(long inline) {
    return Math.max(0, inline - FREE_BYTES);
  }

  private static boolean sorts(RangeRequest request) {
    return request.getSortTarget() != SortTarget.KEY
        && !request.getCountOnly()
        && !RangeReader.isSingleKey(request);
  }

  /** Returns true for a sort with too many records, which the first of them would cost in vain. */
  private static boolean isLongSort(ReadState state, RangeRequest request) {
    long recordsMax = INLINE_BYTES_MAX / ReplyLimit.OBJECT_OVERHEAD_BYTES;
    if (!sorts(request) || KeyRanges.filters(request)) {
      return false;
    }
    if (request.getLimit() > 0 && request.getLimit() <= recordsMax) {
      return false;
    }
    try (RangeScan count =
        RangeScan.open(state, request.toBuilder().setCountOnly(true).build(), 0)) {
      return count.next() == null && count.count() > recordsMax;
    }
  }

  /** Returns true if the rest of a range is the range from the next key on. */
  private static boolean canContinue(RangeRequest request) {
    return !sorts(request)
        && request.getSortOrder() != SortOrder.DESCEND
        && !KeyRanges.filters(request);
  }

  /**
   * Ends the collection. If there are deferred lists, waits for a place and measures them.
   *
   * @param outline the response with the ranges that this collector has returned
   * @return the response, which owns this collector. Fails with {@code REPLY_TOO_LARGE} as soon as
   *     the limit is passed; the caller then closes this collector
   */
  public <R extends Message> CompletableFuture<OpenResponse<R>> finish(
      R outline, ReplyLimit limit) {
    return now(() -> lists.isEmpty() ? 0 : placeBytes())
        .thenCompose(bytes -> bytes == 0 ? CompletableFuture.allOf() : measure(bytes, limit))
        .thenApply(measured -> whileOpen(() -> handOver(outline, limit)));
  }

  /** The reply has a thread only while it has a place, so the places bound the threads. */
  private CompletableFuture<Void> measure(long placeBytes, ReplyLimit limit) {
    return awaitPlace(placeBytes)
        .thenComposeAsync(
            granted -> {
              boolean done = false;
              while (!done) {
                done = onThread(() -> measurePiece(limit)).join();
              }
              // A later record may be much larger than the first ones.
              long needed = whileOpen(this::placeBytes);
              return needed > placeBytes + PLACE_BYTES
                  ? awaitPlace(needed)
                  : CompletableFuture.allOf();
            },
            replies.tasks());
  }

  private long placeBytes() {
    return Math.max(PLACE_BYTES, (long) RECORD_COPIES * largestRecordBytes)
        + (sorted ? replies.limits().sortBytesMax() : 0);
  }

  private CompletableFuture<Void> awaitPlace(long bytes) {
    long began = System.nanoTime();
    return whileOpen(() -> requestPlace(bytes))
        .whenComplete((granted, failure) -> ticket.waited(System.nanoTime() - began))
        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(closure()));
  }

  private CompletableFuture<Void> requestPlace(long bytes) {
    replies.add(this);
    leavePlace();
    Places.Place wanted = replies.places().request(flow(), bytes);
    place = wanted;
    if (replies.isClosed()) {
      drop();
    }
    return wanted.granted();
  }

  private void leavePlace() {
    if (place != null) {
      place.close();
    }
  }

  /** Returns true if all lists are measured. */
  private boolean measurePiece(ReplyLimit limit) {
    for (long work = 0; work < DeferredList.PIECE_BYTES && measuredLists < lists.size(); ) {
      DeferredList list = lists.get(measuredLists);
      reading = list;
      boolean ended = list.measure();
      long size = limit.size(list.bytes(), list.records());
      limit.check(measuredSize + size);
      if (!ended) {
        return false;
      }
      if (lists.size() > 1) {
        list.forgetLastKey();
      }
      largestRecordBytes = Math.max(largestRecordBytes, list.largestRecordBytes());
      measuredLists++;
      measuredSize += size;
      work += Math.max(size, FREE_BYTES);
    }
    return measuredLists == lists.size();
  }

  private <R extends Message> OpenResponse<R> handOver(R outline, ReplyLimit limit) {
    OpenResponse<R> response = new OpenResponse<>(outline, this, List.copyOf(lists), inlineBytes);
    if (!lists.isEmpty()) {
      limit.check(response.size(limit));
    }
    withReader(true);
    if (reserved.get() > 0) {
      replies.add(this);
    }
    return response;
  }

  /** Reads the next piece of a list; empty after the last one. */
  CompletableFuture<byte[]> next(DeferredList list) {
    withReader(false);
    Supplier<byte[]> read =
        () -> {
          reading = list;
          return list.next();
        };
    return (list.needsStore() ? onThread(read) : now(read))
        .whenComplete((piece, failure) -> withReader(true));
  }

  private void withReader(boolean waitsForReader) {
    withReader = waitsForReader;
    progressed = true;
  }

  /** Counts a second, and closes idle cursors: they keep files that the engine has replaced. */
  void tick() {
    if (withReader && ++ticks > LargeReplies.TICKS_MAX) {
      drop();
    } else if (lock.tryLock()) {
      try {
        if (reading != null) {
          reading.pause();
        }
      } finally {
        unlock();
      }
    }
  }

  private <T> CompletableFuture<T> onThread(Supplier<T> work) {
    return replies.threads().run(ticket, () -> whileOpen(work));
  }

  private <T> CompletableFuture<T> now(Supplier<T> work) {
    return ThreadPool.supply(() -> whileOpen(work), Runnable::run);
  }

  /** Runs work that blocks, while the reply has its place. */
  <T> CompletableFuture<T> onOwnThread(Supplier<T> work) {
    return CompletableFuture.allOf().thenApplyAsync(forked -> work.get(), replies.tasks());
  }

  private <T> T whileOpen(Supplier<T> work) {
    lock.lock();
    try {
      if (closed) {
        throw closure();
      }
      return work.get();
    } finally {
      unlock();
    }
  }

  private MetastoreException closure() {
    return replies.isClosed()
        ? MetastoreException.of(ErrorCode.STOPPED)
        : MetastoreException.of(ErrorCode.CANCELED, "the reply was not read in time, or closed");
  }

  private void unlock() {
    lock.unlock();
    if (closed) {
      close();
    }
  }

  /** Returns a future that completes if the member ends the reply before its reader does. */
  CompletableFuture<Void> dropped() {
    return dropped;
  }

  @Override
  public Flow flow() {
    return ticket.flow();
  }

  @Override
  public long heldBytes() {
    return reserved.get() + (place == null ? 0 : place.heldBytes());
  }

  @Override
  public boolean isStalled() {
    boolean idle = withReader && !progressed;
    progressed = false;
    return idle && reader.isStalled();
  }

  @Override
  public void drop() {
    close();
    dropped.complete(null);
  }

  /** Frees the views and the memory. Closing twice is harmless. */
  @Override
  public void close() {
    closed = true;
    if (!lock.isHeldByCurrentThread() && lock.tryLock()) {
      try {
        lists.forEach(DeferredList::close);
        release(reserved.get());
        replies.remove(this);
        leavePlace();
      } finally {
        lock.unlock();
      }
    }
  }
}
