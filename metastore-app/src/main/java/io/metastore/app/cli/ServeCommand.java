package io.metastore.app.cli;

import io.metastore.api.AutoCluster;
import io.metastore.api.backup.BackupPlan;
import io.metastore.api.file.ShellWords;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.app.config.ConfigException;
import io.metastore.app.config.Dialect;
import io.metastore.app.config.EtcdFlags;
import io.metastore.app.config.MemoryLimit;
import io.metastore.app.config.ServerConfig;
import io.metastore.app.config.Settings;
import io.metastore.app.config.value.Names;
import io.metastore.app.config.value.Setting;
import io.metastore.app.logging.Logging;
import io.metastore.app.plugin.StorageEngines;
import io.metastore.app.server.Server;
import io.metastore.app.systemd.ServiceNotifier;
import io.metastore.protocol.Diagnosis;
import io.metastore.raft.LoneStore;
import io.metastore.raft.Node;
import io.metastore.raft.Supervisor;
import io.metastore.raft.directory.DirectoryAccess;
import io.metastore.raft.options.NextStep;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Commands {@code metastore serve} and {@code metastore etcd}: run a server until a signal stops
 * it.
 */
@Command(
    name = "serve",
    description = "Run a server until SIGTERM or SIGINT stops it.",
    customSynopsis = "metastore serve [flags]",
    sortOptions = false,
    versionProvider = VersionCommand.Provider.class,
    footer = {
      "",
      "Each flag can also be set by an environment variable: --data-dir by METASTORE_DATA_DIR or,"
          + " as in etcd, ETCD_DATA_DIR. A flag takes precedence over the environment, and the"
          + " environment over the configuration file."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:stopped by a signal",
      "1:failed while running or stopping, or removed from the cluster",
      "2:not started: a setting, or a path or address in it, cannot be used",
      "3:out of heap memory",
      "4:not started: the member's data are damaged",
      "5:not started: the disk is full or fails",
      "7:not started yet: its turn to join, a leader, a name in DNS or its address is missing; try again"
    })
final class ServeCommand implements Callable<Integer> {
  /** Name of the command in etcd's dialect. */
  static final String ETCD = "etcd";

  private static final Logger LOG = LoggerFactory.getLogger(ServeCommand.class);
  private static final int FLAG_WIDTH = 40;
  private static final Pattern HELP = Pattern.compile("help|(--help|-V*h).*");

  /** System property with which {@code bin/metastore} asks for the memory limit, not a server. */
  private static final String PRINT_MEMORY_LIMIT = "metastore.print-memory-limit";

  /** System property in which {@code bin/metastore} names the folder of the start cache (ADR 8). */
  private static final String START_CACHE = "metastore.warm-up";

  private final Dialect dialect;
  private final Map<String, String> environment;
  private final PrintStream out;
  private final CommandSpec spec;

  private ServeCommand(Dialect dialect, Map<String, String> environment, PrintStream out) {
    this.dialect = dialect;
    this.environment = environment;
    this.out = out;
    this.spec = CommandSpec.forAnnotatedObject(this);
    this.spec.usageMessage().longOptionsMaxWidth(FLAG_WIDTH);
    if (dialect == Dialect.ETCD) {
      spec.name(ETCD).versionProvider(VersionCommand::linesOfEtcd);
      spec.usageMessage()
          .customSynopsis("metastore etcd [flags]")
          .description("Run a server with etcd's defaults and log format, as bin/etcd does.")
          .footer(
              "",
              "Each flag can also be set by an environment variable: --data-dir by ETCD_DATA_DIR or"
                  + " METASTORE_DATA_DIR. A flag takes precedence over the environment. As in etcd,"
                  + " a configuration file replaces all flags and ETCD_ variables.");
    }
  }

  /**
   * Returns the command with a flag for each setting. It also has the hidden flags if the arguments
   * contain one.
   *
   * @param args arguments that will be parsed
   */
  static CommandLine commandLine(
      Dialect dialect, List<String> args, Map<String, String> environment, PrintStream out) {
    ServeCommand command = new ServeCommand(dialect, environment, out);
    command.spec.addOption(
        OptionSpec.builder("-h", "--help").usageHelp(true).description("Print this page.").build());
    command.spec.addOption(
        OptionSpec.builder("-V", "--version")
            .versionHelp(true)
            .description("Print the versions.")
            .build());
    // Only the help page needs the groups, and picocli takes long to make them.
    boolean grouped = args.stream().anyMatch(HELP.asMatchPredicate());
    int order = 0;
    for (Setting.Group group : Setting.Group.values()) {
      ArgGroupSpec.Builder flags =
          ArgGroupSpec.builder()
              .heading("%n" + group.title() + ":%n")
              .validate(false)
              .order(order++);
      Consumer<OptionSpec> add = grouped ? flags::addArg : command.spec::addOption;
      for (Setting<?> setting : Settings.all()) {
        if (setting.group() == group) {
          add.accept(SettingFlags.of(dialect.adapt(setting), order++));
        }
      }
      if (grouped) {
        command.spec.addArgGroup(flags.build());
      }
    }
    if (hasHiddenFlags(args, command.spec)) {
      hiddenFlags().forEach(command.spec::addOption);
    }
    return new CommandLine(command.spec);
  }

  /**
   * Returns true if an argument is a flag that the help page does not list. Only then are the
   * hidden flags added, because that doubles the time before the start of a server.
   */
  private static boolean hasHiddenFlags(List<String> args, CommandSpec spec) {
    return args.stream()
        .filter(arg -> arg.startsWith("-"))
        .map(arg -> arg.replaceFirst("=.*", ""))
        .anyMatch(name -> !spec.optionsMap().containsKey(name));
  }

  /**
   * Returns the flags that the help page does not list: aliases of settings, and etcd's own flags.
   */
  private static List<OptionSpec> hiddenFlags() {
    Map<String, Boolean> booleans = new TreeMap<>();
    for (String name : EtcdFlags.names()) {
      booleans.put(name, EtcdFlags.isBoolean(name));
      booleans.put(Names.alias(name), EtcdFlags.isBoolean(name));
    }
    for (Setting<?> setting : Settings.all()) {
      booleans.put(Names.alias(setting.name()), setting.isBoolean());
    }
    List<OptionSpec> options = new ArrayList<>();
    booleans.forEach(
        (name, isBoolean) ->
            options.add(SettingFlags.values("--" + name, isBoolean).hidden(true).build()));
    return options;
  }

  @Override
  public Integer call() throws ConfigException, IOException, StartException, InterruptedException {
    if (Boolean.getBoolean(PRINT_MEMORY_LIMIT)) {
      MemoryLimit.given(SettingFlags.given(spec), environment, dialect).ifPresent(out::println);
      return 0;
    }
    ServerConfig config = ServerConfig.of(SettingFlags.given(spec), environment, dialect);
    ServerConfig.LogSettings log = config.service().log();
    try {
      Logging.start(log.level(), log.format(), log.outputs(), log.rotation());
    } catch (IOException e) {
      throw new ConfigException(
          config.spelled("log-outputs")
              + ": cannot be written: "
              + e.getMessage()
              + log.outputs().stream()
                  .map(Path::of)
                  .map(DirectoryAccess::advice)
                  .collect(Collectors.joining()));
    }
    warnOfRejectedCache();
    if (!config.remarks().ignored().isEmpty()) {
      LOG.atInfo()
          .addKeyValue("flags", String.join(" ", config.remarks().ignored()))
          .log("ignoring flags of etcd that have no effect");
    }
    warn(config.remarks().warnings());
    StorageEngines engines = StorageEngines.installed(config);
    warn(engines.warnings());
    StorageEngineProvider engine = engines.named(config.engine().name(), config.spelled("storage"));
    try (ServiceNotifier notifier = ServiceNotifier.start(environment)) {
      if (!EtcdAdoption.run(config, engine, dialect)) {
        warn(EtcdDataCheck.run(config));
      }
      EtcdAdoption.leavePlaceholder(config, dialect);
      warn(EtcdAdoption.warnings(config, dialect));
      return serve(config, engine, notifier);
    }
  }

  private int serve(ServerConfig config, StorageEngineProvider engine, ServiceNotifier notifier)
      throws InterruptedException {
    ServerConfig.Tls tls = config.service().tls();
    if (tls.clients().tls().isPresent() || tls.peers().port().options().isPresent()) {
      NativeCrypto.install();
    }
    ProcessEnd end =
        new ProcessEnd(step -> start(config, engine, step), notifier, handoverMax(config));
    try {
      boolean repeated = RepeatedRecovery.isAsked(config);
      Server server = end.begin();
      if (repeated && RepeatedRecovery.findsNoLeader(config, server.node())) {
        throw end.refuse(server, RepeatedRecovery.unconfirmed(config));
      }
      Banner.print(config, Banner.isAlone(config, server.node()), out);
      if (dialect == Dialect.ETCD) {
        EtcdLogLines.whenReady(server.node());
      }
      server = new Supervisor<>(end, null).follow(server);
      StartException refusal = server.lateRefusal().orElse(null);
      if (refusal != null) {
        throw end.refuse(server, refusal);
      }
      return end.exitCode(server);
    } catch (StartException e) {
      if (end.isSignalled()) {
        return 0;
      }
      CommandLineInterface.report(spec.commandLine(), config.describe(e));
      return CommandLineInterface.exitCode(e);
    } catch (InterruptedException e) {
      if (end.isSignalled()) {
        return 0;
      }
      throw e;
    }
  }

  private Node unlessLone(Node node, String name) throws StartException, InterruptedException {
    String alone = " To start it alone, leave the others out of --initial-cluster.";
    LoneStore store = new LoneStore(node, Diagnosis.ignoredList(name).text() + alone);
    try {
      if (dialect == Dialect.ETCD) {
        store.requireNoRival();
      } else {
        store.requireCompany();
      }
      return node;
    } catch (StartException | InterruptedException | RuntimeException e) {
      node.close();
      throw e;
    }
  }

  private Server start(ServerConfig config, StorageEngineProvider engine, NextStep step)
      throws StartException, InterruptedException {
    AutoCluster automatic = config.membership().automatic().orElse(null);
    Server.NodeStarter nodes =
        options ->
            unlessLone(
                Node.startWith(options, automatic, config.engine().backups(), step),
                options.member().name());
    Server started = Server.start(config, engine, nodes);
    // A new member has its directory only now.
    EtcdAdoption.leavePlaceholder(config, dialect);
    return started;
  }

  private static Duration handoverMax(ServerConfig config) {
    boolean seals = config.engine().backups().stream().anyMatch(BackupPlan::restoresLostCluster);
    return config.membership().automatic().isEmpty()
        ? Duration.ZERO
        : AutoCluster.HANDOVER_MAX.plus(seals ? AutoCluster.SAVE_MAX : Duration.ZERO);
  }

  private static void warnOfRejectedCache() {
    String folder = System.getProperty(START_CACHE, "");
    // A JVM that rejects its cache shares no classes.
    if (!folder.isEmpty() && !System.getProperty("java.vm.info", "").contains("sharing")) {
      LOG.atWarn()
          .addKeyValue("cache", folder)
          .log(
              "the start cache does not fit the jars or the JVM's options, so the first requests"
                  + " are slow; if the jars or their times have changed, let their owner run: {}",
              ShellWords.quoted(Path.of(folder).resolveSibling("bin/make-start-cache").toString()));
    }
  }

  private static void warn(List<String> warnings) {
    warnings.forEach(LOG::warn);
  }
}
