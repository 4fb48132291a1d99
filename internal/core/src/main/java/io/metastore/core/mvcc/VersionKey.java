package io.metastore.core.mvcc;

import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.StorageException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Key of the VERSIONS keyspace: the user key, followed by the revision. All versions of a key lie
 * together, the oldest first, and user keys keep their order.
 *
 * <p>A user key may contain any bytes, so it is escaped and has an end mark: each {@code 00}
 * becomes {@code 00 FF}, and {@code 00 01} follows the last byte. Two encoded keys then have the
 * order of their user keys, whatever revisions follow:
 *
 * <pre>
 *   a      61 00 01 …          a 00   61 00 FF 00 01 …          ab   61 62 00 01 …
 * </pre>
 *
 * @param userKey the user key
 * @param revision the revision that wrote the version
 */
// Every step of a scan decodes one, and nothing compares them, so the array is not wrapped.
@SuppressWarnings("ArrayRecordComponent")
public record VersionKey(byte[] userKey, Revision revision) {
  private static final byte ESCAPED = 0;
  private static final byte LITERAL = (byte) 0xFF;
  private static final byte END = 1;
  private static final int END_BYTES = 2;

  public static byte[] encode(byte[] userKey, Revision revision) {
    ByteBuffer buffer = ByteBuffer.allocate(prefixLength(userKey) + Revision.BYTES);
    putPrefix(userKey, buffer);
    revision.encode(buffer);
    return buffer.array();
  }

  /**
   * Decodes the stored form.
   *
   * @throws StorageException if it is damaged
   */
  public static VersionKey decode(byte[] encoded) {
    // Position at which the end mark of the user key must be.
    int end = encoded.length - Revision.BYTES - END_BYTES;
    if (end < 0 || encoded[end] != ESCAPED || encoded[end + 1] != END) {
      throw damaged(encoded);
    }
    byte[] userKey = new byte[end];
    int length = 0;
    for (int i = 0; i < end; i++) {
      userKey[length++] = encoded[i];
      if (encoded[i] == ESCAPED) {
        i++;
        if (i == end || encoded[i] != LITERAL) {
          throw damaged(encoded);
        }
      }
    }
    Revision revision = Revision.decode(ByteBuffer.wrap(encoded, end + END_BYTES, Revision.BYTES));
    return new VersionKey(length == end ? userKey : Arrays.copyOf(userKey, length), revision);
  }

  private static StorageException damaged(byte[] encoded) {
    return new StorageException(
        "a stored version's key is damaged: " + HexFormat.of().formatHex(encoded));
  }

  /** Returns the range of all versions of a user key at or before a main revision. */
  static KeyRange upTo(byte[] userKey, long mainRevision) {
    return KeyRange.of(prefix(userKey), encode(userKey, new Revision(mainRevision + 1, 0)));
  }

  /** Returns the range of all versions of a user key after a main revision. */
  static KeyRange after(byte[] userKey, long mainRevision) {
    byte[] end = prefix(userKey);
    // No version of this key comes after the incremented end mark.
    end[end.length - 1]++;
    return KeyRange.of(encode(userKey, new Revision(mainRevision + 1, 0)), end);
  }

  /** Returns the range of all versions of the user keys in a range. */
  public static KeyRange of(KeyRange userKeys) {
    return new KeyRange(prefix(userKeys.from()), userKeys.to().map(VersionKey::prefix));
  }

  private static byte[] prefix(byte[] userKey) {
    ByteBuffer buffer = ByteBuffer.allocate(prefixLength(userKey));
    putPrefix(userKey, buffer);
    return buffer.array();
  }

  private static void putPrefix(byte[] userKey, ByteBuffer to) {
    for (byte b : userKey) {
      to.put(b);
      if (b == ESCAPED) {
        to.put(LITERAL);
      }
    }
    to.put(ESCAPED).put(END);
  }

  private static int prefixLength(byte[] userKey) {
    int escapes = 0;
    for (byte b : userKey) {
      if (b == ESCAPED) {
        escapes++;
      }
    }
    return userKey.length + escapes + END_BYTES;
  }

  @Override
  public String toString() {
    return Arrays.toString(userKey) + "@" + revision;
  }
}
