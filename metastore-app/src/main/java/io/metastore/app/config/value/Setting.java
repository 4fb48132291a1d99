package io.metastore.app.config.value;

/**
 * Setting of a server. Its name is the same everywhere: {@code --data-dir} on the command line,
 * {@code METASTORE_DATA_DIR} or etcd's {@code ETCD_DATA_DIR} in the environment, {@code data-dir}
 * in the configuration file.
 *
 * @param <T> type of the parsed value
 * @param name name of the flag without the leading dashes
 * @param group heading on the help page
 * @param label placeholder for the value on the help page
 * @param fallback default value; empty if it depends on other settings
 * @param repeatable true if the flag may be repeated and all values count
 * @param parser parser of the value
 * @param help description on the help page
 */
public record Setting<T>(
    String name,
    Group group,
    String label,
    String fallback,
    boolean repeatable,
    Parser<T> parser,
    String help) {

  /** Label of settings that are {@code true} or {@code false}. */
  public static final String BOOLEAN = "true|false";

  /** Headings of the help page, in its order. */
  public enum Group {
    MEMBER("Member"),
    CLUSTER("Cluster"),
    STORAGE("Storage"),
    LIMITS("Limits"),
    BACKUPS("Backups"),
    TLS("TLS"),
    HTTP("HTTP"),
    AUTH("Authentication"),
    AUDIT("Audit log"),
    LOGGING("Logging"),
    FILE("Configuration file");

    private final String title;

    Group(String title) {
      this.title = title;
    }

    /** Returns the text of the heading. */
    public String title() {
      return title;
    }
  }

  /** Parser of a value. */
  @FunctionalInterface
  public interface Parser<T> {
    /**
     * Parses a value.
     *
     * @throws Refusal if the value is not allowed
     */
    T parse(String text) throws Refusal;
  }

  /** Refusal of a value. Its reason is the end of an error message, such as "must be …". */
  public static final class Refusal extends Exception {
    private static final long serialVersionUID = 1L;

    private final String reason;

    /** Creates a refusal. */
    public Refusal(String reason) {
      super(reason, null, false, false);
      this.reason = reason;
    }

    /** Returns the reason, which says what is allowed. */
    public String reason() {
      return reason;
    }
  }

  /** Creates a setting that is not repeatable: the last value counts. */
  public Setting(
      String name, Group group, String label, String fallback, Parser<T> parser, String help) {
    this(name, group, label, fallback, false, parser, help);
  }

  /** Returns a switch that is off unless it is set. */
  public static Setting<Boolean> offByDefault(String name, Group group, String help) {
    return new Setting<>(name, group, BOOLEAN, "false", Parsers.bool(), help);
  }

  /** Returns a switch that is on unless it is set. */
  public static Setting<Boolean> onByDefault(String name, Group group, String help) {
    return new Setting<>(name, group, BOOLEAN, "true", Parsers.bool(), help);
  }

  /** Returns the flag with its dashes. */
  public String flag() {
    return "--" + name;
  }

  /** Returns true if the flag needs no value and then means {@code true}, as in Go. */
  public boolean isBoolean() {
    return label.equals(BOOLEAN);
  }
}
