package io.metastore.app.cli;

import io.metastore.app.config.value.Setting;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Maker of the flags for settings, and reader of their values. */
final class SettingFlags {
  private SettingFlags() {}

  /** Returns the flag of a setting, with its help text. */
  static OptionSpec of(Setting<?> setting, int order) {
    String help = setting.help().replace("%", "%%");
    String fallback =
        setting.fallback().isEmpty() ? "" : "Default: " + setting.fallback().replace("%", "%%");
    // A URL is on a line of its own, because picocli would break it after the colon.
    String[] description =
        fallback.contains("://")
            ? new String[] {help, fallback}
            : new String[] {(help + " " + fallback).strip()};
    return values(setting.flag(), setting.isBoolean())
        .paramLabel("<" + setting.label() + ">")
        .order(order)
        .description(description)
        .build();
  }

  /**
   * Returns a flag with a list of values. As in Go, a flag may be repeated and the last one counts.
   */
  static OptionSpec.Builder values(String flag, boolean isBoolean) {
    OptionSpec.Builder option =
        OptionSpec.builder(flag).type(List.class).auxiliaryTypes(String.class);
    return isBoolean ? option.arity("0..1").fallbackValue("true") : option.arity("1");
  }

  /** Returns the values of the given flags by the names of the settings. */
  static Map<String, List<String>> given(CommandSpec command) {
    Map<String, List<String>> given = new HashMap<>();
    for (OptionSpec option : command.options()) {
      if (option.type().equals(List.class)) {
        List<String> values = option.getValue();
        if (values != null) {
          given.put(option.longestName().substring("--".length()), values);
        }
      }
    }
    return given;
  }
}
