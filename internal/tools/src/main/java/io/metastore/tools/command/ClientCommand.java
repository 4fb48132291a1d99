package io.metastore.tools.command;

import io.metastore.api.ConnectOptions;
import io.metastore.api.Metastore;
import io.metastore.api.error.MetastoreException;
import io.metastore.client.CommandClient;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.context.AccessFlags;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.CommandOutput;
import io.metastore.tools.terminal.OutputRow;
import io.metastore.tools.terminal.SafeText;
import io.metastore.tools.terminal.StandardStreams;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/**
 * Command of the client, with the flags that all have. Subcommands are methods of their command,
 * and inherit its flags.
 */
abstract class ClientCommand implements Callable<Integer> {
  @Spec private @Nullable CommandSpec spec;
  @Mixin private AccessFlags access = new AccessFlags();

  @Option(
      names = "--json",
      order = 100,
      scope = ScopeType.INHERIT,
      description = "Print one JSON object for each result.")
  private boolean json;

  @Option(
      names = {"-h", "--help"},
      order = 200,
      usageHelp = true,
      scope = ScopeType.INHERIT,
      description = "Show this help.")
  boolean help;

  private @Nullable StandardStreams streams;
  private @Nullable CommandOutput output;
  private @Nullable ClusterSurvey survey;
  private @Nullable OverviewClient reports;
  private String endpoints = "";

  /** Work without a cluster, which returns the exit code. */
  @FunctionalInterface
  interface LocalWork {
    int run() throws IOException, InterruptedException;
  }

  /** Work with a cluster, which returns the exit code. */
  @FunctionalInterface
  interface ClusterWork {
    int run(Metastore store) throws IOException, InterruptedException;
  }

  /** Refuses a command whose subcommand is missing. Commands without subcommands override this. */
  @Override
  public Integer call() throws IOException {
    CommandSpec own = Objects.requireNonNull(spec);
    throw new ParameterException(
        own.commandLine(), "say what to do: " + String.join(", ", own.subcommands().keySet()));
  }

  final void attach(StandardStreams attached) {
    streams = attached;
  }

  final void json(boolean wanted) {
    json = wanted;
  }

  final StandardStreams streams() {
    return Objects.requireNonNull(streams);
  }

  final AccessFlags access() {
    return access;
  }

  final CommandOutput out() {
    if (output == null) {
      output = new CommandOutput(streams(), json);
    }
    return output;
  }

  /** Runs work, prints its failure, and returns the exit code. */
  final int locally(LocalWork work) throws IOException {
    CommandFailure failure;
    try {
      try {
        return work.run();
      } finally {
        out().flush();
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      failure = new CommandFailure(ExitCodes.FAILED, "interrupted");
    } catch (MetastoreException e) {
      failure = explain(e);
      if (out().isListing()) {
        failure =
            new CommandFailure(
                failure.exitCode(), failure.getMessage() + "; the output is incomplete");
      }
    } catch (IllegalArgumentException e) {
      // The API checks names, passwords and URLs.
      failure = CommandFailure.usage(String.valueOf(e.getMessage()));
    } catch (CommandFailure e) {
      failure = e;
    }
    if (failure.exitCode() != ExitCodes.BROKEN_PIPE) {
      streams().err().println(SafeText.of("metastore: " + failure.getMessage()));
    }
    return failure.exitCode();
  }

  private void hint(String obstacles) {
    streams().err().println(SafeText.of("metastore: still waiting for a server. " + obstacles));
  }

  /** Runs work with a connection, prints its failure, and returns the exit code. */
  final int connected(ClusterWork work) throws IOException {
    return locally(
        () -> {
          ConnectOptions options = access.resolve(streams()).connection(streams());
          endpoints =
              options.endpoints().stream().map(URI::toString).collect(Collectors.joining(","));
          try (Metastore store = CommandClient.connect(options, this::hint);
              OverviewClient overview = new OverviewClient(options)) {
            reports = overview;
            survey = new ClusterSurvey(store, overview, options);
            return work.run(store);
          }
        });
  }

  /** Returns the verdict on the cluster, within {@link #connected}. */
  final ClusterHealth health() throws IOException, InterruptedException {
    return Objects.requireNonNull(survey).run();
  }

  /** Returns the reader of the cluster's reports, within {@link #connected}. */
  final OverviewClient reports() {
    return Objects.requireNonNull(reports);
  }

  /** Prints rows from the cluster as a table. */
  final int listing(Function<Metastore, Stream<OutputRow>> rows) throws IOException {
    return connected(
        store -> {
          out().table(rows.apply(store));
          return 0;
        });
  }

  /** Makes one change, and prints a sentence or {@code {"ok":true}}. */
  final int change(Consumer<Metastore> change, String sentence) throws IOException {
    return connected(
        store -> {
          change.accept(store);
          return done(sentence);
        });
  }

  /** Prints the result of a change that has no details, and returns the exit code. */
  final int done(String sentence) {
    out().result(new OutputRow().with("ok", true), sentence);
    return 0;
  }

  /** Returns the endpoints of the connection, for messages. */
  final String endpoints() {
    return endpoints;
  }

  /** Returns the failure for the user, with its exit code. */
  CommandFailure explain(MetastoreException e) {
    return ClusterFailures.explain(e, endpoints, this::permission);
  }

  /** Returns how the user gets the right to run this command. See {@link Remedies}. */
  String permission() {
    return Remedies.ROOT;
  }
}
