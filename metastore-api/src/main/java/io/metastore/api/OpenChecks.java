package io.metastore.api;

import io.metastore.api.host.Arguments;
import java.time.Duration;
import java.util.Objects;

/** Checks of the values in {@link OpenOptions}. Each failure names the option. Stateless. */
final class OpenChecks {
  /** Sockets take a multiple of the election timeout, as an int of milliseconds. */
  private static final int ELECTION_DAYS_MAX = 7;

  private OpenChecks() {}

  static void requireElectionTime(Duration time, String name) {
    Objects.requireNonNull(time, name);
    if (Arguments.positive(time, name).compareTo(Duration.ofDays(ELECTION_DAYS_MAX)) > 0) {
      throw new IllegalArgumentException(
          name + " must be at most " + ELECTION_DAYS_MAX + " days: " + time);
    }
  }

  static void requireNotNegative(int number, String name) {
    if (number < 0) {
      throw new IllegalArgumentException(name + " cannot be negative: " + number);
    }
  }

  static void requireAuthorities(TlsSource source) {
    if (source instanceof TlsSource.Pem files && files.authorities().isEmpty()) {
      throw new IllegalArgumentException("a member needs a file of trusted CAs: " + source);
    }
    if (source instanceof TlsSource.Pem files && !files.hasKey()) {
      throw new IllegalArgumentException(
          "a member needs a certificate and its key: use TlsSource.ofPem");
    }
  }

  static void requireOneLimit(Duration history, long revisions) {
    if (Objects.requireNonNull(history, "history").isNegative() || revisions < 0) {
      throw new IllegalArgumentException(
          "history cannot be negative: " + history + ", " + revisions + " revisions");
    }
    if (history.isPositive() && revisions > 0) {
      throw new IllegalArgumentException(
          "history is kept by time or by revisions, not by both: " + history + ", " + revisions);
    }
  }
}
