package io.metastore.tools.context;

import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parser of sizes such as {@code 512MiB}, {@code 1.5g} or {@code 536870912}. All units are powers
 * of 1024, as for the JVM, Docker and systemd.
 */
public final class SizeText {
  /** End of the message that refuses a text. */
  public static final String FORM = "must be a size such as 512MiB or 4GiB";

  private static final Pattern SIZE = Pattern.compile("(\\d+(?:\\.\\d+)?) ?(?:([kmgt])i?)?b?");

  private SizeText() {}

  /** Returns the whole bytes, at most {@link Long#MAX_VALUE}; empty if the text is no size. */
  public static OptionalLong parse(String text) {
    Matcher size = SIZE.matcher(text.strip().toLowerCase(Locale.ROOT));
    if (!size.matches()) {
      return OptionalLong.empty();
    }
    String unit = size.group(2);
    int power = unit == null ? 0 : 1 + "kmgt".indexOf(unit);
    return OptionalLong.of((long) Math.scalb(Double.parseDouble(size.group(1)), 10 * power));
  }

  /** Returns the end of the message that refuses a size for its amount. */
  public static String unitHint(String text) {
    return text.matches("(?is).*[kmgt].*") ? "" : "; without a unit it is bytes";
  }
}
