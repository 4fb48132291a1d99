package io.metastore.api.host;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Checks of arguments. Each error names the argument. */
public final class Arguments {
  /** Longest TTL that a store grants. */
  private static final long TTL_SECONDS_MAX = 9_000_000_000L;

  /** Longest time that is used. Sums of such times still fit a long in nanoseconds. */
  private static final Duration TIME_MAX = Duration.ofDays(36_500);

  private Arguments() {}

  public static <T> T present(T argument, String name) {
    return Objects.requireNonNull(argument, name + " must not be null");
  }

  public static String notEmpty(String argument, String name) {
    if (present(argument, name).isEmpty()) {
      throw new IllegalArgumentException(name + " must not be empty");
    }
    return argument;
  }

  public static Duration positive(Duration argument, String name) {
    if (!present(argument, name).isPositive()) {
      throw new IllegalArgumentException(name + " must be positive: " + argument);
    }
    return argument;
  }

  /** Returns a positive time, shortened to 100 years if it is longer. */
  public static Duration limited(Duration time, String name) {
    Objects.requireNonNull(time, name);
    return positive(time, name).compareTo(TIME_MAX) > 0 ? TIME_MAX : time;
  }

  /** Returns a TTL rounded up to whole seconds, the unit of leases. */
  public static Duration ttl(Duration ttl) {
    if (positive(ttl, "ttl").compareTo(Duration.ofSeconds(TTL_SECONDS_MAX)) > 0) {
      throw new IllegalArgumentException(
          "ttl must be at most " + TTL_SECONDS_MAX + " seconds: " + ttl);
    }
    return Duration.ofSeconds(ttl.toSeconds() + (ttl.toNanosPart() > 0 ? 1 : 0));
  }

  /** Returns a timeout in nanoseconds. As in the JDK, a negative one means not to wait. */
  public static long timeoutNanos(Duration timeout) {
    return Math.max(0, TimeUnit.NANOSECONDS.convert(present(timeout, "timeout")));
  }
}
