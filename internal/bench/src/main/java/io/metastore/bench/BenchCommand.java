package io.metastore.bench;

import io.metastore.bench.load.Arrivals;
import io.metastore.bench.load.HistoryShape;
import io.metastore.bench.load.ListKind;
import io.metastore.tools.terminal.StandardStreams;
import java.time.Duration;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * Command {@code metastore bench}, which loads any etcd-compatible server and measures it.
 *
 * <p>The exit code is 0 if every request got a correct answer, 1 if one did not or the server could
 * not be reached, and 2 for an invalid option.
 */
@Command(
    name = "bench",
    description = "Load any etcd-compatible server and measure its throughput and latency.",
    subcommands = {
      PutCommand.class,
      RangeCommand.class,
      ListCommand.class,
      TxnCommand.class,
      MixCommand.class,
      CompareAndPutCommand.class,
      KubernetesCommand.class,
      WatchCommand.class,
      WatchLatencyCommand.class,
      WatchHistoryCommand.class,
      LeaseKeepAliveCommand.class,
      CompactCommand.class,
      FailoverCommand.class,
      VerifyCommand.class,
      DelayCommand.class,
      BatchCommand.class,
    },
    synopsisSubcommandLabel = "COMMAND",
    footer = {
      "",
      "Try 'metastore bench put --help'. docs/internals/benchmarking.md has the method.",
    })
public final class BenchCommand extends CommandWithHelp {
  private final StandardStreams streams;

  private BenchCommand(StandardStreams streams) {
    this.streams = streams;
  }

  /** Returns the environment and the terminal of a subcommand. */
  static StandardStreams streams(CommandLine subcommand) {
    return subcommand.getParent().<BenchCommand>getCommand().streams;
  }

  /**
   * Returns the command with its subcommands, on its own or for a larger command line. An invalid
   * option gives one line on standard error.
   */
  public static CommandLine commandLine(StandardStreams streams) {
    return new CommandLine(new BenchCommand(streams))
        .registerConverter(long.class, OptionValues::count)
        .registerConverter(Long.class, OptionValues::count)
        .registerConverter(double.class, OptionValues::rate)
        .registerConverter(Duration.class, OptionValues::duration)
        .registerConverter(Arrivals.class, OptionValues.oneOf(Arrivals.values()))
        .registerConverter(ListKind.class, OptionValues.oneOf(ListKind.values()))
        .registerConverter(HistoryShape.class, OptionValues.oneOf(HistoryShape.values()))
        .setParameterExceptionHandler(
            (invalid, args) -> {
              CommandLine command = invalid.getCommandLine();
              command.getErr().println(invalid.getMessage());
              return command.getCommandSpec().exitCodeOnInvalidInput();
            });
  }
}
