package io.metastore.app.cli;

import io.metastore.app.config.ConfigException;
import io.metastore.app.config.Dialect;
import io.metastore.app.config.ServerConfig;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/** Reader of a server's command line, for tests that need no server. */
public final class ServeArguments {
  private ServeArguments() {}

  /**
   * Returns the settings with which {@code metastore} would start.
   *
   * @throws CommandLine.ParameterException if a flag is unknown or incomplete
   */
  public static ServerConfig parse(List<String> arguments, Map<String, String> environment)
      throws ConfigException {
    List<String> normal = List.of(CommandLineInterface.normalize(arguments.toArray(String[]::new)));
    CommandLine serve =
        ServeCommand.commandLine(Dialect.METASTORE, normal, environment, System.out);
    serve.parseArgs(normal.subList(1, normal.size()).toArray(String[]::new));
    return ServerConfig.of(SettingFlags.given(serve.getCommandSpec()), environment);
  }
}
