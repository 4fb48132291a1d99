package io.metastore.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reader of the end of a signed token (JWT), which expires however often it is used. */
final class TokenLife {
  private static final Pattern SIGNED = Pattern.compile("[\\w-]+\\.([\\w-]+)\\.[\\w-]+");
  private static final Pattern EXPIRY = Pattern.compile("[{,]\\s*\"exp\"\\s*:\\s*(\\d{1,12})\\b");

  /** With less than this, the clock of this machine is probably ahead of the server's. */
  private static final Duration HALF_MIN = Duration.ofSeconds(1);

  private TokenLife() {}

  /** Returns half of the time that a token has left; empty if that time is unknown. */
  static Optional<Duration> half(String token, Instant now) {
    Matcher signed = SIGNED.matcher(token);
    // Base64 has no text of such a length.
    if (!signed.matches() || signed.group(1).length() % 4 == 1) {
      return Optional.empty();
    }
    byte[] claims = Base64.getUrlDecoder().decode(signed.group(1));
    Matcher expiry = EXPIRY.matcher(new String(claims, StandardCharsets.UTF_8));
    if (!expiry.find()) {
      return Optional.empty();
    }
    Instant end = Instant.ofEpochSecond(Long.parseLong(expiry.group(1)));
    return Optional.of(Duration.between(now, end).dividedBy(2))
        .filter(half -> half.compareTo(HALF_MIN) >= 0);
  }
}
