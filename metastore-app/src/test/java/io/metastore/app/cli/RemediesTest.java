package io.metastore.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.metastore.api.Bytes;
import io.metastore.app.cli.ClientCall.Ended;
import io.metastore.tools.terminal.StandardStreams;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A user without rights runs each command, follows the remedy of its refusal, and succeeds. */
final class RemediesTest {
  /**
   * Commands that are refused. {@code #} is the user's name, {@code /#/k} a key with two versions,
   * and {@code /#/leased} the key of the lease {@code LEASE}. Behind a bar is the failure that
   * remains for root too, because the learner does not run or the quota does not exist.
   */
  private static final List<String> REFUSED =
      List.of(
          "get /#/k",
          "get /#/ --prefix",
          "get /#/k --at now",
          "put /#/k 3",
          "put /#/new 3 --if-rev 0",
          "put /#/new 3 --ttl 1h",
          "put /#/new 3 --lease LEASE",
          "put --escaped /#/it's\\x00\\\\ 3",
          "put -- -# 3",
          "del /#/k",
          "del /#/ --prefix --yes",
          "del /#/ --prefix --dry-run",
          "ls",
          "ls /#",
          "ls /#/ --recursive",
          "tree /#/",
          "watch /#/k --rev REVISION --count 1",
          "history /#/k",
          "history /#/ --prefix",
          "diff /#/k",
          "restore /#/k --rev REVISION",
          "restore /#/ --prefix --rev REVISION --yes",
          "export /#/",
          "import FILE",
          "lease list",
          "lease get LEASE",
          "lease keep-alive LEASE --once",
          "lease revoke LEASE",
          "lock /#/lock true",
          "top /#/ --count 1 --interval 1ms",
          "top --callers --count 1",
          "compact REVISION --yes",
          "compact --keep 1 --yes",
          "snapshot save FILE --overwrite",
          "snapshot save -",
          "member add # --peer-urls SILENT --learner",
          "member promote LEARNER | learner",
          "member update MEMBER --peer-urls PEER",
          "member remove LEARNER --yes",
          "member keep MEMBER --yes",
          "member move-leader LEARNER | transferee",
          "alarm disarm",
          "quota set /#/ --keys 100",
          "quota remove /#/ | has no quota",
          "user list",
          "user get root",
          "user add #-friend",
          "user passwd #",
          "user delete #-other",
          "user grant #-other #-other",
          "user revoke #-other #-other",
          "role list",
          "role get #-other",
          "role add #-new",
          "role delete #-other",
          "role grant #-other read /a",
          "role revoke #-other /#/k",
          "role allow #-other hash",
          "role disallow #-other top",
          "auth enable",
          "auth disable",
          "upgrade status",
          "upgrade finalize",
          "migrate --from URL --from-user #:pw --unfence",
          "bench put --total 1 --warmup 0s --endpoints URL --user #:pw");

  /** Commands that any user may run. */
  private static final List<String> OPEN =
      List.of(
          "status",
          "events",
          "member list",
          "alarm list",
          "quota list",
          "auth status",
          "lease grant 1h");

  /** Commands that ask no cluster. The other loads of bench have the remedy of {@code put}. */
  private static final Pattern NOT_RUN =
      Pattern.compile(
          "(serve|etcd|dev|engines|context|completion|version|help|bench"
              + "|snapshot (status|restore|verify|promote))( .*)?");

  private static final Pattern REMEDY = Pattern.compile("`metastore ([^`]*)`");
  private static final Pattern WORD = Pattern.compile("(?:'[^']*'|\\\\.|[^ '])+");

  private static Stream<String> leaves(CommandLine command) {
    return command.getSubcommands().isEmpty()
        ? Stream.of(command.getCommandSpec().qualifiedName().replaceFirst("metastore ", ""))
        : command.getSubcommands().values().stream().flatMap(RemediesTest::leaves);
  }

  @Test
  void everyCommandHasARow() {
    StandardStreams streams = StandardStreams.detached(System.out, System.err, Map.of());
    assertEquals(
        List.of(),
        leaves(CommandLineInterface.commandLine(List.of("help"), System.out, streams))
            .filter(name -> !NOT_RUN.matcher(name).matches())
            .filter(
                name ->
                    Stream.concat(REFUSED.stream(), OPEN.stream())
                        .noneMatch(row -> (row + " ").startsWith(name + " ")))
            .toList());
  }

  @TestFactory
  @Tag("long")
  Stream<DynamicTest> theNamedRemedyWorks(@TempDir Path folder) throws Exception {
    SecuredServer server = new SecuredServer(folder);
    server.addUserAndRole("nobody");
    Stream<DynamicTest> open =
        OPEN.stream().map(row -> dynamicTest(row, () -> server.as("nobody").run(row).ok()));
    Stream<DynamicTest> refused =
        IntStream.range(0, REFUSED.size())
            .mapToObj(
                i ->
                    dynamicTest(
                        REFUSED.get(i), () -> check(server, folder, "u" + i, REFUSED.get(i))));
    return Stream.concat(open, refused).onClose(server::close);
  }

  private static void check(SecuredServer server, Path folder, String user, String row)
      throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      try {
        follow(server, folder, user, row, "http://127.0.0.1:" + silent.getLocalPort());
      } finally {
        cleanUp(server, row);
      }
    }
  }

  private static void follow(
      SecuredServer server, Path folder, String user, String row, String silent)
      throws IOException {
    if (row.contains("LEARNER") || row.startsWith("member keep")) {
      server.root("member add learner --learner --peer-urls " + silent);
    }
    String[] parts = row.split(" \\| ", -1);
    String line =
        prepare(server, folder, user, parts[0].replace("#", user).replace("SILENT", silent));
    if (row.equals("alarm disarm")) {
      server.raiseAlarm();
    }
    Ended refused = server.as(user).input(Bytes.of("pw")).run(line);
    assertNotEquals(0, refused.exitCode(), refused.err());

    List<String> remedies =
        REMEDY.matcher(refused.err()).results().map(found -> found.group(1)).toList();
    if (remedies.isEmpty()) {
      assertTrue(refused.err().contains("with the role root"), refused.err());
      server.root("user grant " + user + " root");
    }
    for (String remedy : remedies) {
      Set<String> keys = remedy.contains("KEY") ? Set.of("new", "leased") : Set.of("");
      keys.forEach(
          key ->
              ask(
                  server,
                  remedy.replaceAll("ROLE|USER", user).replace("KEY", "/" + user + "/" + key)));
    }
    boolean onKeys = line.contains("/" + user) && !line.matches("(role|quota) .*");
    assertFalse(
        onKeys && server.root("user get " + user).contains("root"), "a remedy that is too wide");

    Ended again = server.as(user).input(Bytes.of("pw")).run(line);
    if (parts.length == 1) {
      again.ok();
    } else {
      assertEquals(server.as("root").run(line).err(), again.err());
      assertTrue(again.err().contains(parts[1]), again.err());
    }
  }

  /** Undoes what a row has done to the whole cluster. */
  private static void cleanUp(SecuredServer server, String row) {
    if (row.equals("auth disable")) {
      server.root("auth enable");
    } else if (row.startsWith("member")) {
      learner(server).ifPresent(id -> server.root("member remove --yes", id));
    }
  }

  /** Returns the id of the member that has never run. */
  private static Optional<String> learner(SecuredServer server) {
    return server
        .root("member list")
        .lines()
        .filter(member -> member.contains("learner"))
        .map(member -> member.substring(0, member.indexOf('\t')))
        .findFirst();
  }

  /** Runs a remedy as root, with its words as a shell would split them. */
  private static void ask(SecuredServer server, String remedy) {
    List<String> words =
        WORD.matcher(remedy)
            .results()
            .map(word -> word.group().replaceAll("'([^']*)'|\\\\(.)", "$1$2"))
            .toList();
    server.root(words.getFirst(), words.stream().skip(1).toArray(String[]::new));
  }

  /** Creates what a command refers to, and returns the command without placeholders. */
  private static String prepare(SecuredServer server, Path folder, String user, String line)
      throws IOException {
    server.addUserAndRole(user);
    if (line.contains("-other")) {
      server.addTeam(user + "-other");
      server.root("role grant %s-other read /%<s/k".formatted(user));
      server.root("role allow %s-other top".formatted(user));
    }
    String revision = server.root("put /" + user + "/k 1").replaceAll("\\D", "");
    server.root("put /" + user + "/k 2");
    String lease = server.root("lease grant 1h").strip();
    server.root("put /" + user + "/leased 1 --lease " + lease);
    Path file = Files.writeString(folder.resolve(user + ".json"), "{\"/" + user + "/new\": \"1\"}");
    String member =
        line.contains("MEMBER")
            ? server
                .root("member list --json")
                .lines()
                .filter(one -> !one.contains("\"name\":\"\""))
                .findFirst()
                .orElseThrow()
            : "";
    return line.replace("LEASE", lease)
        .replace("URL", server.url())
        .replace("LEARNER", line.contains("LEARNER") ? learner(server).orElseThrow() : "")
        .replace("REVISION", revision)
        .replace("FILE", file.toString())
        .replace("MEMBER", member.replaceAll("(?s).*\"name\":\"([^\"]*).*", "$1"))
        .replace("PEER", member.replaceAll("(?s).*\"peer_urls\":\\[\"([^\"]*).*", "$1"));
  }
}
