package io.metastore.app;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator learns of the night from {@code metastore events} and from the log. */
final class EventsIT {
  private static final String ANN = "ann:pass:wörd";

  @TempDir private Path folder;

  private static Command run(ServerProcess member, String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--endpoints=" + member.endpoint(), "--command-timeout=60s"));
    return Command.inThisJvm(all.toArray());
  }

  private static void change(ServerProcess member, String command) {
    Await.until(command, () -> run(member, command.split(" ", -1)).exitCode() == 0);
  }

  private static void awaitEvent(ServerProcess member, String regex) {
    Pattern line = Pattern.compile(regex);
    Await.until(regex, () -> line.matcher(run(member, "events", "--user=" + ANN).output()).find());
  }

  private static String http(ServerProcess member, String request, String login, String body)
      throws IOException {
    byte[] bytes = body.getBytes(UTF_8);
    String headers =
        String.join(
            "\r\n",
            request + " HTTP/1.1",
            "Host: localhost",
            "Authorization: Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)),
            "Connection: close",
            "Content-Length: " + bytes.length);
    return TestServer.raw(
        member.clientPort(), headers + "\r\n\r\n" + new String(bytes, ISO_8859_1));
  }

  private static void post(ServerProcess member, String path, String json) throws IOException {
    assertHas(http(member, "POST " + path, "", json.replace('\'', '"')), "HTTP/1.1 200");
  }

  private static void assertHas(String text, String part) {
    assertTrue(text.contains(part), text);
  }

  @Test
  void aUserWithAPasswordReadsTheEventsOfAllMembersAlsoWithoutAQuorum() throws Exception {
    try (ServerProcesses cluster = ServerProcesses.plan(folder, ServerProcesses.THREE)) {
      for (String name : cluster.names()) {
        cluster.launch(
            name,
            "--bcrypt-cost=4",
            "--storage=memory",
            "--election-timeout=3000",
            "--request-timeout=60000",
            "--max-failed-logins=3");
      }
      cluster.awaitServing();
      ServerProcess first = cluster.process("n1");
      change(first, "member move-leader n2");
      change(first, "member move-leader n1");
      change(first, "member add n4 --learner --peer-urls=http://127.0.0.1:" + FreePorts.next());
      post(first, "/v3/auth/user/add", "{'name': 'root', 'password': 'secret'}");
      post(first, "/v3/auth/user/add", "{'name': 'ann', 'password': 'pass:wörd'}");
      post(first, "/v3/auth/user/grant", "{'user': 'root', 'role': 'root'}");
      post(first, "/v3/auth/enable", "{}");
      for (String name : cluster.names()) {
        awaitEvent(first, name + " +info +" + name + " has started");
        awaitEvent(first, name + " +info +n1 was elected leader.\n");
      }
      awaitEvent(first, "n2 +info +n2 has .* to n1, because a move was requested");
      awaitEvent(first, "A member with the peer URL http://127.0.0.1:\\d+ was added");

      cluster.process("n2").kill();
      cluster.process("n3").kill();
      awaitEvent(first, "n1 is no longer the leader|n1 has lost its leader");
      awaitEvent(first, "n1 +warning +The cluster has no quorum");
      Command events = run(first, "events", "--user=" + ANN, "--json", "--limit=1");
      assertEquals(0, events.exitCode());
      assertEquals(1, events.output().lines().count(), events::output);
      assertHas(events.errors(), "raise --limit");
      assertHas(events.errors(), "Member n3 does not answer, so its events are missing.");
      assertHas(http(first, "GET /events", ANN, ""), "{\"member\":\"n2\",\"reason\":\"does not");
      assertOthersAreRefused(first);
    }
  }

  private static void assertOthersAreRefused(ServerProcess member) throws IOException {
    assertHas(run(member, "events").errors(), "authentication is on; log in with --user");
    assertEquals(9, run(member, "events", "--user=ann:wrong").exitCode());
    assertHas(http(member, "GET /events", "no colon", ""), "HTTP/1.1 401");
    // Only the reports take a password.
    assertHas(http(member, "GET /top", "root:secret", ""), "HTTP/1.1 401");
    assertHas(http(member, "GET /kv/a", "root:secret", ""), "HTTP/1.1 401");
    String answer = "";
    for (int guess = 0; guess < 100 && !answer.startsWith("HTTP/1.1 429"); guess++) {
      answer = http(member, "GET /events", "root:guess" + guess, "");
      assertFalse(answer.contains("\"events\""), answer);
    }
    assertHas(answer, "HTTP/1.1 429");
  }

  @Test
  void alarmsAndFailedBackupsAreEventsAtEveryLogLevelAndStayText() throws Exception {
    Path target = Files.createDirectory(folder.resolve("a\033[2J\nb"));
    try (ServerProcess server =
        ServerProcess.start(
            folder, "--log-level=error", "--snapshot-dir=" + target, "--snapshot-schedule=1s")) {
      change(server, "put top-secret top-secret");
      Files.move(target, folder.resolve("away"));
      awaitEvent(server, "warning +No snapshot saved .*" + Pattern.quote("a\\x1b[2J\\nb"));
      post(server, "/v3/maintenance/alarm", "{'action': 'ACTIVATE', 'alarm': 'NOSPACE'}");
      awaitEvent(server, "warning +The alarm NOSPACE .* refuses writes");
      change(server, "alarm disarm");
      awaitEvent(server, "info +The alarm NOSPACE .* has ended");

      for (String flag : List.of("--json", "--since=1h ago")) {
        String output = run(server, "events", flag).output();
        assertHas(output, "has started.");
        assertFalse(output.contains("\033") || output.contains("top-secret"), output);
      }
      assertEquals("", run(server, "events", "--since=2999-01-01").output());
    }
  }

  @Test
  void aStartAndAStopTakeAFewShortLinesOfTheLog() throws Exception {
    try (ServerProcess server = ServerProcess.start(folder)) {
      server.terminate();
      assertEquals(0, server.exitCode());
      List<String> info = server.errors().lines().filter(line -> line.contains(" INFO ")).toList();
      assertTrue(info.size() <= 10, server.errors());
      assertFalse(info.stream().anyMatch(line -> line.contains("heap-mib")), server.errors());
    }
  }

  @Test
  void aStartSaysHowTheLastRunEnded() throws Exception {
    try (ServerProcess first = ServerProcess.start(folder)) {
      assertFalse(run(first, "events").output().contains("last run"));
      first.terminate();
      assertEquals(0, first.exitCode());
    }
    try (ServerProcess second = ServerProcess.start(folder)) {
      assertHas(run(second, "events").output(), "The last run ended with an orderly stop.");
      second.kill();
    }
    try (ServerProcess third = ServerProcess.start(folder)) {
      String events = run(third, "events").output();
      assertHas(events, "warning   The last run ended abruptly");
      assertFalse(events.contains("orderly") || events.contains("="), events);
    }
  }
}
