package io.metastore.app.config.value;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parser of whole numbers as etcd's flags and its file take them: {@code 1_000}, {@code 0x3e8},
 * {@code 01750} (octal), and {@code 1e+03}, which is how templates print large numbers.
 */
public final class GoNumber {
  private static final Pattern INTEGER =
      Pattern.compile("([-+]?)(?:0x([0-9a-f]+)|0o?([0-7]+)|0b([01]+))");

  /** The exponent is short, so that no number fills the memory. */
  private static final Pattern DECIMAL =
      Pattern.compile("[-+]?(\\.[0-9]+|[0-9]+(\\.[0-9]*)?)(e[-+]?[0-9]{1,3})?");

  private GoNumber() {}

  /** Returns the number; empty if the text is none, or has a fraction. */
  public static Optional<BigInteger> parse(String text) {
    String digits = text.strip().replace("_", "").toLowerCase(Locale.ROOT);
    Matcher integer = INTEGER.matcher(digits);
    if (integer.matches()) {
      String sign = integer.group(1);
      if (integer.group(2) != null) {
        return Optional.of(new BigInteger(sign + integer.group(2), 16));
      }
      return Optional.of(
          integer.group(3) != null
              ? new BigInteger(sign + integer.group(3), 8)
              : new BigInteger(sign + integer.group(4), 2));
    }
    if (!DECIMAL.matcher(digits).matches()) {
      return Optional.empty();
    }
    BigDecimal number = new BigDecimal(digits).stripTrailingZeros();
    return number.scale() <= 0 ? Optional.of(number.toBigInteger()) : Optional.empty();
  }
}
