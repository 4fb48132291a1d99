package io.metastore.tools.command;

import io.metastore.tools.terminal.StandardStreams;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine;

/** List of the commands of the client. */
public final class ClientCommands {
  private ClientCommands() {}

  /** Returns the commands for keys by their names, in the order of the help page. */
  public static Map<String, Supplier<Object>> forKeys(
      StandardStreams streams, BackupReader backups) {
    Map<String, Supplier<Object>> all = new LinkedHashMap<>();
    all.put("get", () -> line(new KeyGetCommand(), streams));
    all.put("put", () -> line(new KeyPutCommand(), streams));
    all.put("del", () -> line(new KeyDeleteCommand(), streams));
    all.put("ls", () -> line(new KeyListCommand(), streams));
    all.put("tree", () -> line(new KeyTreeCommand(), streams));
    all.put("watch", () -> line(new KeyWatchCommand(), streams));
    all.put("history", () -> line(new HistoryCommand(), streams));
    all.put("diff", () -> line(new DiffCommand(), streams));
    all.put("restore", () -> line(new RestoreCommand(backups), streams));
    all.put("export", () -> line(new ExportCommand(), streams));
    all.put("import", () -> line(new ImportCommand(), streams));
    all.put("lease", () -> line(new LeaseCommand(), streams));
    all.put("lock", () -> line(new LockCommand(), streams));
    return all;
  }

  /** Returns the commands for a running cluster. */
  public static Map<String, Supplier<Object>> forCluster(StandardStreams streams) {
    Map<String, Supplier<Object>> all = new LinkedHashMap<>();
    all.put("status", () -> line(new StatusCommand(), streams));
    all.put("events", () -> line(new EventsCommand(), streams));
    all.put("top", () -> line(new TopCommand(), streams));
    all.put("member", () -> line(new MemberCommand(), streams));
    all.put("alarm", () -> line(new AlarmCommand(), streams));
    all.put("quota", () -> line(new PrefixQuotaCommand(), streams));
    all.put("compact", () -> line(new CompactionCommand(), streams));
    all.put("user", () -> line(new UserCommand(), streams));
    all.put("role", () -> line(new RoleCommand(), streams));
    all.put("auth", () -> line(new AuthCommand(), streams));
    return all;
  }

  /**
   * Returns the commands that set the client up.
   *
   * @param program creates the program's command line with the subcommand of a name, or with all
   *     subcommands if none has that name
   */
  public static Map<String, Supplier<Object>> forSetup(
      StandardStreams streams, Function<String, CommandLine> program) {
    Map<String, Supplier<Object>> all = new LinkedHashMap<>();
    all.put("context", () -> line(new ContextCommand(), streams));
    all.put("completion", () -> new CompletionCommand(streams, program));
    return all;
  }

  private static CommandLine line(ClientCommand command, StandardStreams streams) {
    command.attach(streams);
    CommandLine line = new CommandLine(command).setCaseInsensitiveEnumValuesAllowed(true);
    shortenHelp(line);
    return line;
  }

  private static void shortenHelp(CommandLine line) {
    line.getCommandSpec()
        .usageMessage()
        .sortOptions(false)
        .abbreviateSynopsis(true)
        .longOptionsMaxWidth(30);
    line.getSubcommands().values().forEach(ClientCommands::shortenHelp);
  }
}
