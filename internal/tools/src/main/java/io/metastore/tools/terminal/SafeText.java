package io.metastore.tools.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.metastore.api.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Text that cannot control a terminal. Control characters, invisible characters such as those that
 * reverse the direction of writing, and bytes that are not UTF-8 become escapes: {@code \n}, {@code
 * \r}, {@code \t}, or {@code \xNN} for each byte. Stateless.
 */
public final class SafeText {
  private static final Pattern ESCAPE = Pattern.compile("\\\\(x\\p{XDigit}{2}|[nrt\\\\])?");
  private static final Pattern INVISIBLE =
      Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Z}\\u034F\\u2800\\u3164\\uFE00-\\uFE0F&&[^ \\t]]");
  private static final int ZERO_WIDTH_NON_JOINER = 0x200c;
  private static final int ZERO_WIDTH_JOINER = 0x200d;

  private SafeText() {}

  /** Returns the first invisible character of a text, as a noun. */
  public static Optional<String> invisibleIn(String text) {
    Matcher found = INVISIBLE.matcher(text);
    if (!found.find()) {
      return Optional.empty();
    }
    int character = text.codePointAt(found.start());
    return Optional.of(
        character == '\r'
            ? "a carriage return, as in a file from Windows"
            : "the invisible character U+%04X".formatted(character));
  }

  /** Returns the end of a syntax error, which names an invisible character of the file, if any. */
  public static String invisibleHint(String file) {
    return invisibleIn(file.replaceAll("[\r\n]", ""))
        .map(one -> "; the file has " + one)
        .orElse("");
  }

  /** Returns a text as one line. */
  public static String of(String text) {
    return of(Bytes.of(text));
  }

  /** Returns bytes as one line. */
  public static String of(Bytes bytes) {
    return escape(bytes, c -> !isSafe(c));
  }

  /** Returns a key as one line, from which {@link #unescape} gets the same bytes. */
  public static String key(Bytes key) {
    return escape(key, c -> c == '\\' || !isSafe(c));
  }

  /** Returns a value with its line feeds and tabs. */
  public static String lines(Bytes value) {
    return escape(value, c -> c != '\n' && c != '\t' && !isSafe(c));
  }

  /** Returns a JSON document of one line with the same meaning. */
  public static String json(String document) {
    StringBuilder safe = new StringBuilder(document.length());
    for (int i = 0; i < document.length(); i++) {
      char c = document.charAt(i);
      if (isSafe(c)) {
        safe.append(c);
      } else {
        safe.append("\\u").append(HexFormat.of().toHexDigits(c));
      }
    }
    return safe.toString();
  }

  /** Returns the text of bytes; empty if they are not UTF-8. */
  public static Optional<String> utf8(Bytes bytes) {
    try {
      return Optional.of(UTF_8.newDecoder().decode(bytes.asByteBuffer()).toString());
    } catch (CharacterCodingException e) {
      return Optional.empty();
    }
  }

  /** Returns true if a terminal only shows this character. */
  public static boolean isSafe(int codePoint) {
    return switch (Character.getType(codePoint)) {
      case Character.CONTROL,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR,
          Character.SURROGATE ->
          false;
      // Some scripts and emoji are not readable without the joiners.
      case Character.FORMAT -> codePoint == ZERO_WIDTH_JOINER || codePoint == ZERO_WIDTH_NON_JOINER;
      default -> true;
    };
  }

  /** Returns the bytes of a text with escapes. */
  public static Bytes unescape(String text) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    Matcher escape = ESCAPE.matcher(text);
    int end = 0;
    while (escape.find()) {
      bytes.writeBytes(text.substring(end, escape.start()).getBytes(UTF_8));
      end = escape.end();
      String code = escape.group(1);
      if (code == null) {
        throw CommandFailure.usage(text + ": the escapes are \\n, \\r, \\t, \\\\ and \\xNN");
      }
      bytes.write(
          code.length() == 1
              ? "\n\r\t\\".charAt("nrt\\".indexOf(code))
              : HexFormat.fromHexDigits(code.substring(1)));
    }
    bytes.writeBytes(text.substring(end).getBytes(UTF_8));
    return Bytes.copyOf(bytes.toByteArray());
  }

  private static String escape(Bytes bytes, Predicate<Integer> escaped) {
    StringBuilder text = new StringBuilder(bytes.size());
    CharsetDecoder decoder = UTF_8.newDecoder();
    ByteBuffer in = bytes.asByteBuffer();
    CharBuffer chars = CharBuffer.allocate(Math.min(bytes.size(), 4096) + 1);
    while (in.hasRemaining()) {
      CoderResult result = decoder.decode(in, chars.clear(), true);
      chars.flip().codePoints().forEach(c -> append(text, c, escaped.test(c)));
      if (result.isError()) {
        appendByte(text, in.get());
      }
    }
    return text.toString();
  }

  private static void append(StringBuilder text, int codePoint, boolean escaped) {
    int letter = "\n\r\t\\".indexOf(codePoint);
    if (!escaped) {
      text.appendCodePoint(codePoint);
    } else if (letter >= 0) {
      text.append('\\').append("nrt\\".charAt(letter));
    } else {
      for (byte part : Character.toString(codePoint).getBytes(UTF_8)) {
        appendByte(text, part);
      }
    }
  }

  private static void appendByte(StringBuilder text, byte value) {
    text.append("\\x").append(HexFormat.of().toHexDigits(value));
  }
}
