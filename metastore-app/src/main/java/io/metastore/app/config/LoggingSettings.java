package io.metastore.app.config;

import static io.metastore.app.config.value.Setting.Group.LOGGING;

import io.metastore.app.config.value.LogFormat;
import io.metastore.app.config.value.LogLevel;
import io.metastore.app.config.value.Parsers;
import io.metastore.app.config.value.Setting;
import java.util.List;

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

  static final List<Setting<?>> ALL = List.of(LOG_LEVEL, LOG_FORMAT, LOG_OUTPUTS);

  private LoggingSettings() {}
}
