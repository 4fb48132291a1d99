package io.metastore.tools.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.regex.Pattern;

/**
 * Tests for a field that is not encoded as the file's form says. An export that was trimmed has
 * lost the fields that announce Base64, and one that was edited has text among its Base64.
 * Stateless.
 */
final class Base64Text {
  private static final Pattern TEXT = Pattern.compile("[[^\\p{Cntrl}\\uFFFD]\\s]+");
  private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]+={0,2}");

  /** Only short ones, because longer Base64 has slashes by chance. */
  private static final Pattern WORDS =
      Pattern.compile("(?=.{0,63}$)([A-Z]?[a-z0-9/]+|[A-Z]+|/.*/.*)");

  private Base64Text() {}

  /** Returns true if a field is the Base64 of a text. */
  static boolean isEncoded(String field) {
    return TEXT.matcher(meaning(field)).matches();
  }

  /** Returns true if a field is Base64 as tools write it, perhaps in several lines. */
  static boolean isValid(String field) {
    return !meaning(field.replace("\n", "")).isEmpty();
  }

  /** Returns true if a field is a word, which may decode only by chance. */
  static boolean isWord(String field) {
    return WORDS.matcher(field).matches() && !isEncoded(field);
  }

  /** Returns the decoded text; empty unless it is Base64 exactly as tools write it. */
  private static String meaning(String text) {
    if (text.length() % 4 != 0 || !BASE64.matcher(text).matches()) {
      return "";
    }
    byte[] bytes = Base64.getDecoder().decode(text);
    return Base64.getEncoder().encodeToString(bytes).equals(text) ? new String(bytes, UTF_8) : "";
  }
}
