package io.metastore.app.rest;

import com.google.protobuf.ByteString;
import io.metastore.api.Bytes;
import io.metastore.api.Keys;
import java.nio.charset.StandardCharsets;

/**
 * Keys that a request is about, in the form of etcd's messages.
 *
 * @param key first key
 * @param end first key after the range; empty for one key, and a zero byte for no end
 */
record RequestedKeys(ByteString key, ByteString end) {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});

  /** Characters that a path may contain as they are, besides letters and digits. */
  private static final String PLAIN = "-._~/";

  /** Returns one key. */
  static RequestedKeys one(ByteString key) {
    return new RequestedKeys(key, ByteString.EMPTY);
  }

  /** Returns all keys that begin with a prefix; all keys if it is empty. */
  static RequestedKeys prefix(ByteString prefix) {
    return switch (Keys.prefix(Bytes.copyOf(prefix.toByteArray()))) {
      case Keys.Between between ->
          new RequestedKeys(prefix, ByteString.copyFrom(between.to().asByteBuffer()));
      default -> new RequestedKeys(prefix.isEmpty() ? ZERO : prefix, ZERO);
    };
  }

  /** Returns the keys of this range that are greater than one of them. */
  RequestedKeys after(ByteString previous) {
    return new RequestedKeys(previous.concat(ZERO), end);
  }

  /** Returns a key as it is written in a path. */
  static String encode(ByteString key) {
    StringBuilder path = new StringBuilder(key.size());
    for (char c : key.toString(StandardCharsets.ISO_8859_1).toCharArray()) {
      if (c < 0x80 && (Character.isLetterOrDigit(c) || PLAIN.indexOf(c) >= 0)) {
        path.append(c);
      } else {
        path.append('%')
            .append(Character.forDigit(c >> 4, 16))
            .append(Character.forDigit(c & 15, 16));
      }
    }
    return path.toString();
  }
}
