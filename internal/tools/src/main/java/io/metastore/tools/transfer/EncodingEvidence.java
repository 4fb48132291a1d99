package io.metastore.tools.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.metastore.tools.transfer.FileTokens.Token;
import java.util.Base64;
import java.util.regex.Pattern;

/**
 * Signs that the keys, or the values, of a file are not encoded as the file's form says. An export
 * that was trimmed has lost the fields that announce Base64, and one that was edited has text among
 * its Base64. Belongs to one thread.
 */
final class EncodingEvidence {
  private static final Pattern TEXT = Pattern.compile("[[^\\p{Cntrl}\\uFFFD]\\s]+");
  private static final Pattern PATH = Pattern.compile("/[\\w\\p{L}]");
  private static final Pattern WORDS = Pattern.compile("[A-Z]?[a-z0-9/]+|[A-Z]+|/.*/.*");

  private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]+={0,2}");

  /** Longer Base64 has slashes by chance. */
  private static final int WORD_CHARS_MAX = 64;

  private long literal;
  private long encoded;
  private long encodedPaths;
  private long decoded;
  private long firstEncodedLine;
  private long firstTypedLine;

  /** Notes a field that is taken as text. */
  void literal(Token field) {
    if (field.text().isEmpty()) {
      return;
    }
    literal++;
    String meaning = meaning(field.text());
    if (TEXT.matcher(meaning).matches() || (!meaning.isEmpty() && field.text().endsWith("="))) {
      if (encoded++ == 0) {
        firstEncodedLine = field.line();
      }
      encodedPaths += PATH.matcher(meaning).lookingAt() ? 1 : 0;
    }
  }

  /** Notes a field that is decoded although its name does not say so. */
  void decoded(Token field) {
    decoded++;
    String text = field.text();
    if (firstTypedLine == 0 && !text.isEmpty()) {
      String meaning = meaning(text.replace("\n", ""));
      boolean word = text.length() < WORD_CHARS_MAX && WORDS.matcher(text).matches();
      if (meaning.isEmpty() || (word && !TEXT.matcher(meaning).matches())) {
        firstTypedLine = field.line();
      }
    }
  }

  /** Returns the decoded text; empty unless it is Base64 exactly as tools write it. */
  private static String meaning(String text) {
    if (text.length() % 4 != 0 || !BASE64.matcher(text).matches()) {
      return "";
    }
    byte[] bytes = Base64.getDecoder().decode(text);
    return Base64.getEncoder().encodeToString(bytes).equals(text) ? new String(bytes, UTF_8) : "";
  }

  /**
   * Returns the first line with Base64 that is taken as text, if that is no exception in the file;
   * otherwise 0.
   */
  long encodedLine() {
    return 2 * encoded >= literal || decoded > 0 ? firstEncodedLine : 0;
  }

  /** Returns true if most fields that are taken as text are paths in Base64. */
  boolean hasEncodedPaths() {
    return 2 * encodedPaths > literal;
  }

  /** Returns the first line with text that is taken as Base64; 0 without one. */
  long typedLine() {
    return firstTypedLine;
  }
}
