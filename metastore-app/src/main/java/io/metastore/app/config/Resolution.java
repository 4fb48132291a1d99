package io.metastore.app.config;

import io.metastore.app.config.value.Names;
import io.metastore.app.config.value.Nearest;
import io.metastore.app.config.value.Setting;
import io.metastore.app.config.value.Setting.Refusal;
import io.metastore.raft.directory.MemberFolder;
import io.metastore.raft.options.SystemText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Values of all settings, each from its flag, the environment, the file or its default, in this
 * order.
 */
final class Resolution {
  private static final String ETCD = "ETCD_";
  private static final List<String> PREFIXES = List.of(ETCD, "METASTORE_");

  /**
   * Flags of etcd that the operator set and that have no effect in MetaStore, or another one.
   *
   * @param ignored flags as the operator wrote them
   * @param warnings one line for each flag or key whose effect may surprise the operator
   */
  record IgnoredFlags(List<String> ignored, List<String> warnings) {}

  private final Map<String, Value> values;
  private final Map<String, String> typed;
  private final List<String> warnings;

  private Resolution(Map<String, Value> values, Map<String, String> typed, List<String> warnings) {
    this.typed = Map.copyOf(typed);
    this.values = values;
    this.warnings = List.copyOf(warnings);
  }

  /** Finds the values in MetaStore's own dialect. */
  static Resolution of(Map<String, List<String>> flags, Map<String, String> environment)
      throws ConfigException {
    return of(flags, environment, Dialect.METASTORE);
  }

  /**
   * Finds the value of each setting and of each flag of etcd.
   *
   * @param flags values of each flag, by the name that the operator wrote
   * @param environment environment variables of the process
   */
  static Resolution of(
      Map<String, List<String>> flags, Map<String, String> environment, Dialect dialect)
      throws ConfigException {
    Map<String, Value> given = given(flags, environment);
    Map<String, Value> inFile = new TreeMap<>();
    List<String> warnings = new ArrayList<>();
    Map<String, String> typed = new HashMap<>(environment);
    typed.keySet().removeIf(name -> !name.matches("(?i)(metastore|etcd).*") || isOfService(name));
    flags.forEach((name, texts) -> texts.forEach(text -> typed.put("--" + name, text)));
    Value path = given.get(Settings.CONFIG_FILE.name());
    if (path != null && !path.text().isEmpty()) {
      ConfigFile file = ConfigFile.read(path, parse(Settings.CONFIG_FILE, path));
      inFile.putAll(file.values());
      typed.putAll(file.typed());
      warnings.addAll(file.warnings());
      if (dialect == Dialect.ETCD) {
        Map<String, Value> kept = given(Map.of(), ownVariables(environment));
        kept.put(Settings.CONFIG_FILE.name(), path);
        given.values().stream()
            .filter(value -> !kept.containsValue(value))
            .map(
                value ->
                    value.spelled()
                        + " is ignored because a configuration file is given, as in etcd")
            .forEach(warnings::add);
        given = kept;
      }
    }
    Map<String, Value> values = defaults(dialect);
    GivenValues meanings = new GivenValues(dialect);
    given.forEach(
        (name, value) -> {
          values.put(name, meanings.interpret(name, value, false));
          Value hidden = inFile.remove(name);
          // Units for etcd set such variables, and rely on a file to replace them.
          if (hidden != null
              && value.spelled().startsWith(ETCD)
              && !hidden.text().equals(value.text())) {
            warnings.add(
                "%s overrides %s, although etcd would use the file's value; remove one of them"
                    .formatted(value.spelled(), hidden.spelled()));
          }
        });
    inFile.forEach((name, value) -> values.put(name, meanings.interpret(name, value, true)));
    warnings.addAll(meanings.warnings());
    return new Resolution(values, typed, warnings);
  }

  private static Map<String, String> ownVariables(Map<String, String> environment) {
    Map<String, String> own = new HashMap<>(environment);
    own.keySet().removeIf(variable -> variable.startsWith(ETCD));
    return own;
  }

  /** Returns the values of the flags and of the environment. */
  private static Map<String, Value> given(
      Map<String, List<String>> flags, Map<String, String> environment) {
    Map<String, Value> given = new TreeMap<>();
    for (String name : known()) {
      // Later values replace earlier ones.
      for (String spelling : List.of(Names.alias(name), name)) {
        for (String prefix : PREFIXES) {
          String variable = prefix + Names.upper(spelling);
          // As in etcd, an empty variable counts as not set.
          String text = environment.getOrDefault(variable, "");
          if (!text.isEmpty()) {
            given.put(name, Value.environment(variable, text));
          }
        }
      }
      for (String spelling : List.of(Names.alias(name), name)) {
        List<String> texts = flags.getOrDefault(spelling, List.of());
        if (!texts.isEmpty()) {
          String text = repeatable(name) ? String.join(",", texts) : texts.getLast();
          given.put(name, Value.flag(spelling, text));
        }
      }
    }
    return given;
  }

  /** Returns the default of each setting. */
  static Resolution ofDefaults() {
    return new Resolution(defaults(Dialect.METASTORE), Map.of(), List.of());
  }

  private static Map<String, Value> defaults(Dialect dialect) {
    Map<String, Value> values = new HashMap<>();
    for (Setting<?> setting : Settings.all()) {
      values.put(setting.name(), Value.fallback(dialect.adapt(setting)));
    }
    return values;
  }

  private static List<String> known() {
    List<String> known = new ArrayList<>(Settings.all().stream().map(Setting::name).toList());
    known.addAll(EtcdFlags.names());
    return known;
  }

  private static boolean repeatable(String name) {
    return Settings.named(name).map(Setting::repeatable).orElse(false);
  }

  /** Returns the value before it is parsed. */
  Value value(Setting<?> setting) {
    Value value = values.get(setting.name());
    if (value == null) {
      throw new IllegalStateException("not in the table of settings: " + setting.name());
    }
    return value;
  }

  /** Returns true if the operator set the value or it has a default that is not empty. */
  boolean present(Setting<?> setting) {
    Value value = value(setting);
    return value.given() || !value.text().isEmpty();
  }

  /** Returns the parsed value. */
  <T> T get(Setting<T> setting) throws ConfigException {
    return parse(setting, value(setting));
  }

  /** Returns the value of a setting without a default; empty if it is not set. */
  <T> Optional<T> optional(Setting<T> setting) throws ConfigException {
    return present(setting) ? Optional.of(get(setting)) : Optional.empty();
  }

  private static <T> T parse(Setting<T> setting, Value value) throws ConfigException {
    Optional<String> flaw = SystemText.flaw(value.text());
    if (flaw.isPresent()) {
      throw value.refuse(flaw.get());
    }
    try {
      return setting.parser().parse(value.text());
    } catch (Refusal refusal) {
      throw value.refuse(refusal.reason() + StrayValues.hint(value.text()));
    }
  }

  /**
   * Checks the flags of etcd that are not settings of MetaStore.
   *
   * @param dataDirectory the member's directory; flags for the first start do not count after it
   * @throws ConfigException if one must not be ignored
   */
  IgnoredFlags ignoredFlags(Path dataDirectory) throws ConfigException {
    List<String> ignored = new ArrayList<>();
    List<String> lines = new ArrayList<>(warnings);
    for (String name : EtcdFlags.names()) {
      Value value = values.get(name);
      Optional<EtcdFlags.Row> row = EtcdFlags.row(name);
      if (value == null || row.isEmpty()) {
        continue;
      }
      if (!row.get().accepts(value.text())
          && !(EtcdFlags.isForFirstStart(name) && MemberFolder.hasMember(dataDirectory))) {
        throw value.refuse(row.get().refusal());
      }
      if (EtcdFlags.isOff(value.text()) || row.get().remark().isEmpty()) {
        ignored.add(value.spelled());
      } else {
        lines.add(value.spelled() + " has no effect: " + row.get().remark());
      }
    }
    return new IgnoredFlags(ignored, lines);
  }

  /**
   * Returns the environment variables that look like settings but are none, each with a hint.
   * Variables of the start script, and those that Kubernetes sets for a service named metastore or
   * etcd, are left out.
   */
  static List<String> unknownVariables(Map<String, String> environment) {
    List<String> known = new ArrayList<>();
    for (String name : known()) {
      known.add(Names.upper(name));
      known.add(Names.upper(Names.alias(name)));
    }
    List<String> unknown = new ArrayList<>();
    for (String variable : new TreeSet<>(environment.keySet())) {
      String prefix = PREFIXES.stream().filter(variable::startsWith).findFirst().orElse("");
      // Without the prefix, which would make all variables similar.
      String name = variable.substring(prefix.length());
      boolean launcher = variable.matches("METASTORE_(JAVA|CONTEXT).*|.*_HOME");
      if (!prefix.isEmpty() && !launcher && !isOfService(variable) && !known.contains(name)) {
        String hint =
            Nearest.to(name, known).map(n -> ", did you mean " + prefix + n + "?").orElse("");
        unknown.add(variable + hint);
      }
    }
    return unknown;
  }

  private static boolean isOfService(String variable) {
    return variable.contains("_SERVICE_") || variable.contains("_PORT");
  }

  /** Returns all flags, variables and keys with their texts, also those that have no effect. */
  Map<String, String> typed() {
    return typed;
  }

  /** Returns each setting with its value as the operator wrote them, by the setting's name. */
  Map<String, String> spelled() {
    Map<String, String> spelled = new HashMap<>();
    values.forEach((name, value) -> spelled.put(name, value.spelled()));
    return spelled;
  }

  static Path absolute(Path path) {
    return path.toAbsolutePath().normalize();
  }
}
