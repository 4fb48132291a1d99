package io.metastore.app.cli;

import io.metastore.app.config.ConfigException;
import io.metastore.app.config.ServerConfig;
import io.metastore.app.plugin.EngineCheck;
import io.metastore.app.plugin.StorageEngines;
import io.metastore.raft.InstalledEngines.Installed;
import io.metastore.raft.options.StartException;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.JsonOutput;
import io.metastore.tools.terminal.OutputRow;
import io.metastore.tools.terminal.OutputTable;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Command {@code metastore engines}: lists the installed storage engines and tests each of them.
 */
@Command(
    name = "engines",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "List the installed storage engines with their version and origin, and test each of them"
          + " with a small store in a temporary directory.",
      "The exit code is 1 if an engine does not work or a plug-in cannot be loaded."
    })
final class EnginesCommand implements Callable<Integer> {
  private static final String PLUGINS = "plugins-dir";

  private record Row(String name, String version, String health, String from) {
    OutputRow cells() {
      return new OutputRow()
          .with("name", name)
          .with("version", version)
          .with("health", health)
          .with("from", from);
    }
  }

  private final Map<String, String> environment;
  private final PrintStream out;

  @Option(names = "--json", description = "Print a JSON object instead of a table.")
  private boolean json;

  @Option(
      names = "--" + PLUGINS,
      paramLabel = "<path>",
      description = "Directory with plug-ins. Default: plugins/ of the distribution")
  private List<String> plugins = List.of();

  @Parameters(paramLabel = "<name>", description = "Engines to list and test. Default: all")
  private List<String> names = List.of();

  EnginesCommand(Map<String, String> environment, PrintStream out) {
    this.environment = environment;
    this.out = out;
  }

  @Override
  public Integer call() throws ConfigException, StartException, IOException {
    ServerConfig config =
        ServerConfig.of(plugins.isEmpty() ? Map.of() : Map.of(PLUGINS, plugins), environment);
    StorageEngines engines = StorageEngines.installed(config);
    for (String name : names) {
      try {
        var _ = engines.named(name, name);
      } catch (StartException missing) {
        // The engine may be in a plug-in that does not load.
        List<String> reasons = new ArrayList<>(engines.warnings());
        reasons.addFirst(String.valueOf(missing.getMessage()));
        throw new StartException(String.join("; ", reasons));
      }
    }
    boolean allWork = engines.warnings().isEmpty();
    List<Row> rows = new ArrayList<>();
    for (Installed engine : engines.all()) {
      if (!names.isEmpty() && !names.contains(engine.provider().name())) {
        continue;
      }
      String health = EngineCheck.failure(engine.provider()).orElse("ok");
      allWork &= health.equals("ok");
      rows.add(
          new Row(engine.provider().name(), engine.provider().version(), health, engine.where()));
    }
    if (json) {
      OutputRow all = new OutputRow().with("engines", rows.stream().map(Row::cells).toList());
      out.println(JsonOutput.spaced(all.with("ignored", engines.warnings())));
    } else {
      printTable(rows, engines.warnings());
    }
    out.flush();
    return allWork ? 0 : ExitCodes.FAILED;
  }

  private void printTable(List<Row> rows, List<String> warnings) {
    // The health may be a long message, so it is the last column.
    List<List<String>> table = new ArrayList<>();
    table.add(List.of("ENGINE", "VERSION", "FROM", "HEALTH"));
    rows.forEach(row -> table.add(List.of(row.name, row.version, row.from, row.health)));
    OutputTable.aligned(table).forEach(out::println);
    warnings.forEach(out::println);
  }
}
