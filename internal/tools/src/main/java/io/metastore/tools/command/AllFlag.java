package io.metastore.tools.command;

import io.metastore.api.Bytes;
import io.metastore.api.Keys;
import io.metastore.tools.terminal.CommandFailure;
import picocli.CommandLine.Option;

/** Flag without which no command changes all keys: an unset variable gives an empty prefix. */
final class AllFlag {
  @Option(names = "--all", description = "Accept an empty prefix, which selects all keys.")
  private boolean all;

  /** Returns the same keys, unless they are those of an empty prefix and the flag is missing. */
  Keys check(Keys keys) {
    if (keys instanceof Keys.From(Bytes from) && from.isEmpty()) {
      require("the prefix is empty, and so selects all keys");
      return Keys.all();
    }
    return keys;
  }

  /** Refuses the command for a reason, unless the flag is given. */
  void require(String reason) {
    if (!all) {
      throw CommandFailure.usage(reason + ": if you mean that, add --all");
    }
  }
}
