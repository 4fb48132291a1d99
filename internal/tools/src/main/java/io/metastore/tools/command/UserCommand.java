package io.metastore.tools.command;

import io.metastore.api.Metastore;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.OutputRow;
import io.metastore.tools.terminal.PasswordText;
import io.metastore.tools.terminal.StandardStreams;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Command {@code metastore user}. */
@Command(name = "user", description = "Manage users, their passwords and their roles.")
final class UserCommand extends ClientCommand {
  private static final String PASSWORD =
      "A terminal asks for the password. Otherwise it is the only line of standard input.";

  @Command(name = "list", description = "List the users with their roles.")
  int list() throws IOException {
    return listing(store -> store.admin().access().users().stream().map(user -> row(store, user)));
  }

  @Command(name = "get", description = "Show the roles of a user.")
  int get(@Parameters(paramLabel = "<user>") String user) throws IOException {
    return listing(store -> Stream.of(row(store, user)));
  }

  private static OutputRow row(Metastore store, String user) {
    return new OutputRow().with("user", user).with("roles", store.admin().access().rolesOf(user));
  }

  @Command(
      name = "add",
      description = {"Add a user.", PASSWORD})
  int add(
      @Parameters(paramLabel = "<user>") String user,
      @Option(names = "--no-password", description = "The user has only a client certificate.")
          boolean noPassword)
      throws IOException {
    return connected(
        store -> {
          if (noPassword) {
            store.admin().access().addUserWithoutPassword(user);
          } else {
            store.admin().access().addUser(user, newPassword(streams(), user));
          }
          return done("Added the user " + user + ".");
        });
  }

  @Command(
      name = "passwd",
      description = {"Change the password of a user.", PASSWORD})
  int passwd(@Parameters(paramLabel = "<user>") String user) throws IOException {
    return connected(
        store -> {
          store.admin().access().changePassword(user, newPassword(streams(), user));
          return done("Changed the password of " + user + ".");
        });
  }

  @Command(name = "delete", description = "Delete a user.")
  int delete(@Parameters(paramLabel = "<user>") String user) throws IOException {
    return change(
        store -> store.admin().access().deleteUser(user), "Deleted the user " + user + ".");
  }

  @Command(name = "grant", description = "Give a role to a user.")
  int grant(
      @Parameters(paramLabel = "<user>") String user,
      @Parameters(paramLabel = "<role>") String role)
      throws IOException {
    return change(
        store -> store.admin().access().grantRole(user, role),
        user + " has the role " + role + ".");
  }

  @Command(name = "revoke", description = "Take a role from a user.")
  int revoke(
      @Parameters(paramLabel = "<user>") String user,
      @Parameters(paramLabel = "<role>") String role)
      throws IOException {
    return change(
        store -> store.admin().access().revokeRole(user, role),
        user + " no longer has the role " + role + ".");
  }

  /** Asks twice for a password on a terminal, or reads it from a pipe. */
  static String newPassword(StandardStreams streams, String user) throws IOException {
    if (!streams.isInteractive()) {
      return PasswordText.read(streams.in(), "standard input ");
    }
    Optional<String> password = streams.askPassword("Password for " + user);
    if (password.isEmpty()) {
      throw CommandFailure.usage(
          "no password: pipe it in, or type it at the prompt, which appears only if the"
              + " output is not redirected");
    }
    if (!password.equals(streams.askPassword("Once more"))) {
      throw CommandFailure.usage("the passwords differ; nothing was changed");
    }
    return password.get();
  }
}
