package io.metastore.app.config;

import io.metastore.app.config.value.GoNumber;
import io.metastore.app.config.value.Parsers;
import io.metastore.app.config.value.Setting;
import io.metastore.app.config.value.Setting.Refusal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Interpreter of the values that an operator gave: it brings what etcd accepts into the form that
 * the parser of the setting takes, and collects warnings. For one thread.
 */
final class GivenValues {
  /**
   * Lists in which etcd passes over an empty item, as after the last comma of a template's loop.
   */
  private static final List<Setting<?>> LOOSE_LISTS =
      List.of(Settings.INITIAL_CLUSTER, FeatureGates.FEATURE_GATES, LoggingSettings.LOG_OUTPUTS);

  /**
   * Settings whose default may be another member, or another cluster, than the one that is meant.
   */
  private static final List<Setting<?>> NOT_EMPTY_AS_A_RULE =
      List.of(
          Settings.NAME,
          Settings.DATA_DIR,
          Settings.INITIAL_CLUSTER,
          AutoClusterSettings.ADDRESSES,
          Settings.CONFIG_FILE);

  /** Labels of the settings that are whole numbers. */
  private static final Set<String> NUMBERS =
      Set.of("count", "bytes", "ms", "seconds", "years", "number");

  private final List<String> warnings = new ArrayList<>();
  private final Dialect dialect;

  GivenValues(Dialect dialect) {
    this.dialect = dialect;
  }

  /** Returns the warnings so far, one line each. */
  List<String> warnings() {
    return List.copyOf(warnings);
  }

  /**
   * Returns the value that counts for a setting, or for a flag of etcd.
   *
   * @param inFile true if the value is from the configuration file
   */
  Value interpret(String name, Value given, boolean inFile) {
    Optional<Setting<?>> found = Settings.named(name);
    if (found.map(Setting::isBoolean).orElse(EtcdFlags.isBoolean(name))) {
      return bool(given);
    }
    if (found.isEmpty()) {
      return given;
    }
    Setting<?> setting = found.get();
    Value value = LOOSE_LISTS.contains(setting) ? withoutEmptyItems(given) : given;
    if (value.text().isEmpty()) {
      return empty(setting, value, inFile);
    }
    if (NUMBERS.contains(setting.label()) && value.text().matches("0+[1-7][0-7]+")) {
      GoNumber.parse(value.text())
          .ifPresent(number -> warn(value, "is octal, as in etcd, and means " + number));
    }
    Optional<String> substitute = Substitutes.of(setting, value.text());
    substitute.ifPresent(text -> warn(value, "cannot be used; using " + text));
    return substitute.map(value::meaning).orElse(value);
  }

  private static Value bool(Value value) {
    try {
      return value.meaning(Parsers.bool().parse(value.text()).toString());
    } catch (Refusal e) {
      // It is refused where it is used.
      return value;
    }
  }

  private static Value withoutEmptyItems(Value list) {
    return list.meaning(
        Arrays.stream(list.text().split(",", -1))
            .filter(item -> !item.isBlank())
            .collect(Collectors.joining(",")));
  }

  /**
   * An empty text is what a template leaves of a variable that is not set. It means the default.
   */
  private Value empty(Setting<?> setting, Value value, boolean inFile) {
    // The empty flag tells etcd not to listen. Nor must a mistake turn the backups off.
    boolean refused =
        setting.group() == Setting.Group.BACKUPS
            || List.of(Settings.LISTEN_CLIENT_URLS, Settings.LISTEN_PEER_URLS).contains(setting);
    if ((refused && !inFile) || hasMeaningIfEmpty(setting)) {
      return value;
    }
    if (NOT_EMPTY_AS_A_RULE.contains(setting)) {
      warn(value, "is empty; using the default");
    }
    return Value.fallback(dialect.adapt(setting));
  }

  private static boolean hasMeaningIfEmpty(Setting<?> setting) {
    try {
      setting.parser().parse("");
      return true;
    } catch (Refusal e) {
      return false;
    }
  }

  private void warn(Value value, String text) {
    warnings.add(value.spelled() + ": " + text);
  }
}
