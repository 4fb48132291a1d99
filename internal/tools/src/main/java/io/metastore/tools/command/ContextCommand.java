package io.metastore.tools.command;

import io.metastore.tools.context.ClusterAccess;
import io.metastore.tools.context.ContextFile;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.OutputRow;
import io.metastore.tools.terminal.OutputTable;
import io.metastore.tools.terminal.StandardStreams;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Command {@code metastore context}. */
@Command(name = "context", description = "Save endpoints and credentials under a name.")
final class ContextCommand extends ClientCommand {
  @Command(name = "set", description = "Create or replace a context, from the flags below.")
  int set(
      @Parameters(paramLabel = "<context>") String name,
      @Option(
              names = "--save-password",
              description = "Ask for the password, or read it from standard input, and save it.")
          boolean savePassword)
      throws IOException {
    return locally(
        () -> {
          if (!name.matches("[\\p{L}\\p{N}][\\p{L}\\p{N}._@-]*")) {
            throw CommandFailure.usage("the name of a context has letters, digits and . _ @ -");
          }
          ClusterAccess context = access().typed();
          if (context.get("endpoints").isEmpty()) {
            throw CommandFailure.usage("a context needs --endpoints");
          }
          var _ = context.anonymousConnection();
          if (savePassword) {
            String user =
                context
                    .get("user")
                    .orElseThrow(() -> CommandFailure.usage("--save-password needs --user"));
            String password =
                streams().isInteractive()
                    ? UserCommand.newPassword(streams(), user)
                    : StandardStreams.firstLine(streams().in());
            if (password.isEmpty()) {
              throw CommandFailure.usage("the password is empty");
            }
            context = new ClusterAccess(Map.of("password", password)).over(context);
          }
          access()
              .requireOneCluster(
                  context, context.hasPassword() ? context.user(streams()).orElse(null) : null);
          ContextFile.read(streams()).set(name, context);
          return done("Saved. `metastore context use " + name + "` makes it the default.");
        });
  }

  @Command(name = "use", description = "Make a context the default.")
  int use(@Parameters(paramLabel = "<context>") String name) throws IOException {
    return locally(
        () -> {
          ContextFile.read(streams()).use(name);
          if (streams()
              .variable("ETCDCTL_ENDPOINTS")
              .or(() -> streams().variable("METASTORE_CONTEXT"))
              .isPresent()) {
            out().note("ETCDCTL_ENDPOINTS or METASTORE_CONTEXT is set, and takes precedence.");
          }
          return done("The default context is " + name + ".");
        });
  }

  @Command(name = "list", description = "List the contexts, without their passwords.")
  int list() throws IOException {
    return locally(
        () -> {
          ContextFile file = ContextFile.read(streams());
          try (OutputTable table = out().table()) {
            file.contexts()
                .forEach(
                    (name, context) ->
                        table.add(
                            new OutputRow()
                                .with("name", name)
                                .with("default", file.current().equals(Optional.of(name)))
                                .with("endpoints", context.get("endpoints").orElse(null))
                                .with("user", context.get("user").orElse(null))));
          }
          return 0;
        });
  }

  @Command(name = "delete", description = "Delete a context.")
  int delete(@Parameters(paramLabel = "<context>") String name) throws IOException {
    return locally(
        () -> {
          ContextFile.read(streams()).delete(name);
          return done("Deleted the context " + name + ".");
        });
  }
}
