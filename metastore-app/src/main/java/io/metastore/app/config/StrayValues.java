package io.metastore.app.config;

import io.metastore.app.config.value.Setting;
import io.metastore.app.config.value.Setting.Refusal;
import io.metastore.backup.etcd.EtcdDirectory;
import io.metastore.raft.directory.MemberFolder;
import io.metastore.tools.terminal.StrayCharacters;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Check for settings with {@link StrayCharacters}. systemd keeps a comment behind a value, Docker
 * keeps quotes, a shell keeps the line ends of Windows, and only a shell expands variables.
 * Stateless.
 */
final class StrayValues {
  private static final Pattern UNEXPANDED = Pattern.compile("^~/|\\$[\\p{Alpha}{(]|\\{\\{");
  private static final Pattern SEPARATOR = Pattern.compile("^=|[;,\\\\]$");

  private StrayValues() {}

  /** Returns a warning for each setting in which such characters make a difference. */
  static List<String> warnings(Resolution found) {
    List<String> warnings = new ArrayList<>();
    for (Setting<?> setting : Settings.all()) {
      Value value = found.value(setting);
      // The targets of backups have a check of their own, and may include a secret.
      if (value.given() && setting.group() != Setting.Group.BACKUPS) {
        stray(value.text())
            .filter(stray -> counts(setting, value.text()))
            .ifPresent(
                stray ->
                    warnings.add(
                        value.spelled() + ": the value is taken literally, and includes " + stray));
      }
    }
    return warnings;
  }

  /** Returns the end of a refusal that such characters have caused; otherwise the empty text. */
  static String hint(Setting<?> setting, String text) {
    Optional<String> stray = StrayCharacters.in(text);
    if (stray.isEmpty() || text.isBlank()) {
      return "";
    }
    try {
      setting.parser().parse(StrayCharacters.without(text));
      return "; the value includes " + stray.get();
    } catch (Refusal e) {
      return "";
    }
  }

  private static Optional<String> stray(String text) {
    if (UNEXPANDED.matcher(text).find()) {
      return Optional.of("a variable or a ~, which only a shell would replace");
    }
    return StrayCharacters.in(text)
        .or(
            () ->
                SEPARATOR.matcher(text).results().findFirst().map(one -> "a stray " + one.group()));
  }

  private static String meant(String text) {
    String bare = SEPARATOR.matcher(StrayCharacters.without(text)).replaceAll("");
    return StrayCharacters.without(bare);
  }

  /** Returns false if the setting's parser passes over the characters. */
  private static boolean counts(Setting<?> setting, String text) {
    try {
      return UNEXPANDED.matcher(text).find()
          || !Objects.equals(setting.parser().parse(text), setting.parser().parse(meant(text)));
    } catch (Refusal e) {
      return true;
    }
  }

  /** Refuses to begin empty if the data directory without such characters has data. */
  static void requireNoDataBeside(Resolution found, Path named, Dialect dialect)
      throws ConfigException {
    boolean given = found.present(Settings.DATA_DIR);
    Value value = found.value(given ? Settings.DATA_DIR : Settings.NAME);
    Optional<String> stray = stray(value.text());
    if (stray.isEmpty() || hasData(named)) {
      return;
    }
    String text = meant(value.text());
    if (!given || text.isEmpty()) {
      text = meant(found.value(Settings.NAME).text()) + dialect.suffix();
    }
    Path meant;
    try {
      meant =
          Resolution.absolute(
              Path.of(
                  text.startsWith("~/")
                      ? System.getProperty("user.home") + text.substring(1)
                      : text));
    } catch (InvalidPathException e) {
      return;
    }
    if (hasData(meant)) {
      throw value.refuse(
          "includes %s, so this member would begin empty, although %s has data: correct the value"
              .formatted(stray.get(), meant));
    }
  }

  private static boolean hasData(Path directory) {
    return MemberFolder.hasMember(directory) || EtcdDirectory.isOne(directory);
  }
}
