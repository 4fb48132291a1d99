package io.metastore.app.account;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.metastore.core.message.CampaignRequest;
import io.metastore.core.message.Compare;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.KeySizesRequest;
import io.metastore.core.message.LockRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import org.jspecify.annotations.Nullable;

/**
 * Keys that a message names. Nothing else of a message's content reaches the log or a report.
 *
 * @param end as the {@code range_end} of etcd's requests
 */
record NamedKeys(ByteString key, ByteString end) {
  /** Length at which keys are cut in the log and in reports. */
  static final int KEY_BYTES_MAX = 128;

  /** Returns the keys of a message, or of its first operation or event; null if it has none. */
  static @Nullable NamedKeys of(MessageLite message) {
    return switch (message) {
      case RangeRequest range -> new NamedKeys(range.getKey(), range.getRangeEnd());
      case PutRequest put -> one(put.getKey());
      case WatchResponse events when events.getEventsCount() > 0 ->
          one(events.getEvents(0).getKv().getKey());
      case TxnRequest txn -> ofTxn(txn);
      case DeleteRangeRequest delete -> new NamedKeys(delete.getKey(), delete.getRangeEnd());
      case WatchRequest watch when watch.hasCreateRequest() -> ofWatch(watch.getCreateRequest());
      case KeySizesRequest sizes -> new NamedKeys(sizes.getKey(), sizes.getRangeEnd());
      case LockRequest lock -> one(lock.getName());
      case CampaignRequest campaign -> one(campaign.getName());
      default -> null;
    };
  }

  static NamedKeys ofWatch(WatchCreateRequest watch) {
    return new NamedKeys(watch.getKey(), watch.getRangeEnd());
  }

  private static NamedKeys one(ByteString key) {
    return new NamedKeys(key, ByteString.EMPTY);
  }

  private static @Nullable NamedKeys ofTxn(TxnRequest txn) {
    if (txn.getSuccessCount() + txn.getFailureCount() == 0) {
      Compare first = txn.getCompareCount() == 0 ? null : txn.getCompare(0);
      return first == null ? null : new NamedKeys(first.getKey(), first.getRangeEnd());
    }
    RequestOp first = txn.getSuccessCount() > 0 ? txn.getSuccess(0) : txn.getFailure(0);
    return switch (first.getRequestCase()) {
      case REQUEST_RANGE -> of(first.getRequestRange());
      case REQUEST_PUT -> of(first.getRequestPut());
      case REQUEST_DELETE_RANGE -> of(first.getRequestDeleteRange());
      case REQUEST_TXN -> ofTxn(first.getRequestTxn());
      case REQUEST_NOT_SET -> null;
    };
  }

  /** Returns a copy of the beginning that all these keys have, which is the same for each page. */
  ByteString prefix() {
    int length = 0;
    while (length < Math.min(key.size(), KEY_BYTES_MAX) && (end.isEmpty() || isShared(length))) {
      length++;
    }
    return ByteString.copyFrom(key.substring(0, length).asReadOnlyByteBuffer());
  }

  /** The end of a prefix differs from it in the last byte: {@code /a0} ends {@code /a/}. */
  private boolean isShared(int index) {
    int last = end.size() - 1;
    return index < last
        ? key.byteAt(index) == end.byteAt(index)
        : index == last
            && Byte.toUnsignedInt(key.byteAt(index)) + 1 == Byte.toUnsignedInt(end.byteAt(index));
  }
}
