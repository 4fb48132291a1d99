package io.metastore.protocol;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;

/** Times as microseconds since 1970, which is how messages and stores have them. Stateless. */
public final class EpochMicros {
  private EpochMicros() {}

  /** Returns the number for a time, or the nearest one that there is. */
  public static long of(Instant time) {
    return TimeUnit.MICROSECONDS.convert(Duration.ofSeconds(time.getEpochSecond(), time.getNano()));
  }

  /** Returns the time for a number. */
  public static Instant toInstant(long micros) {
    return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
  }
}
