package io.metastore.core.mvcc.range;

import com.google.protobuf.ByteString;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.ScanDirection;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.mvcc.KeyRanges;
import io.metastore.core.mvcc.KeyRecord;
import io.metastore.core.mvcc.KeyScan;
import io.metastore.core.mvcc.LazyKeyValue;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.RecordPart;
import io.metastore.core.mvcc.ReplyRoom;
import io.metastore.core.mvcc.ValueLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * Reader of whole responses to Range requests, and of the keys that a condition of a transaction
 * covers.
 *
 * <p>Runs on any thread. A long range takes long, so callers must keep it off event loops.
 */
public final class RangeReader {
  private RangeReader() {}

  /** Returns true if the request reads a single key, which costs one get. */
  public static boolean isSingleKey(RangeRequest request) {
    return KeyRanges.isSingle(request.getRangeEnd());
  }

  /**
   * Reads a range as one part of a reply.
   *
   * @param state held by the caller during the call
   * @param room room for the reply. If it is exceeded, the response is incomplete
   * @return the response, whose header has only the revision
   * @throws MetastoreException if the revision is compacted or does not exist yet
   */
  public static RangeResponse.Builder range(ReadState state, RangeRequest request, ReplyRoom room) {
    RangeResponse.Builder response =
        RangeResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setRevision(state.revisionToRead()));
    // The keys that a sort selects move into the reply, so they need no room of their own.
    try (RangeScan scan = RangeScan.open(state, request, room.bytesMax())) {
      List<LazyKeyValue> entries = new ArrayList<>();
      for (LazyKeyValue entry = scan.next(); entry != null; entry = scan.next()) {
        if (!room.take(entry.bytes())) {
          return response;
        }
        entries.add(entry);
      }
      return response
          .addAllKvs(ValueLoader.load(state, entries))
          .setCount(scan.count())
          .setMore(scan.more());
    }
  }

  /**
   * Checks whether a condition holds for all live keys of a range at the newest revision. Stops at
   * the first key for which it does not.
   *
   * @param part the part of the records that the condition needs
   * @return empty if there are no keys
   */
  public static Optional<Boolean> allMatch(
      ReadState state,
      ByteString key,
      ByteString rangeEnd,
      RecordPart part,
      BiPredicate<byte[], KeyRecord> condition) {
    if (KeyRanges.isSingle(rangeEnd)) {
      byte[] only = key.toByteArray();
      return state.current(only, part).map(found -> condition.test(only, found));
    }
    KeyRange range = KeyRanges.of(key, rangeEnd);
    if (range.isEmpty()) {
      return Optional.empty();
    }
    Optional<Boolean> all = Optional.empty();
    // The outcome of a write must not depend on the key index, which differs between members.
    try (KeyScan scan =
        state instanceof PublishedView
            ? KeyScans.open(state, range, state.revisionToRead(), ScanDirection.FORWARD, part)
            : new CurrentScan(state.view(), range, ScanDirection.FORWARD, part)) {
      while (all.orElse(true) && scan.next()) {
        all = Optional.of(condition.test(scan.key(), scan.record()));
      }
    }
    return all;
  }
}
