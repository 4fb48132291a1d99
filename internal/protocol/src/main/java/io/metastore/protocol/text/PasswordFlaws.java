package io.metastore.protocol.text;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What an editor or a person leaves around a password in a file. A login sends the text as it is,
 * because a password may have all of these. Stateless.
 */
public final class PasswordFlaws {
  private static final List<Map.Entry<String, String>> KINDS =
      List.of(
          // A generated password may have these signs anywhere, but it has no spaces.
          Map.entry("^(#|;|//).*\\h|\\h(#|;|//)", "what looks like a comment"),
          Map.entry("^\\h|\\h\\z", "a space before or after the password"),
          Map.entry(
              "^(([\"'`]).*\\2|[\\p{Pi}\\p{Pf}\\u201E].*[\\p{Pi}\\p{Pf}])\\z",
              "quotation marks around the password"),
          Map.entry("[\\p{Cc}\\p{Cf}\\p{Z}&&[^ \\t]]", "a line break or an invisible character"),
          Map.entry("^\\z", "no password"));

  private PasswordFlaws() {}

  /** Returns the first such thing in a text, as a noun that does not show the text. */
  public static Optional<String> in(String text) {
    return KINDS.stream()
        .filter(kind -> Pattern.compile(kind.getKey()).matcher(text).find())
        .map(Map.Entry::getValue)
        .findFirst();
  }

  /** Returns the end of the message for a refused login; empty if its text has no such thing. */
  public static String hint(String text) {
    return in(text).map(flaw -> " (the text that was sent has " + flaw + ")").orElse("");
  }
}
