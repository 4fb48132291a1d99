package io.metastore.bench;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Command that first checks its options: those of its mixins, then its own. */
@Command(sortOptions = false, usageHelpAutoWidth = true)
abstract class CheckedCommand extends CommandWithHelp implements Callable<Integer>, CheckedOptions {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public final Integer call() throws InterruptedException {
    OptionChecks checks = new OptionChecks(command());
    for (CommandSpec mixin : spec.mixins().values()) {
      if (mixin.userObject() instanceof CheckedOptions options) {
        options.check(checks);
      }
    }
    check(checks);
    try {
      return run();
    } catch (IOException e) {
      command().getErr().println("bench: " + e.getMessage());
      BenchRun.remedy(String.valueOf(e.getMessage()))
          .ifPresent(remedy -> command().getErr().println("bench: " + remedy));
      return 1;
    }
  }

  /** Checks the command's own options; does nothing unless overridden. */
  @Override
  public void check(OptionChecks checks) {}

  /**
   * Executes the command and returns its exit code. A failed server or file gives one line and exit
   * code 1.
   */
  abstract int run() throws IOException, InterruptedException;

  /** Returns the picocli command, which has the output streams. */
  final CommandLine command() {
    return spec.commandLine();
  }
}
