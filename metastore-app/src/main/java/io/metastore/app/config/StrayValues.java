package io.metastore.app.config;

import io.metastore.app.config.value.Setting;
import io.metastore.app.config.value.Setting.Refusal;
import io.metastore.backup.etcd.EtcdDirectory;
import io.metastore.raft.directory.MemberFolder;
import io.metastore.tools.terminal.SafeText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Rule for characters that environment files leave in a setting, and that hardly anybody means.
 * systemd keeps a comment behind a value, Docker keeps quotes, a shell keeps the line ends of
 * Windows, and only a shell expands variables. Stateless.
 */
final class StrayValues {
  private static final List<Map.Entry<String, String>> KINDS =
      List.of(
          Map.entry(
              "^~/|\\$[\\p{Alpha}{(]|\\{\\{",
              "a variable or a ~, which only a shell would replace"),
          Map.entry("^#|\\h[#;]|(^|\\h)//\\h", "what looks like a comment"),
          Map.entry("^\\h|\\h$", "a space at its beginning or end"),
          Map.entry("^[\"'`\\p{Pi}\\p{Pf}\\u201E]|[\"'`\\p{Pi}\\p{Pf}]$", "a quotation mark"),
          Map.entry("^=|[;,]$|^/.*\\\\$", "a separator at its beginning or end"));

  private StrayValues() {}

  /** Returns the first such thing in a text, as a noun. */
  private static Optional<String> in(String text) {
    return SafeText.invisibleIn(text)
        .or(
            () ->
                KINDS.stream()
                    .filter(kind -> Pattern.compile(kind.getKey()).matcher(text).find())
                    .map(Map.Entry::getValue)
                    .findFirst());
  }

  /** Returns a warning for each text or path with such characters. */
  static List<String> warnings(Resolution found) {
    List<String> warnings = new ArrayList<>();
    for (Setting<?> setting : Settings.all()) {
      Value value = found.value(setting);
      // The targets of backups have a check of their own, and may include a secret.
      if (value.given() && setting.group() != Setting.Group.BACKUPS) {
        in(value.text())
            .filter(stray -> isLiteral(setting, value.text()))
            .ifPresent(
                stray ->
                    warnings.add(
                        value.spelled() + ": the value is taken literally, and includes " + stray));
      }
    }
    return warnings;
  }

  private static boolean isLiteral(Setting<?> setting, String text) {
    try {
      Object parsed = setting.parser().parse(text);
      return parsed instanceof String || parsed instanceof Path;
    } catch (Refusal e) {
      return true;
    }
  }

  /** Returns the end of a refusal that names such characters; otherwise the empty text. */
  static String hint(String text) {
    return text.isBlank() ? "" : in(text).map(stray -> "; the value includes " + stray).orElse("");
  }

  /**
   * Refuses to begin empty in a directory with such a name. The data may be under the one meant.
   */
  static void requirePlainIfNew(Resolution found, Path named) throws ConfigException {
    Value value = found.value(found.present(Settings.DATA_DIR) ? Settings.DATA_DIR : Settings.NAME);
    Optional<String> stray = in(value.text());
    if (stray.isPresent() && !MemberFolder.hasMember(named) && !EtcdDirectory.isOne(named)) {
      throw value.refuse(
          "includes "
              + stray.get()
              + ", so this member would begin empty in a directory with that name: correct the value");
    }
  }
}
