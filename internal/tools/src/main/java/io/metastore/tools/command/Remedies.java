package io.metastore.tools.command;

import io.metastore.api.Bytes;
import io.metastore.api.ClusterOperation;
import io.metastore.api.file.ShellWords;
import io.metastore.tools.terminal.SafeText;

/** Remedies for a denied request, each with the commands that give the missing right. Stateless. */
final class Remedies {
  /** Remedy for a command that only an administrator may run. */
  static final String ROOT =
      "this needs the role root; use another --user, or ask root to run"
          + " `metastore user grant USER root`";

  private Remedies() {}

  /** Returns the remedy for a missing operation. */
  static String operation(ClusterOperation operation) {
    return role("`metastore role allow ROLE " + operation.text() + "`");
  }

  /**
   * Returns the remedy for a key or a prefix.
   *
   * @param access read, write or readwrite
   */
  static String keys(String access, Bytes key, boolean prefix) {
    String text = SafeText.key(key);
    String flags =
        (prefix ? " --prefix" : "")
            + (key.isEmpty() ? " --all" : "")
            + (text.contains("\\") ? " --escaped" : "");
    String words = " ROLE " + access + " " + ShellWords.quoted(text);
    return role(
        "`metastore role grant"
            + (text.startsWith("-") ? flags + " --" + words : words + flags)
            + "`");
  }

  /**
   * Returns the remedy for keys that the command cannot name.
   *
   * @param which says which keys these are, such as "of the file"
   */
  static String eachKey(String access, String which) {
    return role("`metastore role grant ROLE " + access + " KEY` for each key " + which);
  }

  private static String role(String grants) {
    return "use another --user, or ask root for a role that permits this: "
        + grants
        + ", and `metastore user grant USER ROLE`";
  }
}
