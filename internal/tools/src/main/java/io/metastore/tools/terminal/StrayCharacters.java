package io.metastore.tools.terminal;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Characters that editors, pasting and environment files leave in a value, and that hardly anybody
 * means. They stay part of the value, because data may exist under it. Stateless.
 */
public final class StrayCharacters {
  private static final Pattern INVISIBLE =
      Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Z}\\u034F\\u2800\\u3164\\uFE00-\\uFE0F&&[^ \\t]]");
  private static final Pattern COMMENT = Pattern.compile("(?s)(^#|\\h[#;]|(^|\\h)//\\h).*");
  private static final Pattern QUOTE =
      Pattern.compile("^[\"'`\\p{Pi}\\p{Pf}\\u201E]+|[\"'`\\p{Pi}\\p{Pf}]+$");

  private StrayCharacters() {}

  /** Returns the first such thing in a text, as a noun. It does not show the text. */
  public static Optional<String> in(String text) {
    Optional<String> invisible = invisibleIn(text);
    if (invisible.isPresent()) {
      return invisible;
    }
    if (COMMENT.matcher(text).find()) {
      return Optional.of("what looks like a comment");
    }
    if (!text.equals(text.strip())) {
      return Optional.of("a space at its beginning or end");
    }
    return QUOTE.matcher(text).find() ? Optional.of("a quotation mark") : Optional.empty();
  }

  /** Returns the first invisible character of a text, as a noun. */
  static Optional<String> invisibleIn(String text) {
    return INVISIBLE
        .matcher(text)
        .results()
        .findFirst()
        .map(found -> text.codePointAt(found.start()))
        .map(
            character ->
                character == '\r'
                    ? "a carriage return, as in a file from Windows"
                    : "the invisible character U+%04X".formatted(character));
  }

  /** Returns a text as it was probably meant. */
  public static String without(String text) {
    String line = text.strip().lines().findFirst().orElse("");
    String visible = INVISIBLE.matcher(COMMENT.matcher(line).replaceFirst("")).replaceAll("");
    return QUOTE.matcher(visible.strip()).replaceAll("").strip();
  }
}
