package io.metastore.app.cli;

import io.metastore.app.version.Versions;
import io.metastore.tools.terminal.StandardStreams;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Writer of a man page for each command, from the model of its help page. The build of the Debian
 * package runs it. For one thread.
 */
final class ManPages {
  private final StringBuilder page = new StringBuilder();

  private ManPages() {}

  /** Writes the pages. The arguments are an existing folder and the date of the pages. */
  public static void main(String[] args) throws IOException {
    StandardStreams streams = StandardStreams.detached(System.out, System.err, Map.of());
    CommandLine all = CommandLineInterface.commandLine(List.of("help"), System.out, streams);
    write(all.getCommandSpec(), Path.of(args[0]), args[1]);
  }

  private static void write(CommandSpec command, Path folder, String date) throws IOException {
    Files.writeString(
        folder.resolve(command.qualifiedName("-") + ".1"), new ManPages().render(command, date));
    for (CommandSpec subcommand : subcommands(command)) {
      write(subcommand, folder, date);
    }
  }

  private static List<CommandSpec> subcommands(CommandSpec command) {
    return command.subcommands().values().stream()
        .map(CommandLine::getCommandSpec)
        .filter(subcommand -> !subcommand.usageMessage().hidden())
        .distinct()
        .toList();
  }

  private String render(CommandSpec command, String date) {
    UsageMessageSpec usage = command.usageMessage();
    String name = command.qualifiedName("-");
    page.append(
        ".TH %s 1 %s \"MetaStore %s\"\n.nh\n.ad l\n"
            .formatted(name.toUpperCase(Locale.ROOT), date, Versions.metastore()));
    page.append(".SH NAME\n" + name + " \\- " + escaped(summary(command)) + "\n");
    String synopsis = new CommandLine.Help(command).synopsis(0);
    section("SYNOPSIS", paragraphs(synopsis.replaceAll("\\s+", " ")));
    section("DESCRIPTION", paragraphs(formatted(usage.description())));
    section(
        "COMMANDS",
        subcommands(command).stream()
            .map(subcommand -> item(subcommand.qualifiedName("-") + "(1)", summary(subcommand)))
            .collect(Collectors.joining()));
    section("ARGUMENTS", items(command.positionalParameters()));
    section("OPTIONS", items(options(command)));
    section(
        "EXIT STATUS",
        usage.exitCodeList().entrySet().stream()
            .map(code -> item(code.getKey(), code.getValue()))
            .collect(Collectors.joining()));
    section("NOTES", paragraphs(formatted(usage.footer())));
    if (command.parent() != null) {
      section("SEE ALSO", paragraphs(command.parent().qualifiedName("-") + "(1)"));
    }
    return page.toString();
  }

  /** Options on methods come in an order that differs between runs, so they state their own. */
  private static List<OptionSpec> options(CommandSpec command) {
    return command.options().stream().sorted(Comparator.comparingInt(OptionSpec::order)).toList();
  }

  private void section(String title, String body) {
    if (!body.isEmpty()) {
      page.append(".SH ").append(title).append('\n').append(body);
    }
  }

  private static String summary(CommandSpec command) {
    return formatted(command.usageMessage().description()).lines().findFirst().orElseThrow();
  }

  private static String items(List<? extends ArgSpec> arguments) {
    return arguments.stream()
        .filter(argument -> !argument.hidden())
        .map(argument -> item(label(argument), formatted(argument.description())))
        .collect(Collectors.joining());
  }

  private static String label(ArgSpec argument) {
    if (!(argument instanceof OptionSpec option)) {
      return argument.paramLabel();
    }
    String names = String.join(", ", option.names());
    if (option.arity().max() == 0) {
      return names;
    }
    String value = "=" + option.paramLabel();
    return names + (option.arity().min() == 0 ? "[" + value + "]" : value);
  }

  private static String item(String label, String text) {
    return ".TP\n\\fB" + escaped(label) + "\\fR\n" + paragraphs(text);
  }

  /** Returns the text of lines, which picocli treats as format strings. */
  private static String formatted(String[] lines) {
    return String.join("\n", lines).replace("%n", "\n").replace("%%", "%").strip();
  }

  private static String paragraphs(String text) {
    return text.lines()
        .map(line -> "\\&" + escaped(line.stripTrailing()) + "\n")
        .collect(Collectors.joining(".br\n"));
  }

  private static String escaped(String text) {
    return text.replace("\\", "\\e")
        .replace("-", "\\-")
        .replace("'", "\\(aq")
        .replace("`", "\\(ga");
  }
}
