package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** An operator who asks {@code metastore status} and the console's API about a cluster. */
final class Verdicts {
  private static final Pattern INTERNALS =
      Pattern.compile("CallOptions|io\\.netty|io\\.grpc|javax?\\.\\w+\\.|Exception");

  private final List<String> login;
  private final int port;
  private String token = "";

  /** Turns authentication on if that is wanted, and signs in at the console of a member. */
  Verdicts(int port, boolean authentication) {
    this.port = port;
    login = authentication ? List.of("--user=root:secret") : List.of();
    if (authentication) {
      String at = "--endpoints=127.0.0.1:" + port;
      Await.until(
          "authentication is on",
          () -> {
            // Each may be repeated after a timeout.
            http(port, "/v3/auth/user/add", "{\"name\":\"root\",\"password\":\"secret\"}");
            http(port, "/v3/auth/role/add", "{\"name\":\"root\"}");
            http(port, "/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
            return Command.inThisJvm("auth", "enable", at, login.getFirst()).exitCode() == 0;
          });
      String user = "{\"name\":\"root\",\"password\":\"secret\"}";
      token =
          Await.answer("a token", () -> http(port, "/v3/auth/authenticate", user).text("token"));
    }
  }

  /** Sends a POST, or a GET if the body is empty. */
  Document http(int to, String path, String body) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + to + path));
    if (!token.isEmpty()) {
      request.header("Authorization", "Bearer " + token);
    }
    if (!body.isEmpty()) {
      request.POST(HttpRequest.BodyPublishers.ofString(body));
    }
    try (HttpClient client = HttpClient.newHttpClient()) {
      return Document.parse(
          client.send(request.build(), HttpResponse.BodyHandlers.ofString()).body());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Runs a command at a member. It must print plain words. */
  Command run(int to, String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.add("--endpoints=127.0.0.1:" + to);
    all.addAll(login);
    Command run = Command.inThisJvm(all.toArray());
    assertFalse(INTERNALS.matcher(run.output() + run.errors()).find(), run::toString);
    return run;
  }

  /**
   * Waits until {@code status} at a member has an exit code and some words, and returns its text.
   */
  String awaitStatus(int to, int exitCode, String words) {
    Command[] last = new Command[1];
    try {
      Await.until(
          "status says: " + words,
          () -> {
            last[0] = run(to, "status");
            return last[0].exitCode() == exitCode && last[0].output().contains(words);
          });
    } catch (AssertionError e) {
      throw new AssertionError(String.valueOf(last[0]), e);
    }
    System.out.println(last[0].output());
    return last[0].output();
  }

  /** Waits until the console shows a problem, and returns it with its remedy. */
  String awaitConsole(int to, String health, String words) {
    return Await.answer(
        "the console says: " + words,
        () -> {
          Document cluster = http(to, "/cluster", "");
          return cluster.list("problems").stream()
              .map(problem -> problem.text("summary") + ". " + problem.text("remedy"))
              .filter(text -> text.contains(words) && cluster.text("health").equals(health))
              .findFirst()
              .orElseThrow();
        });
  }

  /** Waits until the console, {@code status} and a log have the same cause and remedy. */
  String awaitAgreement(int exitCode, String words, ServerProcesses cluster) {
    String text =
        awaitConsole(port, List.of("healthy", "degraded", "critical").get(exitCode), words);
    String status = awaitStatus(port, exitCode, text);
    assertFalse(status.contains("remove"), status);
    awaitLog(cluster, text);
    return text;
  }

  static void awaitLog(ServerProcesses cluster, String text) {
    Await.until("a log says: " + text, () -> logs(cluster).contains(text));
  }

  private static String logs(ServerProcesses cluster) {
    try {
      return cluster.logs();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits until a remedy has worked. */
  void awaitHealthy(int members) {
    String status = awaitStatus(port, 0, "HEALTHY: " + members + " of " + members);
    assertTrue(status.contains("leader"), status);
    Await.until("a put", () -> run(port, "put", "k", "v").exitCode() == 0);
  }
}
