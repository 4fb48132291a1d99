package io.metastore.api.file;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Quoting of paths and other words in the commands that messages suggest. Stateless. */
public final class ShellWords {
  /** zsh expands a word that begins with an equals sign. */
  private static final Pattern PLAIN = Pattern.compile("(?!=)[\\w@%+=:,./-]+");

  /**
   * What must stand outside single quotes: the quote, a backslash that fish would take for an
   * escape, and the characters that a message does not show as they are.
   */
  private static final Pattern UNQUOTABLE =
      Pattern.compile("('|\\\\(?![^\\\\'\\p{C}\\p{Zl}\\p{Zp}]))|[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

  private ShellWords() {}

  /** Returns a word as a shell needs it. */
  public static String quoted(String word) {
    if (PLAIN.matcher(word).matches()) {
      return word;
    }
    String inside =
        UNQUOTABLE
            .matcher(word)
            .replaceAll(
                found ->
                    Matcher.quoteReplacement(
                        found.group(1) != null
                            ? "'\\" + found.group() + "'"
                            : "'$'" + escapes(found.group()) + "''"));
    return "'" + inside + "'";
  }

  /** Returns a flag with its value, as a shell needs it. */
  public static String flag(String name, Object value) {
    return name + "=" + quoted(value.toString());
  }

  private static String escapes(String text) {
    return HexFormat.of().withPrefix("\\x").formatHex(text.getBytes(StandardCharsets.UTF_8));
  }
}
