package io.metastore.core.tls;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * Writer and reader of DER, the encoding of keys and certificates (ITU-T X.690). Every value is a
 * tag, a length and the content; the content of a sequence is other values.
 */
final class Der {
  static final int BOOLEAN = 0x01;
  static final int BIT_STRING = 0x03;
  static final int OCTET_STRING = 0x04;
  static final int SEQUENCE = 0x30;

  private static final int INTEGER = 0x02;
  private static final int OBJECT_IDENTIFIER = 0x06;
  private static final int UTC_TIME = 0x17;
  private static final int GENERALIZED_TIME = 0x18;

  /** Tag of a value whose meaning depends on its number in the surrounding sequence. */
  static final int CONTEXT = 0x80;

  static final int CONSTRUCTED = 0x20;

  private Der() {}

  /** Returns a value whose content is the given parts, one after the other. */
  static byte[] value(int tag, byte[]... parts) {
    byte[] content = join(parts);
    byte[] length = BigInteger.valueOf(content.length).toByteArray();
    if (content.length < 0x80) {
      return join(new byte[] {(byte) tag}, length, content);
    }
    // A longer length is preceded by the number of its bytes.
    byte[] shortest = length[0] == 0 ? Arrays.copyOfRange(length, 1, length.length) : length;
    return join(new byte[] {(byte) tag, (byte) (0x80 | shortest.length)}, shortest, content);
  }

  /**
   * Returns the values in a sequence, each with its tag and length.
   *
   * @throws IOException if the bytes are no sequence
   */
  static List<byte[]> parts(byte[] sequence) throws IOException {
    List<byte[]> parts = new ArrayList<>();
    int end = end(sequence, 0);
    for (int at = start(sequence, 0); at < end; at = end(sequence, at)) {
      parts.add(Arrays.copyOfRange(sequence, at, end(sequence, at)));
    }
    return parts;
  }

  /** Returns a value without its tag and length. */
  static byte[] content(byte[] value) throws IOException {
    return Arrays.copyOfRange(value, start(value, 0), end(value, 0));
  }

  /** Returns the position of the content of the value at a position. */
  private static int start(byte[] bytes, int at) throws IOException {
    int start = at + 2;
    if (start <= bytes.length && bytes[at + 1] < 0) {
      start += bytes[at + 1] & 0x7f;
    }
    if (start > bytes.length) {
      throw new IOException("the key or certificate is truncated");
    }
    return start;
  }

  /** Returns the position after the value at a position. */
  private static int end(byte[] bytes, int at) throws IOException {
    int start = start(bytes, at);
    BigInteger length =
        bytes[at + 1] < 0
            ? new BigInteger(1, bytes, at + 2, start - at - 2)
            : BigInteger.valueOf(bytes[at + 1]);
    if (length.compareTo(BigInteger.valueOf(bytes.length - start)) > 0) {
      throw new IOException("the key or certificate is truncated");
    }
    return start + length.intValue();
  }

  /** Returns arrays one after the other. */
  static byte[] join(byte[]... parts) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      all.writeBytes(part);
    }
    return all.toByteArray();
  }

  static byte[] sequence(byte[]... parts) {
    return value(SEQUENCE, parts);
  }

  static byte[] integer(BigInteger number) {
    return value(INTEGER, number.toByteArray());
  }

  /** Returns an object identifier, which names an algorithm or a kind of extension. */
  static byte[] identifier(String encodedHex) {
    return value(OBJECT_IDENTIFIER, HexFormat.of().parseHex(encodedHex));
  }

  /** Returns a bit string of whole bytes. */
  static byte[] bits(byte[] bytes) {
    return value(BIT_STRING, new byte[1], bytes);
  }

  /** Returns a bit string of up to eight flags. The first one is the highest bit. */
  static byte[] flags(int flags) {
    return value(
        BIT_STRING, new byte[] {(byte) Integer.numberOfTrailingZeros(flags), (byte) flags});
  }

  /** Returns a time. Certificates use the short form until 2049. */
  static byte[] time(Instant time) {
    boolean isShort = time.atOffset(ZoneOffset.UTC).getYear() < 2050;
    String text =
        DateTimeFormatter.ofPattern(isShort ? "yyMMddHHmmss'Z'" : "yyyyMMddHHmmss'Z'")
            .withZone(ZoneOffset.UTC)
            .format(time);
    return value(isShort ? UTC_TIME : GENERALIZED_TIME, text.getBytes(StandardCharsets.US_ASCII));
  }
}
