package io.metastore.app.extremes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Short form of large keys and values, so that the model and the reports stay small. {@code
 * name+1000;} stands for that text followed by random bytes, 1000 bytes in all. Short forms sort as
 * their long forms do.
 */
final class Padding {
  private static final int TEXT_BYTES_MAX = 32;
  private static final int OFFSETS = 1 << 20;
  private static final Pattern SHORT_FORM = Pattern.compile("[^+]*\\+(\\d+);");
  private static final ByteString NOISE = noise();

  private Padding() {}

  private static ByteString noise() {
    byte[] bytes = new byte[12 << 20];
    new SplittableRandom(0).nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  /** Returns the short form of a name that is padded to a size. A small size is not padded. */
  static String of(String name, int bytes) {
    if (bytes <= TEXT_BYTES_MAX) {
      return bytes == 0 ? "" : name;
    }
    return name + "+" + bytes + ";";
  }

  static ByteString expand(String text) {
    ByteString head = ByteString.copyFromUtf8(text);
    Matcher form = SHORT_FORM.matcher(text);
    return form.matches() ? head.concat(padding(form)) : head;
  }

  /** Returns the short form. Fails the test if a byte of the padding is wrong. */
  static String shorten(ByteString bytes) {
    if (bytes.size() <= TEXT_BYTES_MAX) {
      return bytes.toStringUtf8();
    }
    String head = bytes.substring(0, TEXT_BYTES_MAX).toString(StandardCharsets.ISO_8859_1);
    Matcher form = SHORT_FORM.matcher(head);
    // Buffers are compared many times faster than byte strings.
    assertTrue(
        form.lookingAt()
            && padding(form)
                    .asReadOnlyByteBuffer()
                    .mismatch(bytes.substring(form.end()).asReadOnlyByteBuffer())
                < 0,
        () -> "nobody wrote these " + bytes.size() + " bytes: " + head);
    return form.group();
  }

  private static ByteString padding(Matcher form) {
    int offset = Math.floorMod(form.group().hashCode(), OFFSETS);
    return NOISE.substring(offset, offset + Integer.parseInt(form.group(1)) - form.end());
  }
}
