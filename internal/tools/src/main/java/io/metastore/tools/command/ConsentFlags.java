package io.metastore.tools.command;

import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.CommandFailure;
import java.io.IOException;
import picocli.CommandLine.Option;

/** Flags of a command that asks before it changes much. */
final class ConsentFlags {
  /** Keys that a question lists. */
  static final int KEYS_SHOWN_MAX = 10;

  @Option(names = "--dry-run", description = "Show what would change, and change nothing.")
  private boolean dryRun;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask.")
  private boolean yes;

  void give(boolean agreed) {
    yes = agreed;
  }

  boolean isDryRun() {
    return dryRun;
  }

  boolean isGiven() {
    return yes;
  }

  /** Returns if the user agrees to an action, such as "Delete 3 keys". */
  void require(ClientCommand command, String action) throws IOException {
    if (yes) {
      return;
    }
    String question = action + " on " + command.endpoints() + "?";
    if (!command.streams().isInteractive()) {
      throw CommandFailure.usage(
          question + " There is no terminal to ask: add --yes, or --dry-run");
    }
    command.out().flush();
    if (!command.streams().confirms(question)) {
      throw new CommandFailure(ExitCodes.FAILED, "nothing was changed");
    }
  }
}
