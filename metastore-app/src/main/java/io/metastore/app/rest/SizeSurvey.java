package io.metastore.app.rest;

import com.google.protobuf.ByteString;
import io.metastore.api.Bytes;
import io.metastore.api.Keys;
import io.metastore.app.grpc.stub.OverviewGrpc;
import io.metastore.app.prefix.LargestPrefixes;
import io.metastore.core.message.KeySizesRequest;
import io.metastore.core.message.KeySizesResponse;
import io.metastore.protocol.history.ReadableKeys;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Sizes of prefixes with their history, from a pass over all their records. Each page is read at
 * the newest revision, so that a long pass keeps no old data on the disk.
 *
 * @param folders sizes of the requested folders; 0 for a folder whose name a page has cut
 */
record SizeSurvey(Map<Bytes, FolderBytes> folders, List<LargestPrefixes.Ranked> largest) {
  /** Number of records after which a limited pass gives up. */
  static final int RECORDS_MAX = 200_000;

  /** Length to which the service cuts keys. */
  static final int KEY_BYTES_MAX = 256;

  private static final long BYTES_MAX = 128L << 20;

  /** Size of the current versions in a folder, and of the earlier ones. */
  record FolderBytes(long current, long history) {
    static final FolderBytes NONE = new FolderBytes(0, 0);

    FolderBytes plus(KeySizesResponse.Entry size) {
      return new FolderBytes(current + size.getBytes(), history + size.getHistoryBytes());
    }
  }

  /**
   * Runs the pass.
   *
   * @param folders prefixes of which none contains another
   * @param full true to go on however large the store is
   * @return empty if the pass has given up
   */
  static Optional<SizeSurvey> of(
      CallerStore store, ReadableKeys keys, List<Bytes> folders, boolean full) {
    NavigableMap<Bytes, FolderBytes> sums = new TreeMap<>();
    folders.forEach(folder -> sums.put(folder, FolderBytes.NONE));
    LargestPrefixes largest = new LargestPrefixes();
    long records = 0;
    long bytes = 0;
    for (Keys part : keys.parts()) {
      KeySizesResponse page = KeySizesResponse.newBuilder().setNext(firstPage(part)).build();
      while (page.hasNext()) {
        if (!full && (records >= RECORDS_MAX || bytes >= BYTES_MAX)) {
          return Optional.empty();
        }
        page = store.call(OverviewGrpc.getKeySizesMethod(), page.getNext());
        for (KeySizesResponse.Entry size : page.getSizesList()) {
          records++;
          bytes += size.getBytes() + size.getHistoryBytes();
          largest.add(size.getKey(), size.getBytes(), size.getHistoryBytes());
          Bytes key = Bytes.copyOf(size.getKey().asReadOnlyByteBuffer());
          Map.Entry<Bytes, FolderBytes> folder = sums.floorEntry(key);
          if (folder != null && key.startsWith(folder.getKey())) {
            sums.put(folder.getKey(), folder.getValue().plus(size));
          }
        }
      }
    }
    return Optional.of(new SizeSurvey(sums, largest.finish()));
  }

  private static KeySizesRequest firstPage(Keys part) {
    byte[] end = part instanceof Keys.Between between ? between.to().toByteArray() : new byte[1];
    return KeySizesRequest.newBuilder()
        .setKey(ByteString.copyFrom(ReadableKeys.first(part).toByteArray()))
        .setRangeEnd(ByteString.copyFrom(end))
        .build();
  }
}
