package io.metastore.api;

import io.metastore.api.host.CheckReturnValue;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Immutable sequence of bytes: a key or a value. Text is encoded as UTF-8.
 *
 * <p>The order is the order of keys in the store: byte by byte, unsigned; a prefix comes before the
 * longer sequence. Thread-safe.
 */
@CheckReturnValue
public final class Bytes implements Comparable<Bytes> {
  /** The empty sequence. */
  public static final Bytes EMPTY = new Bytes(new byte[0]);

  private final byte[] bytes;

  private Bytes(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Returns the UTF-8 bytes of a text. */
  public static Bytes of(String text) {
    return new Bytes(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns a copy of an array. Later changes to the array have no effect on it. */
  public static Bytes copyOf(byte[] bytes) {
    return new Bytes(bytes.clone());
  }

  /** Returns a copy of the remaining bytes of a buffer. The buffer's position does not move. */
  public static Bytes copyOf(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(buffer.position(), bytes);
    return new Bytes(bytes);
  }

  /** Returns the number of bytes. */
  public int size() {
    return bytes.length;
  }

  /** Returns true if there are no bytes. */
  public boolean isEmpty() {
    return bytes.length == 0;
  }

  /** Returns true if this sequence begins with all bytes of {@code prefix}. */
  public boolean startsWith(Bytes prefix) {
    return bytes.length >= prefix.bytes.length
        && Arrays.equals(bytes, 0, prefix.bytes.length, prefix.bytes, 0, prefix.bytes.length);
  }

  /** Returns a new sequence: these bytes followed by those of {@code other}. */
  public Bytes concat(Bytes other) {
    byte[] both = Arrays.copyOf(bytes, bytes.length + other.bytes.length);
    System.arraycopy(other.bytes, 0, both, bytes.length, other.bytes.length);
    return new Bytes(both);
  }

  /** Returns a new array with these bytes. The caller owns it. */
  public byte[] toByteArray() {
    return bytes.clone();
  }

  /** Returns a read-only buffer over these bytes, without copying them. */
  public ByteBuffer asByteBuffer() {
    return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
  }

  /** Returns these bytes decoded as UTF-8. Malformed input becomes U+FFFD. */
  public String utf8() {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  @Override
  public int compareTo(Bytes other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Bytes that && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  /**
   * Returns the text for display if the bytes are printable UTF-8, otherwise {@code 0x} and
   * hexadecimal digits.
   */
  @Override
  public String toString() {
    try {
      CharBuffer text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes));
      if (text.codePoints().noneMatch(Character::isISOControl)) {
        return text.toString();
      }
    } catch (CharacterCodingException e) {
      // Not UTF-8: print hexadecimal digits.
    }
    return "0x" + HexFormat.of().formatHex(bytes);
  }
}
