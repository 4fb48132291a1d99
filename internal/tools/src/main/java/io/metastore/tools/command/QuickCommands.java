package io.metastore.tools.command;

import io.metastore.tools.terminal.StandardStreams;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Parser of the usual forms of the short commands. picocli would take a third of their time,
 * because a start cache cannot hold its classes. Every other form, and every mistake, is left to
 * picocli.
 */
public final class QuickCommands {
  private static final Set<String> SWITCHES = Set.of("json", "prefix", "yes");

  private final StandardStreams streams;
  private final List<String> words = new ArrayList<>();

  /** Values of the flags by their names without the dashes; empty for a switch. */
  private final Map<String, String> flags = new HashMap<>();

  @FunctionalInterface
  private interface Action {
    int run() throws IOException;
  }

  private QuickCommands(StandardStreams streams) {
    this.streams = streams;
  }

  /** Returns the exit code of the command; empty if it has another form and was not run. */
  public static OptionalInt run(String[] args, StandardStreams streams) throws IOException {
    QuickCommands line = new QuickCommands(streams);
    return line.parse(List.of(args).iterator()) ? line.dispatch() : OptionalInt.empty();
  }

  private boolean parse(Iterator<String> args) {
    while (args.hasNext()) {
      String arg = args.next();
      if (!arg.startsWith("-")) {
        words.add(arg);
        continue;
      }
      if (!arg.startsWith("--") || words.isEmpty()) {
        return false;
      }
      int equals = arg.indexOf('=');
      String name = arg.substring(2, equals < 0 ? arg.length() : equals);
      String value = "";
      if (equals >= 0 || !SWITCHES.contains(name)) {
        value = equals >= 0 ? arg.substring(equals + 1) : args.hasNext() ? args.next() : "";
        if (value.isEmpty() || value.startsWith("-") || SWITCHES.contains(name)) {
          return false;
        }
      }
      if (flags.put(name, value) != null) {
        return false;
      }
    }
    return !words.isEmpty();
  }

  private OptionalInt dispatch() throws IOException {
    if (is("get", 1)) {
      KeyGetCommand get = new KeyGetCommand();
      get.selection().select(words.get(1), take("prefix"));
      return execute(get, get::call);
    }
    if (is("put", 1) || is("put", 2)) {
      KeyPutCommand put = new KeyPutCommand();
      put.select(words.get(1), is("put", 2) ? words.get(2) : null);
      return execute(put, put::call);
    }
    if (is("del", 1)) {
      KeyDeleteCommand delete = new KeyDeleteCommand();
      delete.select(words.get(1), take("prefix"), take("yes"));
      return execute(delete, delete::call);
    }
    if (is("status", 0)) {
      StatusCommand status = new StatusCommand();
      return execute(status, status::call);
    }
    if (is("lease", 2) && words.get(1).equals("grant")) {
      LeaseCommand lease = new LeaseCommand();
      return execute(lease, () -> lease.grant(words.get(2)));
    }
    if (words.equals(List.of("member", "list"))) {
      MemberCommand member = new MemberCommand();
      return execute(member, member::list);
    }
    if (words.equals(List.of("user", "list"))) {
      UserCommand user = new UserCommand();
      return execute(user, user::list);
    }
    return OptionalInt.empty();
  }

  private boolean is(String command, int arguments) {
    return words.getFirst().equals(command) && words.size() == 1 + arguments;
  }

  /** Removes a switch, and returns true if it was given. */
  private boolean take(String name) {
    return flags.remove(name) != null;
  }

  /** Runs a command, unless one of the remaining flags is not common to all commands. */
  private OptionalInt execute(ClientCommand command, Action action) throws IOException {
    command.json(take("json"));
    for (Map.Entry<String, String> flag : flags.entrySet()) {
      if (!command.access().accept(flag.getKey(), flag.getValue())) {
        return OptionalInt.empty();
      }
    }
    command.attach(streams);
    return OptionalInt.of(action.run());
  }
}
