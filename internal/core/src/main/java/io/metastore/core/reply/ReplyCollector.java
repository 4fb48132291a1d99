package io.metastore.core.reply;

import com.google.protobuf.Message;
import io.metastore.core.fair.Ticket;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeRequest.SortOrder;
import io.metastore.core.message.RangeRequest.SortTarget;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.mvcc.KeyRanges;
import io.metastore.core.mvcc.LazyKeyValue;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.ValueLoader;
import io.metastore.core.mvcc.range.RangeCollector;
import io.metastore.core.mvcc.range.RangeReader;
import io.metastore.core.mvcc.range.RangeScan;
import io.metastore.core.reply.LargeReplies.Use;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Maker of one reply with records, in three steps.
 *
 * <ol>
 *   <li>{@link #range} reads the first records into the message. The others become a {@link
 *       DeferredList}. Most replies have no such list, and are complete.
 *   <li>{@link #finish} waits for a place, without a thread.
 *   <li>{@code measure} reads the lists for their size, on a thread of its own. The result is an
 *       {@link OpenResponse}, from which the caller takes the records.
 * </ol>
 *
 * <p>Each step hands the collector to the thread of the next one. Any thread may close it.
 */
public final class ReplyCollector implements RangeCollector, AutoCloseable {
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
  private final HeldReply held;
  private volatile boolean charging; // set before the first range
  // The fields below belong to the running step.
  private long inlineBytes;
  // Number and size of the first lists, which are measured.
  private int measuredLists;
  private long measuredSize;
  private int largestRecordBytes;
  private boolean sorted;

  /** Creates the collector for a new reply. The caller must close it, or its response. */
  public ReplyCollector(LargeReplies replies, Ticket ticket, ReplyReader reader) {
    this.replies = replies;
    this.ticket = ticket;
    this.held = new HeldReply(replies, ticket, reader);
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
    try {
      // No exception: the command must go on, whether or not its caller has left.
      held.ifOpen(
          () -> {
            RangeRequest rest = readInline(state, request, response);
            if (rest != null) {
              response.addKvs(Outlines.placeholder(held.lists.size()));
              sorted |= sorts(rest);
              long sortBytesMax = replies.limits().sortBytesMax();
              held.lists.add(new DeferredList(state.hold(), rest, field, sortBytesMax, held));
            }
          });
      return response;
    } finally {
      if (charging) {
        ticket.worked(System.nanoTime() - began);
      }
    }
  }

  /** Reads the records that stay in memory. Returns the request for the others; null if none. */
  private @Nullable RangeRequest readInline(
      ReadState state, RangeRequest request, RangeResponse.Builder response) {
    if (isLongSort(state, request)) {
      return request;
    }
    long before = inlineBytes;
    List<LazyKeyValue> taken = new ArrayList<>();
    LazyKeyValue next;
    long sortBytesMax = replies.limits().sortBytesMax() / LargeReplies.SORT_FACTOR;
    try (RangeScan scan = RangeScan.open(state, request, sortBytesMax)) {
      // Its list would read the first records again. But the guess may be wrong, and a small reply
      // must not queue behind large ones.
      if (replies.places().isEmpty() && scan.expectedSeparateBytes() > INLINE_BYTES_MAX) {
        return request;
      }
      for (next = scan.next(); next != null && take(next); next = scan.next()) {
        taken.add(next);
      }
      if (next == null) {
        response
            .addAllKvs(ValueLoader.load(state, taken))
            .setCount(scan.count())
            .setMore(scan.more());
        return null;
      }
    }
    largestRecordBytes = Math.max(largestRecordBytes, next.serializedSize());
    int read = taken.size();
    // Separate values are not loaded yet, and cost fewer copies in pieces than in the message.
    if (read > 0
        && taken.stream().allMatch(LazyKeyValue::isComplete)
        && canContinue(request)
        && held.reserve(next.key().size(), Use.PART_OF_LARGE_REPLY)) {
      response.addAllKvs(ValueLoader.load(state, taken)).setCount(read);
      long limit = request.getLimit() > 0 ? request.getLimit() - read : 0;
      return request.toBuilder().setKey(next.key()).setLimit(limit).build();
    }
    held.release(counted(inlineBytes) - counted(before));
    inlineBytes = before;
    return request;
  }

  /** Takes the memory for a record in the message. Returns false if there is none. */
  private boolean take(LazyKeyValue entry) {
    long after = inlineBytes + entry.bytes() + ReplyLimit.OBJECT_OVERHEAD_BYTES;
    Use use = after <= SMALL_BYTES_MAX ? Use.SMALL_REPLY : Use.WHOLE_REPLY;
    if (after > INLINE_BYTES_MAX
        || (after > FREE_BYTES && !held.reserve(counted(after) - counted(inlineBytes), use))) {
      return false;
    }
    inlineBytes = after;
    return true;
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
   * @return the response, which owns what the reply holds. Fails with {@code REPLY_TOO_LARGE} as
   *     soon as the limit is passed; the caller then closes this collector
   */
  public <R extends Message> CompletableFuture<OpenResponse<R>> finish(
      R outline, ReplyLimit limit) {
    try {
      if (held.lists.isEmpty()) {
        return CompletableFuture.completedFuture(respond(outline, limit));
      }
      // The reply has a thread only while it has a place, so the places bound the threads.
      return held.awaitPlace(placeBytes())
          .thenComposeAsync(granted -> measure(outline, limit), replies.tasks());
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private long placeBytes() {
    return Math.max(PLACE_BYTES, (long) RECORD_COPIES * largestRecordBytes)
        + (sorted ? replies.limits().sortBytesMax() : 0);
  }

  /** Measures the lists of a reply that has its place. Blocks. */
  private <R extends Message> CompletableFuture<OpenResponse<R>> measure(
      R outline, ReplyLimit limit) {
    long grantedBytes = placeBytes();
    while (measuredLists < held.lists.size()) {
      long sizeSoFar = held.onListThread(() -> measureStep(limit)).join();
      limit.check(sizeSoFar);
    }
    if (placeBytes() > grantedBytes + PLACE_BYTES) {
      // A record is much larger than the first ones, so the reply waits for a larger place.
      return finish(outline, limit);
    }
    return CompletableFuture.completedFuture(respond(outline, limit));
  }

  /** Measures a part of a long list, or several short lists. Returns the size so far. */
  private long measureStep(ReplyLimit limit) {
    for (long work = 0; work < DeferredList.PIECE_BYTES && measuredLists < held.lists.size(); ) {
      DeferredList list = held.lists.get(measuredLists);
      boolean ended = list.measure();
      long size = limit.size(list.bytes(), list.records());
      if (!ended) {
        return measuredSize + size;
      }
      if (held.lists.size() > 1) {
        list.forgetLastKey(); // no pool counts these keys, and only a page of one list needs one
      }
      largestRecordBytes = Math.max(largestRecordBytes, list.largestRecordBytes());
      measuredLists++;
      measuredSize += size;
      work += Math.max(size, FREE_BYTES);
    }
    return measuredSize;
  }

  private <R extends Message> OpenResponse<R> respond(R outline, ReplyLimit limit) {
    return held.whileOpen(
        () -> {
          var response = new OpenResponse<>(outline, held, List.copyOf(held.lists), inlineBytes);
          if (!response.isWhole()) {
            limit.check(response.size(limit));
          }
          held.passToReader();
          return response;
        });
  }

  /** Frees the views and the memory. Does not block. Closing twice is harmless. */
  @Override
  public void close() {
    held.close();
  }
}
