package io.metastore.api.file;

/** Quoting of paths and other words in the commands that messages suggest. Stateless. */
public final class ShellWords {
  private ShellWords() {}

  /** Returns a word as a shell needs it. */
  public static String quoted(String word) {
    return word.matches("[\\w@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
