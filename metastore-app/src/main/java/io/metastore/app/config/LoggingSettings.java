package io.metastore.app.config;

import static io.metastore.app.config.value.Setting.Group.LOGGING;

import io.metastore.app.config.value.LogFormat;
import io.metastore.app.config.value.LogLevel;
import io.metastore.app.config.value.LogRotation;
import io.metastore.app.config.value.Parsers;
import io.metastore.app.config.value.Setting;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Settings of the log of the process. */
final class LoggingSettings {
  static final Setting<LogLevel> LOG_LEVEL =
      new Setting<>(
          "log-level",
          LOGGING,
          "level",
          "info",
          Parsers.logLevel(),
          "Minimum level of the messages: debug, info, warn or error.");
  static final Setting<LogFormat> LOG_FORMAT =
      new Setting<>(
          "log-format",
          LOGGING,
          "format",
          "console",
          Parsers.oneOf(LogFormat.class),
          "Format of the log: console for people, json for programs (one object per line).");
  static final Setting<List<String>> LOG_OUTPUTS =
      new Setting<>(
          "log-outputs",
          LOGGING,
          "outputs",
          "stderr",
          Parsers.logOutputs(),
          "Where the log goes: stderr, stdout, and files, separated by commas.");
  static final Setting<Boolean> ENABLE_LOG_ROTATION =
      new Setting<>(
          "enable-log-rotation",
          LOGGING,
          Setting.BOOLEAN,
          "false",
          text -> !text.isBlank() && Parsers.bool().parse(text),
          "Rotate the files of --log-outputs.");
  static final Setting<LogRotation> LOG_ROTATION_CONFIG =
      new Setting<>(
          "log-rotation-config-json",
          LOGGING,
          "json",
          "{\"maxsize\":100}",
          LogRotation::parse,
          "Rules of the rotation: maxsize in MiB, maxage in days, maxbackups, localtime and compress."
              + " By default all old files are kept.");
  static final Setting<Duration> WARNING_APPLY_DURATION =
      new Setting<>(
          "warning-apply-duration",
          LOGGING,
          "duration",
          SlowRequestLimits.DEFAULTS.storeMax().toMillis() + "ms",
          Parsers.duration(Duration.ZERO),
          "Log a request for keys as slow if the store takes longer than this to answer it.");
  static final Setting<Duration> WARNING_UNARY_REQUEST_DURATION =
      new Setting<>(
          "warning-unary-request-duration",
          LOGGING,
          "duration",
          SlowRequestLimits.DEFAULTS.totalMax().toMillis() + "ms",
          Parsers.duration(Duration.ZERO),
          "Log a request as slow if it takes longer than this, with waiting and sending.");

  static final List<Setting<?>> ALL =
      List.of(
          LOG_LEVEL,
          LOG_FORMAT,
          LOG_OUTPUTS,
          ENABLE_LOG_ROTATION,
          LOG_ROTATION_CONFIG,
          WARNING_APPLY_DURATION,
          WARNING_UNARY_REQUEST_DURATION);

  private LoggingSettings() {}

  static @Nullable LogRotation rotation(Resolution found) throws ConfigException {
    return found.get(ENABLE_LOG_ROTATION) ? found.get(LOG_ROTATION_CONFIG) : null;
  }

  static List<String> warnings(Resolution found) throws ConfigException {
    return found.get(ENABLE_LOG_ROTATION)
            && List.of("stderr", "stdout").containsAll(found.get(LOG_OUTPUTS))
        ? List.of(
            found.value(ENABLE_LOG_ROTATION).spelled()
                + " has no effect: --log-outputs names no file")
        : List.of();
  }

  static SlowRequestLimits slowRequests(Resolution found) throws ConfigException {
    return new SlowRequestLimits(
        limit(found, WARNING_APPLY_DURATION), limit(found, WARNING_UNARY_REQUEST_DURATION));
  }

  /** Zero stands for the default. Generated files for etcd have it for what nobody has set. */
  private static Duration limit(Resolution found, Setting<Duration> setting)
      throws ConfigException {
    Duration limit = found.get(setting);
    return limit.isZero() ? Resolution.ofDefaults().get(setting) : limit;
  }
}
