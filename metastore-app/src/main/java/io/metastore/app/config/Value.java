package io.metastore.app.config;

import io.metastore.app.config.value.Setting;

/**
 * Value of a setting before it is parsed, with its origin.
 *
 * @param text value
 * @param given true if the operator set the value; false for a default
 * @param spelled setting and value as the operator wrote them: {@code --name=a}, {@code
 *     METASTORE_NAME=a}, {@code /etc/metastore.yaml: name: a}
 */
record Value(String text, boolean given, String spelled) {
  static Value flag(String name, String text) {
    return new Value(text, true, "--" + name + "=" + shown(name, text));
  }

  static Value environment(String variable, String text) {
    return new Value(text, true, variable + "=" + shown(variable, text));
  }

  static Value file(String name, String file, String text) {
    return new Value(text, true, file + ": " + name + ": " + shown(name, text));
  }

  static Value fallback(Setting<?> setting) {
    String text = setting.fallback();
    return new Value(text, false, setting.flag() + "=" + quoted(text) + " (default)");
  }

  /** Returns true if a file has this value under a key. */
  boolean isOfFile(String key) {
    return spelled.endsWith(": " + key + ": " + shown(key, text));
  }

  /** Returns the value with another text, which is what the operator's spelling stands for. */
  Value meaning(String meant) {
    return new Value(meant, given, spelled);
  }

  /** Returns a refusal of this value, for example {@code --name="": must not be empty}. */
  ConfigException refuse(String reason) {
    return new ConfigException(spelled + ": " + reason);
  }

  /** Returns a refusal that a later answer of DNS may end. */
  ConfigException refuseForNow(String reason) {
    return new ConfigException(spelled + ": " + reason, true);
  }

  /** Hides the cluster token, which is the credential of automatic membership. */
  private static String shown(String name, String text) {
    return name.matches("(?i).*cluster.token") && !text.isBlank() ? "***" : quoted(text);
  }

  /** Returns the text in one line, in quotes if it is empty or contains white space. */
  private static String quoted(String text) {
    String line = text.replace("\n", "\\n").replace("\r", "\\r");
    boolean plain = !line.isEmpty() && line.chars().noneMatch(Character::isWhitespace);
    return plain ? line : "\"" + line + "\"";
  }
}
