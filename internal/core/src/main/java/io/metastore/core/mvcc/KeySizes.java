package io.metastore.core.mvcc;

import com.google.protobuf.ByteString;
import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.core.message.KeySizesRequest;
import io.metastore.core.message.KeySizesResponse;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reader of the sizes of keys and their history, one page at a time. It merges VERSIONS with
 * CURRENT, whose record counts as a key's last version. A page may end between two versions of a
 * key, so its work is bounded for any history. The caller checks permissions. Stateless.
 */
public final class KeySizes {
  /** Length to which a page cuts its keys. */
  private static final int KEY_BYTES_MAX = 256;

  private static final int PAGE_RECORDS_MAX = 2000;
  private static final long PAGE_BYTES_MAX = 4 << 20;
  private static final Revision NEWEST = new Revision(Long.MAX_VALUE, 0);

  private KeySizes() {}

  /** Reads a page. */
  public static KeySizesResponse read(ReadState state, KeySizesRequest request) {
    KeyRange keys = KeyRanges.covered(request.getKey(), request.getRangeEnd());
    Revision first =
        new Revision(Math.max(0, request.getMainRevision()), Math.max(0, request.getSubRevision()));
    KeyRange past = new KeyRange(VersionKey.encode(keys.from(), first), VersionKey.of(keys).to());
    KeySizesResponse.Builder page = KeySizesResponse.newBuilder();
    try (Cursor current = state.view().scan(Keyspace.CURRENT, keys, ScanDirection.FORWARD);
        Cursor versions = state.view().scan(Keyspace.VERSIONS, past, ScanDirection.FORWARD)) {
      VersionKey live = nextCurrent(current);
      VersionKey old = nextVersion(versions);
      long bytes = 0;
      for (VersionKey at = earlier(old, live); at != null; at = earlier(old, live)) {
        byte[] key = at.userKey();
        if (page.getSizesCount() == PAGE_RECORDS_MAX || bytes >= PAGE_BYTES_MAX) {
          page.setNext(
              request.toBuilder()
                  .setKey(ByteString.copyFrom(key))
                  .setMainRevision(at.revision().main())
                  .setSubRevision(at.revision().sub()));
          break;
        }
        KeySizesResponse.Entry.Builder size =
            KeySizesResponse.Entry.newBuilder()
                .setKey(ByteString.copyFrom(key, 0, Math.min(key.length, KEY_BYTES_MAX)));
        if (at.revision().equals(NEWEST)) {
          size.setBytes(key.length + KeyRecord.valueLength(current));
          live = nextCurrent(current);
        } else {
          size.setHistoryBytes(key.length + KeyRecord.valueLength(versions));
          old = nextVersion(versions);
        }
        bytes += size.getBytes() + size.getHistoryBytes();
        page.addSizes(size);
      }
    }
    return page.build();
  }

  private static @Nullable VersionKey nextCurrent(Cursor current) {
    return current.next() ? new VersionKey(current.key(), NEWEST) : null;
  }

  private static @Nullable VersionKey nextVersion(Cursor versions) {
    return versions.next() ? VersionKey.decode(versions.key()) : null;
  }

  private static @Nullable VersionKey earlier(@Nullable VersionKey old, @Nullable VersionKey live) {
    if (old == null || live == null) {
      return old == null ? live : old;
    }
    return Arrays.compareUnsigned(old.userKey(), live.userKey()) <= 0 ? old : live;
  }
}
