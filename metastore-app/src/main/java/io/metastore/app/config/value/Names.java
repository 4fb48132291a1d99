package io.metastore.app.config.value;

import java.util.Locale;

/** Spellings of the name of a setting: flag, environment variable, and alias in etcd. */
public final class Names {
  private static final String EXPERIMENTAL = "experimental-";

  private Names() {}

  public static String of(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * Returns the other name of a setting. In etcd, a new flag is called {@code --experimental-x} and
   * later {@code --x}, and both names are in use.
   */
  public static String alias(String name) {
    return name.startsWith(EXPERIMENTAL)
        ? name.substring(EXPERIMENTAL.length())
        : EXPERIMENTAL + name;
  }

  /** Returns the name of the environment variable without {@code METASTORE_} or {@code ETCD_}. */
  public static String upper(String name) {
    return name.replace('-', '_').toUpperCase(Locale.ROOT);
  }
}
