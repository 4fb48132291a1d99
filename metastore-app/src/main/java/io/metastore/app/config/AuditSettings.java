package io.metastore.app.config;

import static io.metastore.app.config.value.Setting.Group.AUDIT;

import io.metastore.app.config.value.Parsers;
import io.metastore.app.config.value.Setting;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Table of the settings of the audit log. */
final class AuditSettings {
  private static final Setting<Path> FILE =
      new Setting<>(
          "audit-log",
          AUDIT,
          "path",
          "",
          Parsers.path(),
          "File with a JSON line for each login, refusal and administrative action. Default: none");
  private static final Setting<List<String>> PREFIXES =
      new Setting<>(
          "audit-log-prefixes",
          AUDIT,
          "prefixes",
          "",
          true,
          AuditSettings::prefixes,
          "Also log writes below these prefixes, separated by commas; * for all. Default: none");
  private static final Setting<Long> MAX_SIZE =
      new Setting<>(
          "audit-log-max-size",
          AUDIT,
          "size",
          "100MiB",
          Parsers.size(1L << 20, 1L << 40),
          "Size at which the file is rotated.");
  private static final Setting<Integer> KEEP =
      new Setting<>(
          "audit-log-keep",
          AUDIT,
          "count",
          "10",
          Parsers.number(1, 20),
          "Number of rotated files that are kept, at most 20.");

  static final List<Setting<?>> ALL = List.of(FILE, PREFIXES, MAX_SIZE, KEEP);

  private AuditSettings() {}

  private static List<String> prefixes(String text) throws Setting.Refusal {
    List<String> prefixes = Stream.of(text.split(",", -1)).map(String::strip).toList();
    if (prefixes.stream().anyMatch(prefix -> prefix.isEmpty() || prefix.matches(".+[*]"))) {
      throw new Setting.Refusal("must be prefixes such as /app/,/db/, or * alone for all keys");
    }
    return prefixes.contains("*") ? List.of("") : prefixes;
  }

  static Optional<AuditOptions> options(Resolution found) throws ConfigException {
    if (found.present(FILE)) {
      if (found.get(FILE).toString().matches("(?i)-|stdout|stderr|true|false|on|off|none")) {
        throw found.value(FILE).refuse("must be a path, such as audit.log or /dev/stdout");
      }
      Path file = Resolution.absolute(found.get(FILE));
      List<String> prefixes = found.value(PREFIXES).given() ? found.get(PREFIXES) : List.of();
      return Optional.of(new AuditOptions(file, prefixes, found.get(MAX_SIZE), found.get(KEEP)));
    }
    for (Setting<?> setting : List.of(PREFIXES, MAX_SIZE, KEEP)) {
      if (found.value(setting).given()) {
        throw found.value(setting).refuse("needs --audit-log, the file for the lines");
      }
    }
    return Optional.empty();
  }
}
