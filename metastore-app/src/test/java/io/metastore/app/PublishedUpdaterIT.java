package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The adapter is a state machine of Ratis: members work with the updater that Ratis publishes. */
@Tag("operations")
final class PublishedUpdaterIT {
  private static final int PUTS = 40;

  /** Only the published class has this nested one. */
  private static final String PUBLISHED = "StateMachineUpdater$State";

  private final Map<String, String> written = new HashMap<>();

  @Test
  void membersAgreeThroughPutsANewLeaderAndARestart(@TempDir Path folder) throws Exception {
    try (ServerProcesses members = ServerProcesses.plan(folder, ServerProcesses.THREE)) {
      for (String name : members.names()) {
        launch(members, name);
      }
      members.names().forEach(members::awaitReady);
      putThroughAll(members, "first");

      String leader = leader(members);
      members.process(leader).kill();
      Await.until("another leader", () -> !leader(members).equals(leader));
      putThroughAll(members, "second");

      launch(members, leader);
      members.awaitReady(leader);
      putThroughAll(members, "third");

      Set<String> hashes = new HashSet<>();
      for (String name : members.names()) {
        try (TestClient client = TestClient.of(members.process(name))) {
          assertEquals(written, Await.answer("a list", () -> client.values("/")));
        }
        hashes.add(field(members, name, "hashkv", "hash"));
        assertTrue(Files.readString(members.folder(name).resolve("classes")).contains(PUBLISHED));
      }
      assertEquals(1, hashes.size(), hashes::toString);
      for (String name : members.names()) {
        members.process(name).terminate();
        assertEquals(0, members.process(name).exitCode());
      }
    }
  }

  private static void launch(ServerProcesses members, String name) throws IOException {
    String options =
        "--patch-module=org.apache.ratis=%s -Xlog:class+load:file=%s::filecount=0"
            .formatted(
                Path.of("target/published-updater").toAbsolutePath(),
                members.folder(name).resolve("classes"));
    members.launch(name, Map.of("METASTORE_JAVA_OPTS", options));
  }

  private void putThroughAll(ServerProcesses members, String value) {
    for (String name : members.running()) {
      try (TestClient client = TestClient.of(members.process(name))) {
        var keys = IntStream.range(0, PUTS).mapToObj(i -> "/" + name + "/" + i).toList();
        keys.parallelStream()
            .forEach(
                key ->
                    Await.answer(
                        "a put",
                        () -> {
                          client.put(key, value);
                          return true;
                        }));
        keys.forEach(key -> written.put(key, value));
      }
    }
  }

  private static String leader(ServerProcesses members) {
    return Await.answer(
        "a leader",
        () ->
            members.running().stream()
                .filter(
                    name ->
                        field(members, name, "status", "leader")
                            .equals(field(members, name, "status", "member_id")))
                .findFirst()
                .orElseThrow());
  }

  private static String field(ServerProcesses members, String name, String call, String field) {
    String answer =
        Await.answer(
            call,
            () -> {
              try {
                String route = "/v3/maintenance/" + call;
                return TestServer.http(members.clientPort(name), "POST", route).body();
              } catch (IOException e) {
                throw new IllegalStateException(e);
              }
            });
    Matcher value = Pattern.compile("\"" + field + "\":\"?(\\d+)").matcher(answer);
    if (!value.find()) {
      throw new IllegalStateException("no " + field + " in " + answer);
    }
    return value.group(1);
  }
}
