package io.metastore.app;

import java.util.List;
import java.util.stream.Stream;

/** The commands that {@code bin/make-start-cache} records in one JVM, for the client's cache. */
final class ClientTraining {
  private static final List<String> SHORT_COMMANDS =
      List.of("put key value", "del other", "lease grant 60", "member list", "user list", "status");

  private ClientTraining() {}

  /** Runs the commands with the given flags of the connection. */
  public static void main(String[] flags) {
    Main.prepare();
    for (String command : SHORT_COMMANDS) {
      // If one fails on a busy machine, the cache is still of use.
      var _ = run(command, flags);
    }
    // This form needs picocli, so that the cache has the classes of the JDK that picocli uses.
    System.exit(run("get key --json --limit 1", flags));
  }

  private static int run(String command, String[] flags) {
    return Main.run(
        Stream.concat(Stream.of(command.split(" ")), Stream.of(flags)).toArray(String[]::new));
  }
}
