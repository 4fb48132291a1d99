package io.metastore.app.largest;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.ServerProcess;
import io.metastore.app.TestServer;
import io.metastore.app.largest.Kinds.Kind;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A member with the smallest memory limit answers the largest requests, alone and several at once.
 * {@code DecodingTest} shows that a refusal takes little work.
 */
final class LargestRequestsIT {
  private static final long SEED = 384;
  private static final int AT_ONCE = 6;

  /** A member has an event loop for each processor, and all of them may decode at once. */
  private static final String JAVA_OPTIONS =
      ServerProcess.JAVA_OPTIONS + " -XX:ActiveProcessorCount=" + (AT_ONCE + 1);

  private static final Pattern BUSY =
      Pattern.compile("too many (large )?requests|^429 |^" + Ways.CLOSED + "$");
  private static final Pattern ANONYMOUS = Pattern.compile("user name is empty|permission denied");
  private static final Pattern HELD =
      Pattern.compile(
          "(?m)^metastore_backlog_bytes\\{name=\"(messages|requests|http_bodies)\"} (.*)");

  @Test
  void aSmallMemberAnswersThemAllAndRunsOn(@TempDir Path folder) throws Exception {
    Path password = Files.writeString(folder.resolve("password"), "secret");
    List<Kind> kinds = Kinds.all();
    try (ServerProcess server =
        ServerProcess.launch(
            folder,
            FreePorts.next(),
            Map.of("METASTORE_JAVA_OPTS", JAVA_OPTIONS),
            "--memory-limit=384MiB",
            "--initial-root-password-file=" + password)) {
      server.awaitServing();
      Ways anonymous = new Ways(server.clientPort(), "");
      Ways root = new Ways(server.clientPort(), login(anonymous));
      assertAll(
          () -> sendEachAlone(kinds, root),
          () -> sendTogether(kinds, root, anonymous),
          () -> assertFalse(server.errors().contains("OutOf"), server.errors()),
          () -> assertTrue(server.isAlive(), server.errors()));
      awaitIdle(root);
      assertEquals("204 ", root.http("PUT /kv/after", "all"));
    }
  }

  private static String login(Ways anonymous) throws IOException {
    String answer =
        anonymous.http("POST /v3/auth/authenticate", "{\"name\":\"root\",\"password\":\"secret\"}");
    return answer.replaceFirst("(?s).*\"token\":\"([^\"]+)\".*", "$1");
  }

  private static void sendEachAlone(List<Kind> kinds, Ways root) throws IOException {
    List<String> wrong = new ArrayList<>();
    for (Kind kind : kinds) {
      awaitIdle(root);
      String answer = kind.sender().send(root);
      if (!answer.contains(kind.answer())) {
        wrong.add(kind.name() + " -> " + answer);
      }
    }
    assertEquals(List.of(), wrong);
  }

  /** Sends each kind with and without a credential, in a random order. */
  private static void sendTogether(List<Kind> kinds, Ways root, Ways anonymous) throws Exception {
    List<Callable<String>> requests = new ArrayList<>();
    for (Kind kind : kinds) {
      requests.add(() -> wrongAnswer(kind, root));
      requests.add(() -> wrongAnswer(kind, anonymous));
    }
    Collections.shuffle(requests, new Random(SEED));
    List<String> wrong = new ArrayList<>();
    try (ExecutorService clients = Executors.newFixedThreadPool(AT_ONCE)) {
      for (Future<String> answer : clients.invokeAll(requests)) {
        wrong.add(answer.get());
      }
    }
    wrong.removeIf(String::isEmpty);
    assertEquals(List.of(), wrong, "seed " + SEED);
  }

  /** Sends a request to a member that may be busy. Returns the answer, unless it is right. */
  private static String wrongAnswer(Kind kind, Ways ways) throws IOException {
    String answer = kind.sender().send(ways);
    boolean right =
        answer.contains(kind.answer())
            || BUSY.matcher(answer).find()
            || (ways.token().isEmpty() && ANONYMOUS.matcher(answer).find());
    return right ? "" : kind.name() + " -> " + answer;
  }

  /** Waits until the member holds nothing of earlier requests. */
  private static void awaitIdle(Ways ways) {
    Await.until(
        "the memory of all requests is free",
        () -> {
          try {
            String metrics = TestServer.http(ways.port(), "GET", "/metrics").body();
            List<String> held = HELD.matcher(metrics).results().map(pool -> pool.group(2)).toList();
            return held.equals(List.of("0.0", "0.0", "0.0"));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }
}
