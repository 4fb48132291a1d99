package io.metastore.app.cli;

import io.metastore.app.config.ConfigException;
import io.metastore.app.config.EtcdFlags;
import io.metastore.app.config.Settings;
import io.metastore.app.config.value.Names;
import io.metastore.app.config.value.Nearest;
import io.metastore.app.config.value.Setting;
import io.metastore.app.version.Versions;
import io.metastore.bench.BenchCommand;
import io.metastore.core.backup.BackupException;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.StartException;
import io.metastore.raft.options.SystemText;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.MigrateCommand;
import io.metastore.tools.UpgradeCommand;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.FileAlreadyExistsException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Command line of {@code metastore}: parsing, error messages and exit codes. */
public final class CommandLineInterface {
  private static final int HELP_WIDTH = 100;

  private CommandLineInterface() {}

  /**
   * Runs one command.
   *
   * @return the exit code
   */
  public static int run(
      String[] args, Map<String, String> environment, PrintStream out, PrintStream err) {
    Optional<String> unreadable = unreadable(args);
    if (unreadable.isPresent()) {
      err.println("metastore: " + unreadable.get());
      return ExitCodes.USAGE;
    }
    String[] normal = normalize(args);
    Map<String, Supplier<Object>> commands = commands(List.of(normal), environment, out);
    String first = normal[0];
    if (commands.containsKey(first) && !first.equals("help")) {
      // Building the descriptions of all commands takes a quarter of a second.
      commands.keySet().retainAll(List.of(first));
    }
    return commandLine(commands, out, err).execute(normal);
  }

  /** Returns the first argument or folder name that the JVM may have decoded incorrectly. */
  private static Optional<String> unreadable(String[] args) {
    Stream<String> folders =
        Stream.of("user.dir", "java.io.tmpdir").map(name -> System.getProperty(name, ""));
    return Stream.concat(Arrays.stream(args), folders)
        .flatMap(text -> SystemText.flaw(text).map(flaw -> text + ": " + flaw).stream())
        .findFirst();
  }

  /** Returns all commands, in the order of the help page. */
  static Map<String, Supplier<Object>> commands(
      List<String> args, Map<String, String> environment, PrintStream out) {
    Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
    commands.put("serve", () -> ServeCommand.commandLine(args, environment, out));
    commands.put("dev", () -> new DevCommand(out));
    commands.put("bench", BenchCommand::commandLine);
    commands.put("snapshot", () -> SnapshotCommand.commandLine(environment, out));
    commands.put("migrate", () -> new MigrateCommand(out));
    commands.put("upgrade", () -> UpgradeCommand.commandLine(out));
    commands.put("engines", () -> new EnginesCommand(environment, out));
    commands.put("version", () -> new VersionCommand(out));
    // Not a method reference: HelpCommand has an old class file version, and a reference to it ends
    // the
    // JVM that creates a start cache.
    commands.put("help", () -> new HelpCommand());
    return commands;
  }

  static CommandLine commandLine(
      Map<String, Supplier<Object>> commands, PrintStream out, PrintStream err) {
    CommandLine line = new CommandLine(new Top());
    commands.forEach((name, command) -> line.addSubcommand(name, command.get()));
    line.setOut(new PrintWriter(out, true, out.charset()));
    line.setErr(new PrintWriter(err, true, err.charset()));
    line.setUsageHelpWidth(HELP_WIDTH);
    line.setExpandAtFiles(false);
    line.setParameterExceptionHandler((e, args) -> invalid(e));
    line.setExecutionExceptionHandler((e, command, parsed) -> failed(e, command));
    return line;
  }

  /**
   * Adds {@code serve} if there is no command, and a second dash to flags with one dash. Users of
   * etcd write {@code -name} as well as {@code --name}.
   */
  static String[] normalize(String[] args) {
    List<String> normal = new ArrayList<>();
    boolean help = args.length > 0 && List.of("-h", "--help", "-V", "--version").contains(args[0]);
    if (!help && (args.length == 0 || args[0].startsWith("-"))) {
      normal.add("serve");
    }
    boolean serve = !normal.isEmpty() || (args.length > 0 && args[0].equals("serve"));
    for (String arg : args) {
      normal.add(serve && oneDash(arg) ? "-" + arg : arg);
    }
    return normal.toArray(String[]::new);
  }

  private static boolean oneDash(String arg) {
    if (!arg.startsWith("-") || arg.startsWith("--")) {
      return false;
    }
    int equals = arg.indexOf('=');
    String name = arg.substring(1, equals < 0 ? arg.length() : equals);
    return List.of("help", "version").contains(name)
        || Stream.concat(Settings.all().stream().map(Setting::name), EtcdFlags.names().stream())
            .anyMatch(known -> known.equals(name) || Names.alias(known).equals(name));
  }

  private static int invalid(ParameterException e) {
    CommandLine command = e.getCommandLine();
    String name = command.getCommandSpec().qualifiedName();
    command.getErr().println("metastore: " + reason(e) + " (" + name + " --help lists all)");
    return ExitCodes.USAGE;
  }

  private static String reason(ParameterException e) {
    if (e instanceof UnmatchedArgumentException unmatched) {
      String word = unmatched.getUnmatched().getFirst();
      boolean flag = word.startsWith("-");
      int equals = word.indexOf('=');
      String bare = flag && equals > 0 ? word.substring(0, equals) : word;
      String kind = flag ? "unknown flag " : "unknown argument ";
      if (!flag && !e.getCommandLine().getSubcommands().isEmpty()) {
        kind = "unknown command ";
      }
      return kind + bare + suggestion(e, bare);
    }
    // Message of the help command for an unknown command.
    if (e.getValue() != null && firstLine(e).startsWith("Unknown subcommand")) {
      return "unknown command " + e.getValue() + suggestion(e, e.getValue());
    }
    if (e instanceof MissingParameterException missing && !missing.getMissing().isEmpty()) {
      return missing.getMissing().getFirst() instanceof CommandLine.Model.OptionSpec option
          ? option.longestName() + " needs a value"
          : firstLine(e);
    }
    return firstLine(e);
  }

  private static String suggestion(ParameterException e, String word) {
    List<String> words = new ArrayList<>(e.getCommandLine().getSubcommands().keySet());
    words.addAll(e.getCommandLine().getCommandSpec().optionsMap().keySet());
    return Nearest.to(word, words).map(near -> "; did you mean " + near + "?").orElse("");
  }

  private static int failed(Exception e, CommandLine command) throws Exception {
    if (e instanceof ConfigException || e instanceof StartException) {
      command.getErr().println("metastore: " + firstLine(e));
      return e instanceof StartException refusal ? exitCode(refusal) : ExitCodes.USAGE;
    }
    if (e instanceof IOException failure) {
      String reason = FileErrors.describe(failure);
      command.getErr().println("metastore: " + reason);
      if (failure instanceof BackupException refusal) {
        return refusal.isNewerFormat() ? ExitCodes.USAGE : ExitCodes.DATA;
      }
      if (failure instanceof FileAlreadyExistsException) {
        return ExitCodes.USAGE;
      }
      return FileErrors.saysFull(reason) ? ExitCodes.DISK : ExitCodes.FAILED;
    }
    throw e;
  }

  /** Returns the exit code of a server that cannot start. */
  static int exitCode(StartException refusal) {
    return switch (refusal.kind()) {
      case SETTING -> ExitCodes.USAGE;
      case DATA -> ExitCodes.DATA;
      case DISK -> ExitCodes.DISK;
    };
  }

  private static String firstLine(Exception e) {
    return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
  }

  /** Command {@code metastore} without a subcommand. */
  @Command(
      name = "metastore",
      mixinStandardHelpOptions = true,
      versionProvider = VersionCommand.Provider.class,
      description = "Replicated key-value store for metadata, compatible with the etcd v3 API.%n",
      synopsisSubcommandLabel = "[command]",
      footer = {
        "",
        "Without a command, metastore runs a server: a cluster with one member on 127.0.0.1:2379,"
            + " with its data in default.metastore. `metastore serve --help` lists the flags."
      })
  static final class Top implements Runnable {
    @Override
    public void run() {
      // Never reached, because normalize() adds `serve` if there is no command.
      throw new IllegalStateException("no command: " + Versions.metastore());
    }
  }
}
