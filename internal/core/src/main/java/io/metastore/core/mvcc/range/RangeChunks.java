package io.metastore.core.mvcc.range;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.ScanDirection;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.mvcc.KeyRanges;
import io.metastore.core.mvcc.KeyScan;
import io.metastore.core.mvcc.LazyKeyValue;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.RecordPart;
import io.metastore.core.mvcc.RevisionGaps;
import io.metastore.core.mvcc.ValueLoader;
import java.util.ArrayList;
import java.util.List;

/**
 * State of a RangeStream between two chunks (behaviour 29 of the contract; etcd 3.7). All chunks
 * are read at the revision of the first one, each on its own view.
 *
 * <p>The first chunks are small, so that the first keys arrive soon. Later ones double or halve
 * their number of keys to approach {@link #CHUNK_BYTES}. Only the last chunk has header, count and
 * more. All chunks merged are equal to the response to Range.
 *
 * <p>Not thread-safe, but one thread may hand it to another.
 */
public final class RangeChunks {
  /** Target size of a chunk: as large as the largest value by default. */
  static final long CHUNK_BYTES = 3L << 19;

  static final int FIRST_KEYS = 10;

  private final RangeRequest request;
  private KeyRange rest;
  private long chunkKeys = FIRST_KEYS;
  private long sent;
  // Set by the first chunk: the revision to read, and the store's revision at that time.
  private boolean started;
  private long revision;
  private long headerRevision;

  /**
   * Creates a stream.
   *
   * @param request must have no sort target or order other than that of the keys, and no filter by
   *     revision
   */
  public RangeChunks(RangeRequest request) {
    this.request = request;
    this.rest = KeyRanges.covered(request.getKey(), request.getRangeEnd());
  }

  /**
   * Returns true after the first chunk. The revision is then fixed, and further chunks need no read
   * barrier.
   */
  public boolean started() {
    return started;
  }

  /**
   * Reads the next chunk.
   *
   * @param state the newest published view, held by the caller during the call
   * @return the chunk. The last one has a header, with the revision only
   * @throws MetastoreException if the revision does not exist yet, or is compacted by now
   */
  public RangeResponse.Builder next(ReadState state) {
    if (!started) {
      headerRevision = state.revisionToRead();
      revision = request.getRevision() <= 0 ? headerRevision : request.getRevision();
      if (revision > headerRevision) {
        throw MetastoreException.of(ErrorCode.FUTURE_REV);
      }
    }
    if (RevisionGaps.isCompacted(state, revision)) {
      throw MetastoreException.of(ErrorCode.COMPACTED);
    }
    started = true;
    RangeResponse.Builder chunk = RangeResponse.newBuilder();
    if (rest.isEmpty() || request.getCountOnly()) {
      return last(chunk, RangeCounter.count(state, rest, revision));
    }
    RecordPart part = request.getKeysOnly() ? RecordPart.METADATA : RecordPart.WHOLE;
    try (KeyScan scan = KeyScans.open(state, rest, revision, ScanDirection.FORWARD, part)) {
      return fill(state, scan, chunk);
    }
  }

  private RangeResponse.Builder fill(ReadState state, KeyScan scan, RangeResponse.Builder chunk) {
    long limit = request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
    long keysMax = Math.min(chunkKeys, limit - sent);
    long bytes = 0;
    byte[] lastKey = {};
    List<LazyKeyValue> entries = new ArrayList<>();
    boolean more = scan.next();
    for (; more && entries.size() < keysMax && bytes < CHUNK_BYTES; more = scan.next()) {
      lastKey = scan.key();
      entries.add(LazyKeyValue.of(lastKey, scan.record(), request.getKeysOnly()));
      bytes += entries.getLast().serializedSize();
    }
    chunk.addAllKvs(ValueLoader.load(state, entries));
    sent += entries.size();
    if (!more) {
      return last(chunk, 0);
    }
    rest = KeyRanges.beyond(rest, lastKey, ScanDirection.FORWARD);
    if (sent == limit) {
      return last(chunk, RangeCounter.count(state, rest, revision));
    }
    if (bytes > CHUNK_BYTES) {
      chunkKeys = Math.max(1, chunkKeys / 2);
    } else if (2 * bytes <= CHUNK_BYTES) {
      chunkKeys *= 2;
    }
    return chunk;
  }

  /**
   * Returns the last chunk.
   *
   * @param left number of keys in the range that are counted but not sent
   */
  private RangeResponse.Builder last(RangeResponse.Builder chunk, long left) {
    return chunk
        .setHeader(ResponseHeader.newBuilder().setRevision(headerRevision))
        .setCount(sent + left)
        .setMore(left > 0 && !request.getCountOnly());
  }
}
