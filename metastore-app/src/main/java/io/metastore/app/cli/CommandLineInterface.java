package io.metastore.app.cli;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING;

import io.metastore.app.config.ConfigException;
import io.metastore.app.config.Dialect;
import io.metastore.app.config.EtcdFlags;
import io.metastore.app.config.Settings;
import io.metastore.app.config.value.Names;
import io.metastore.app.config.value.Nearest;
import io.metastore.app.config.value.Setting;
import io.metastore.app.logging.Logging;
import io.metastore.app.version.Versions;
import io.metastore.backup.BackupException;
import io.metastore.bench.BenchCommand;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.StartException;
import io.metastore.raft.options.SystemText;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.command.ClientCommands;
import io.metastore.tools.command.QuickCommands;
import io.metastore.tools.context.AccessFlags;
import io.metastore.tools.operation.MigrateCommand;
import io.metastore.tools.operation.UpgradeCommand;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.SafeText;
import io.metastore.tools.terminal.StandardStreams;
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
import java.util.OptionalInt;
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

  /** Commands that leave the flags of the connection to their subcommands. */
  private static final List<String> GROUPS = List.of("snapshot", "upgrade", "bench");

  private CommandLineInterface() {}

  /**
   * Runs one command without input and without a terminal.
   *
   * @return the exit code
   */
  public static int run(
      String[] args, Map<String, String> environment, PrintStream out, PrintStream err) {
    return run(args, out, StandardStreams.detached(out, err, environment));
  }

  /**
   * Runs one command.
   *
   * @param out standard output for text; the client's commands write bytes to {@code streams}
   * @return the exit code
   */
  public static int run(String[] args, PrintStream out, StandardStreams streams) {
    Optional<String> unreadable = unreadable(args);
    if (unreadable.isPresent()) {
      streams
          .err()
          .println(errorLine(args.length > 0 ? args[0] : "", SafeText.of(unreadable.get())));
      return ExitCodes.USAGE;
    }
    String[] normal = normalize(args);
    OptionalInt quick;
    try {
      quick = QuickCommands.run(normal, streams);
    } catch (IOException e) {
      streams.err().println(SafeText.of("metastore: " + FileErrors.describe(e)));
      return failureCode(e);
    } catch (CommandFailure e) {
      streams.err().println(SafeText.of("metastore: " + firstLine(e)));
      return e.exitCode();
    }
    if (quick.isPresent()) {
      return quick.getAsInt();
    }
    int exitCode = commandLine(List.of(normal), out, streams).execute(normal);
    boolean server = List.of("serve", ServeCommand.ETCD, "dev").contains(normal[0]);
    return exitCode == 0 && !server && out.checkError() ? lostOutput(streams) : exitCode;
  }

  /** Reports output that is lost. A PrintStream hides the reason, which one more write reveals. */
  private static int lostOutput(StandardStreams streams) {
    try {
      streams.out().write('\n');
    } catch (IOException e) {
      if (String.valueOf(e.getMessage()).contains("Broken pipe")) {
        return 0;
      }
    }
    streams.err().println("metastore: cannot write the output; the command itself has succeeded");
    return ExitCodes.DISK;
  }

  /** Returns the first argument or folder name that the JVM may have decoded incorrectly. */
  private static Optional<String> unreadable(String[] args) {
    Stream<String> folders =
        Stream.of("user.dir", "java.io.tmpdir").map(name -> System.getProperty(name, ""));
    return Stream.concat(Arrays.stream(args), folders)
        .flatMap(text -> SystemText.flaw(text).map(flaw -> text + ": " + flaw).stream())
        .findFirst();
  }

  /** Returns all commands under their headings, in the order of the help page. */
  private static Map<String, Map<String, Supplier<Object>>> commands(
      List<String> args, PrintStream out, StandardStreams streams) {
    Map<String, String> environment = streams.environment();
    Map<String, Supplier<Object>> servers = new LinkedHashMap<>();
    servers.put("serve", () -> ServeCommand.commandLine(Dialect.METASTORE, args, environment, out));
    servers.put(
        ServeCommand.ETCD, () -> ServeCommand.commandLine(Dialect.ETCD, args, environment, out));
    servers.put("dev", () -> new DevCommand(out));
    servers.put("engines", () -> new EnginesCommand(environment, out));
    Map<String, Supplier<Object>> cluster = ClientCommands.forCluster(streams);
    cluster.put("snapshot", () -> SnapshotCommand.commandLine(out, streams));
    cluster.put("migrate", () -> new MigrateCommand(out, streams));
    cluster.put("upgrade", () -> UpgradeCommand.commandLine(out, streams));
    cluster.put("bench", () -> BenchCommand.commandLine(streams));
    Map<String, Supplier<Object>> other =
        ClientCommands.forSetup(streams, name -> commandLine(List.of(name), out, streams));
    other.put("version", () -> new VersionCommand(out));
    // Not a method reference: HelpCommand has an old class file version, and a reference to it ends
    // the JVM that creates a start cache.
    other.put("help", () -> new HelpCommand());
    Map<String, Map<String, Supplier<Object>>> all = new LinkedHashMap<>();
    all.put("Servers", servers);
    all.put("Keys", ClientCommands.forKeys(streams, new RestoreSource(streams)));
    all.put("Clusters", cluster);
    all.put("Other", other);
    return all;
  }

  /** Returns the command line with the command of the first argument, or else with all commands. */
  static CommandLine commandLine(List<String> args, PrintStream out, StandardStreams streams) {
    Map<String, Map<String, Supplier<Object>>> sections = commands(args, out, streams);
    Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
    sections.values().forEach(commands::putAll);
    String first = args.getFirst();
    if (commands.containsKey(first) && !first.equals("help")) {
      // Building the descriptions of all commands takes a quarter of a second.
      commands.keySet().retainAll(List.of(first));
    }
    CommandLine line = new CommandLine(new Top());
    line.getHelpSectionMap().put(SECTION_KEY_COMMAND_LIST_HEADING, help -> "");
    line.getHelpSectionMap().put(SECTION_KEY_COMMAND_LIST, help -> commandList(help, sections));
    commands.forEach((name, command) -> line.addSubcommand(name, command.get()));
    PrintStream err = streams.err();
    line.setOut(new PrintWriter(out, true, out.charset()));
    line.setErr(new SafeLines(err));
    line.setUsageHelpWidth(HELP_WIDTH);
    line.setExpandAtFiles(false);
    line.setParameterExceptionHandler((e, typed) -> invalid(e));
    line.setExecutionExceptionHandler((e, command, parsed) -> failed(e, command));
    return line;
  }

  private static String commandList(
      CommandLine.Help help, Map<String, Map<String, Supplier<Object>>> sections) {
    StringBuilder text = new StringBuilder();
    sections.forEach(
        (heading, commands) -> {
          Map<String, CommandLine.Help> section = new LinkedHashMap<>(help.subcommands());
          section.keySet().retainAll(commands.keySet());
          text.append('\n').append(heading).append(":\n").append(help.commandList(section));
        });
    return text.toString();
  }

  /**
   * Adds {@code serve} if there is no command, and a second dash to flags with one dash. Users of
   * etcd write {@code -name} as well as {@code --name}. Users of etcdctl put the flags of the
   * connection before the command, which are moved behind it.
   */
  static String[] normalize(String[] args) {
    List<String> moved = new ArrayList<>(List.of(args));
    if (pullCommand(moved, 0)) {
      if (GROUPS.contains(moved.getFirst())) {
        pullCommand(moved, 1);
      }
      if (!moved.equals(List.of(args))) {
        return moved.toArray(String[]::new);
      }
    }
    List<String> normal = new ArrayList<>();
    boolean help = args.length > 0 && List.of("-h", "--help", "-V", "--version").contains(args[0]);
    if (!help && (args.length == 0 || args[0].startsWith("-"))) {
      normal.add("serve");
    }
    boolean serve =
        !normal.isEmpty()
            || (args.length > 0 && List.of("serve", ServeCommand.ETCD).contains(args[0]));
    for (String arg : args) {
      normal.add(serve && oneDash(arg) ? "-" + arg : arg);
    }
    return normal.toArray(String[]::new);
  }

  /**
   * Moves the word that follows the flags of the connection at an index before these flags. Returns
   * false if there is no such word.
   */
  private static boolean pullCommand(List<String> args, int index) {
    int command = index;
    while (command < args.size() && AccessFlags.isFlag(args.get(command))) {
      command += args.get(command).contains("=") ? 1 : 2;
    }
    if (command >= args.size() || args.get(command).startsWith("-")) {
      return false;
    }
    args.add(index, args.remove(command));
    return true;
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
    report(command, reason(e) + " (" + name + " --help lists all)");
    return ExitCodes.USAGE;
  }

  /** Prints the reason why a command ends. */
  static void report(CommandLine command, String reason) {
    command.getErr().println(errorLine(command.getCommandName(), SafeText.of(reason)));
  }

  private static String errorLine(String command, String reason) {
    return command.equals(ServeCommand.ETCD) ? Logging.fatalJson(reason) : "metastore: " + reason;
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
      report(command, firstLine(e));
      if (e instanceof ConfigException refusal && refusal.isTemporary()) {
        return ExitCodes.UNAVAILABLE;
      }
      return e instanceof StartException refusal ? exitCode(refusal) : ExitCodes.USAGE;
    }
    if (e instanceof CommandFailure failure) {
      report(command, firstLine(failure));
      return failure.exitCode();
    }
    if (e instanceof IOException failure) {
      report(command, FileErrors.describe(failure));
      return failureCode(failure);
    }
    throw e;
  }

  private static int failureCode(IOException failure) {
    if (failure instanceof BackupException refusal) {
      return refusal.isNewerFormat() ? ExitCodes.USAGE : ExitCodes.DATA;
    }
    if (failure instanceof FileAlreadyExistsException) {
      return ExitCodes.USAGE;
    }
    return FileErrors.saysFull(FileErrors.describe(failure)) ? ExitCodes.DISK : ExitCodes.FAILED;
  }

  /** Returns the exit code of a server that cannot start. */
  static int exitCode(StartException refusal) {
    return exitCode(refusal.kind());
  }

  static int exitCode(StartException.Kind kind) {
    return switch (kind) {
      case SETTING -> ExitCodes.USAGE;
      case DATA -> ExitCodes.DATA;
      case DISK -> ExitCodes.DISK;
      case UNAVAILABLE -> ExitCodes.UNAVAILABLE;
    };
  }

  private static String firstLine(Exception e) {
    return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
  }

  /**
   * Standard error, whose lines may quote files and servers. Only progress, which ends no line,
   * controls the terminal.
   */
  private static final class SafeLines extends PrintWriter {
    SafeLines(PrintStream err) {
      super(err, true, err.charset());
    }

    @Override
    public void println(String line) {
      super.println(SafeText.of(String.valueOf(line)));
    }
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
