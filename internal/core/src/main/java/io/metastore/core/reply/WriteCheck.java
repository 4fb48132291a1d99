package io.metastore.core.reply;

import com.google.protobuf.ByteString;
import io.metastore.core.message.Compare;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.RevisionGaps;
import io.metastore.core.mvcc.range.RangeReader;
import io.metastore.core.txn.Txns;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Upper bound for the reply to one branch of a write, which is known before the write is proposed.
 * The bound includes both branches of nested transactions, and the keys that the write itself puts.
 *
 * <p>Immutable.
 */
public final class WriteCheck {
  /** Size of the numbers, tags and lengths of a record, or of the response to an operation. */
  private static final int OVERHEAD_BYTES = 96;

  /** Stands for a range without a limit. No sum of such numbers overflows. */
  private static final long MANY = Integer.MAX_VALUE;

  private final List<RangeRequest> ranges = new ArrayList<>();
  private long operations;
  private long putBytes;

  private WriteCheck() {}

  /** Returns the check of a branch. */
  public static WriteCheck of(List<RequestOp> branch) {
    WriteCheck check = new WriteCheck();
    branch.forEach(check::add);
    return check;
  }

  private void add(RequestOp op) {
    operations++;
    switch (op.getRequestCase()) {
      case REQUEST_RANGE -> {
        if (!op.getRequestRange().getCountOnly()) {
          ranges.add(op.getRequestRange());
        }
      }
      case REQUEST_DELETE_RANGE -> {
        if (op.getRequestDeleteRange().getPrevKv()) {
          ranges.add(Txns.deleted(op.getRequestDeleteRange()));
        }
      }
      case REQUEST_PUT -> {
        PutRequest put = op.getRequestPut();
        putBytes += put.getSerializedSize() + OVERHEAD_BYTES;
        if (put.getPrevKv()) {
          ranges.add(RangeRequest.newBuilder().setKey(put.getKey()).build());
        }
      }
      case REQUEST_TXN -> {
        op.getRequestTxn().getSuccessList().forEach(this::add);
        op.getRequestTxn().getFailureList().forEach(this::add);
      }
      case REQUEST_NOT_SET -> {}
    }
  }

  /** Returns the ranges that the reply may have. */
  public List<RangeRequest> ranges() {
    return List.copyOf(ranges);
  }

  /** Returns the largest number of records in the reply, whatever the store contains. */
  public long recordsMax() {
    long records = 0;
    for (RangeRequest range : ranges) {
      long limit = range.getLimit() > 0 ? Math.min(range.getLimit(), MANY) : MANY;
      records += RangeReader.isSingleKey(range) ? 1 : limit;
    }
    return records;
  }

  /**
   * Ranges of a branch, collected at a revision.
   *
   * @param unreadBytes bound for the rest of the reply
   */
  public record Collected(TxnResponse ranges, long unreadBytes, long revision) {
    /** Computes the bound. Fails with {@code REPLY_TOO_LARGE} if it is above the limit. */
    public CompletableFuture<Long> bound(ReplyCollector collector, ReplyLimit limit) {
      return collector
          .finish(ranges, limit)
          .thenApply(
              response -> {
                long bound = response.size(limit) + unreadBytes;
                limit.check(bound);
                return bound;
              });
    }
  }

  /**
   * Collects the ranges that the reply may have.
   *
   * @param state held by the caller during the call
   * @param collector a new collector, which the caller closes
   */
  public Collected collect(ReadState state, ReplyCollector collector) {
    TxnResponse.Builder all = TxnResponse.newBuilder();
    long added = operations * OVERHEAD_BYTES;
    for (RangeRequest range : ranges) {
      long revision = range.getRevision();
      // A compacted revision refuses its branch. A future one may exist when the write is applied.
      if (revision <= 0 || !RevisionGaps.isCompacted(state, revision)) {
        RangeRequest readable =
            range.toBuilder().setRevision(Math.min(revision, state.revisionToRead())).build();
        all.addResponsesBuilder().setResponseRange(collector.range(state, readable));
        added += RangeReader.isSingleKey(range) ? 0 : putBytes;
      }
    }
    return new Collected(all.build(), added + putBytes, state.revisionToRead());
  }

  /**
   * Returns a transaction that executes a write only if no key of its reply was put after a
   * revision. The reply then cannot be larger than it was at that revision.
   */
  public static TxnRequest unlessChanged(RequestOp write, long revision) {
    TxnRequest.Builder guarded = TxnRequest.newBuilder().addSuccess(write);
    of(List.of(write)).ranges.stream()
        .map(range -> unchanged(range.getKey(), range.getRangeEnd(), revision))
        .distinct()
        .forEach(guarded::addCompare);
    return guarded.build();
  }

  private static Compare unchanged(ByteString key, ByteString rangeEnd, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setRangeEnd(rangeEnd)
        .setTarget(Compare.CompareTarget.MOD)
        .setResult(Compare.CompareResult.LESS)
        .setModRevision(revision + 1)
        .build();
  }
}
