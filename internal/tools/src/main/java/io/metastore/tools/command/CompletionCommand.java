package io.metastore.tools.command;

import io.metastore.api.Bytes;
import io.metastore.api.ConnectOptions;
import io.metastore.api.Metastore;
import io.metastore.api.error.MetastoreException;
import io.metastore.client.GrpcProvider;
import io.metastore.protocol.history.KeyTree;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.context.AccessFlags;
import io.metastore.tools.context.ClusterAccess;
import io.metastore.tools.context.ContextFile;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.CommandOutput;
import io.metastore.tools.terminal.SafeText;
import io.metastore.tools.terminal.StandardStreams;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Command {@code metastore completion}: scripts for shells, and the candidates that they ask for.
 */
@Command(
    name = "completion",
    description = {
      "Print a script that completes commands, flags and keys in a shell.",
      "bash: source <(metastore completion bash)",
      "zsh:  source <(metastore completion zsh)",
      "fish: metastore completion fish | source"
    })
final class CompletionCommand implements Callable<Integer> {
  private static final int KEYS_MAX = 200;
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  // The line is in a variable, because other users can see arguments.
  private static final Map<String, String> SCRIPTS =
      Map.of(
          "bash",
          """
          _metastore() {
            local candidate
            COMPREPLY=()
            while IFS= read -r candidate; do
              COMPREPLY+=("$candidate")
            done < <(METASTORE_LINE=${COMP_LINE:0:COMP_POINT} METASTORE_WORD=$2 \\
              "${1/#\\~/$HOME}" completion bash --candidates 2>/dev/null)
            [[ ${COMPREPLY[0]-} != */ ]] || compopt -o nospace 2>/dev/null
            return 0
          }
          complete -o default -F _metastore metastore
          """,
          "zsh",
          """
          _metastore() {
            local -a all
            all=(${(f)"$(METASTORE_LINE="${words[1,CURRENT-1]} $QIPREFIX$PREFIX" \\
              ${~words[1]} completion zsh --candidates 2>/dev/null)"})
            (( $#all )) || { compset -P 1 '--*='; _files; return }
            compadd -S '' -- ${(M)all:#*/}
            compadd -- ${all:#*/}
            return 0
          }
          (( $+functions[compdef] )) || { autoload -Uz compinit && compinit -i }
          compdef _metastore metastore
          """,
          "fish",
          """
          function __metastore_candidates
            set -lx METASTORE_LINE (commandline -cp | string collect)
            set -l program (string replace -r '^~/' "$HOME/" -- (commandline -opc)[1])
            set -g __metastore_found ($program completion fish --candidates 2>/dev/null)
            set -q __metastore_found[1]
          end
          complete -c metastore -n __metastore_candidates -f -a '$__metastore_found'
          """);

  private final StandardStreams streams;
  private final Function<String, CommandLine> program;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "bash|zsh|fish", description = "The shell.")
  private String shell = "";

  @Option(names = "--candidates", hidden = true)
  private boolean candidates;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  boolean help;

  CompletionCommand(StandardStreams streams, Function<String, CommandLine> program) {
    this.streams = streams;
    this.program = program;
  }

  @Override
  public Integer call() {
    String script = SCRIPTS.get(shell);
    if (script == null) {
      throw new ParameterException(spec.commandLine(), "the shell must be bash, zsh or fish");
    }
    CommandOutput out = new CommandOutput(streams, false);
    try {
      (candidates ? completions() : script.lines()).forEach(out::line);
      out.flush();
      return 0;
    } catch (IOException | MetastoreException | CommandFailure | IllegalArgumentException e) {
      // The scripts discard this line.
      streams.err().println(SafeText.of("metastore: " + e.getMessage()));
      return ExitCodes.FAILED;
    }
  }

  private Stream<String> completions() throws IOException {
    TypedLine line = TypedLine.parse(streams.variable("METASTORE_LINE").orElse(""));
    if (line.words().size() < 2) {
      return Stream.empty();
    }
    String typed = line.words().getLast();
    Stream<String> found =
        candidates(commandFirst(line.words().subList(1, line.words().size() - 1)), typed)
            .filter(word -> word.startsWith(typed) && word.codePoints().allMatch(SafeText::isSafe));
    if (!shell.equals("bash")) {
      return found;
    }
    // bash replaces only its own last word, which ends at : and =, and it adds no quotes.
    String word = streams.variable("METASTORE_WORD").orElse("");
    return found
        .flatMap(all -> line.escape(all.substring(typed.length())).stream())
        .map(word::concat);
  }

  /** Moves the command before the flags of the connection, each of which has a value. */
  private static List<String> commandFirst(List<String> words) {
    int command = 0;
    while (command < words.size() && AccessFlags.isFlag(words.get(command))) {
      command += words.get(command).contains("=") ? 1 : 2;
    }
    List<String> moved = new ArrayList<>(words);
    if (command < words.size()) {
      moved.addFirst(moved.remove(command));
    }
    return moved;
  }

  private Stream<String> candidates(List<String> before, String typed) throws IOException {
    CommandLine top = program.apply(before.isEmpty() ? "" : before.getFirst());
    CommandSpec command = top.getCommandSpec();
    OptionSpec open = null;
    int position = 0;
    for (String word : before) {
      CommandLine subcommand = command.subcommands().get(word);
      if (open != null) {
        open = null;
      } else if (subcommand != null) {
        command = subcommand.getCommandSpec();
      } else if (word.startsWith("-")) {
        OptionSpec option = command.optionsMap().get(word);
        open = option != null && option.arity().min() > 0 ? option : null;
      } else {
        position++;
      }
    }
    if (open != null) {
      return values(open, top, before, typed);
    }
    int equals = typed.indexOf('=');
    OptionSpec attached = equals < 0 ? null : command.optionsMap().get(typed.substring(0, equals));
    if (attached != null) {
      return values(attached, top, before, typed.substring(equals + 1))
          .map(typed.substring(0, equals + 1)::concat);
    }
    if (typed.startsWith("-")) {
      return command.options().stream().filter(flag -> !flag.hidden()).map(OptionSpec::longestName);
    }
    return position < command.positionalParameters().size()
        ? values(command.positionalParameters().get(position), top, before, typed)
        : command.subcommands().keySet().stream();
  }

  /** Returns the values of an argument, whose label tells their kind. */
  private Stream<String> values(
      ArgSpec argument, CommandLine top, List<String> before, String typed) throws IOException {
    String label = argument.paramLabel();
    if (label.equals("<context>")) {
      return ContextFile.read(streams).contexts().keySet().stream();
    }
    if (!label.equals("<key>") && !label.equals("<prefix>")) {
      return label.matches("\\w+(\\|\\w+)+")
          ? Pattern.compile("\\|").splitAsStream(label)
          : Stream.empty();
    }
    // The line is not complete, but its flags may name the cluster.
    CommandLine named = top.getSubcommands().get(before.getFirst());
    if (named == null || !(named.getCommand() instanceof ClientCommand client)) {
      return Stream.empty();
    }
    tolerateMistakes(top);
    top.parseArgs(before.toArray(String[]::new));
    ClusterAccess access = client.access().resolve(streams);
    ConnectOptions options = access.connection(streams);
    Duration timeout = access.timeout().orElse(TIMEOUT);
    try (Metastore store = new GrpcProvider().connect(options.withRequestTimeout(timeout))) {
      KeyTree page = KeyTree.read(store, Bytes.of(typed), Bytes.EMPTY, 0, KEYS_MAX);
      // Without the mark, a shell would insert what only the first keys have in common.
      return Stream.concat(
          page.children().stream().flatMap(child -> SafeText.utf8(child.path()).stream()),
          page.next().stream().map(more -> typed + "..."));
    }
  }

  private static void tolerateMistakes(CommandLine line) {
    line.getCommandSpec().parser().collectErrors(true);
    line.getSubcommands().values().forEach(CompletionCommand::tolerateMistakes);
  }
}
