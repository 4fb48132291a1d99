package io.metastore.app.config;

import static java.util.Map.entry;

import io.metastore.app.config.value.GoNumber;
import io.metastore.app.config.value.Setting;
import io.metastore.app.config.value.Setting.Refusal;
import io.metastore.tools.context.DurationText;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Table of values that etcd starts with although a setting does not allow them, and of the values
 * that are used instead. Where etcd has a substitute, it is the same one. Elsewhere it is the
 * nearest value that is allowed.
 */
final class Substitutes {
  private interface Rule extends Function<String, Optional<String>> {}

  private static final List<Map.Entry<Setting<?>, Rule>> TABLE =
      List.of(
          entry(Settings.METRICS, Substitutes::metrics),
          entry(Settings.ELECTION_TIMEOUT, number(5, 9, 10)),
          entry(Settings.MAX_LEARNERS, number(Long.MIN_VALUE, -1, 0)),
          entry(Settings.MAX_LEARNERS, above(Settings.LEARNERS_MAX)),
          entry(Settings.MAX_REQUEST_BYTES, number(0, 1023, 1024)),
          entry(Settings.MAX_REQUEST_BYTES, above(Settings.REQUEST_BYTES_MAX)),
          entry(Settings.MAX_TXN_OPS, number(0, 0, 1)),
          entry(Settings.MAX_TXN_OPS, above(Settings.TXN_OPS_MAX)),
          entry(Settings.WATCH_PROGRESS_NOTIFY_INTERVAL, shorter(Duration.ofNanos(1), "10m")),
          entry(Settings.WATCH_PROGRESS_NOTIFY_INTERVAL, shorter(Duration.ofMillis(100), "100ms")),
          entry(ConnectionSettings.MAX_CONCURRENT_STREAMS, number(0, 0, 0xFFFF_FFFFL)),
          entry(ConnectionSettings.GRPC_KEEPALIVE_MIN_TIME, shorter(Duration.ZERO, "0s")),
          entry(ConnectionSettings.GRPC_KEEPALIVE_INTERVAL, shorter(Duration.ZERO, "0s")),
          entry(ConnectionSettings.GRPC_KEEPALIVE_TIMEOUT, shorter(Duration.ofMillis(1), "20s")),
          defaultIfRefused(LoggingSettings.LOG_ROTATION_CONFIG),
          defaultIfRefused(LoggingSettings.WARNING_APPLY_DURATION),
          defaultIfRefused(LoggingSettings.WARNING_UNARY_REQUEST_DURATION),
          entry(CorruptionSettings.CORRUPT_CHECK_TIME, shorter(Duration.ZERO, "0s")),
          entry(TlsSettings.SELF_SIGNED_CERT_VALIDITY, number(0, 0, 1)),
          entry(TlsSettings.SELF_SIGNED_CERT_VALIDITY, above(100)),
          entry(AuthSettings.AUTH_TOKEN, Substitutes::simpleToken),
          entry(AuthSettings.AUTH_TOKEN_TTL, number(0, 0, 300)),
          entry(AuthSettings.AUTH_TOKEN_TTL, above(1_000_000_000)),
          entry(AuthSettings.BCRYPT_COST, number(0, 3, 10)),
          entry(AuthSettings.BCRYPT_COST, number(32, Long.MAX_VALUE, 10)));

  private Substitutes() {}

  /** Returns the value to use instead of a text; empty if the text is used, or refused. */
  static Optional<String> of(Setting<?> setting, String text) {
    return TABLE.stream()
        .filter(row -> row.getKey().equals(setting))
        .flatMap(row -> row.getValue().apply(text).stream())
        .findFirst();
  }

  private static Optional<String> metrics(String text) {
    return Optional.of("basic").filter(basic -> !text.matches("(?i)basic|extensive"));
  }

  /** Simple tokens have no options, and etcd does not look at any. */
  private static Optional<String> simpleToken(String text) {
    return Optional.of("simple").filter(simple -> text.matches("simple(,[^,=]*=[^,=]*)+"));
  }

  /** Returns the rule for a flag that earlier releases accept with any value. */
  private static Map.Entry<Setting<?>, Rule> defaultIfRefused(Setting<?> setting) {
    return entry(
        setting,
        text -> {
          try {
            setting.parser().parse(text);
            return Optional.empty();
          } catch (Refusal e) {
            return Optional.of(setting.fallback());
          }
        });
  }

  private static Rule number(long from, long to, long substitute) {
    return text ->
        GoNumber.parse(text)
            .map(number -> number.min(BigInteger.valueOf(Long.MAX_VALUE)).longValue())
            .filter(number -> number >= from && number <= to)
            .map(number -> Long.toString(substitute));
  }

  private static Rule above(long max) {
    return number(max + 1, Long.MAX_VALUE, max);
  }

  private static Rule shorter(Duration min, String substitute) {
    return text ->
        DurationText.parse(text.strip())
            .filter(found -> found.compareTo(min) < 0)
            .map(found -> substitute);
  }
}
