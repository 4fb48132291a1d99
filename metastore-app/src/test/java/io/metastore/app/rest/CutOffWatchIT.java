package io.metastore.app.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.cli.CommandLineInterface;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Watches over HTTP and of the command line, at a member that loses its majority. */
final class CutOffWatchIT {
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  @TempDir private Path folder;
  private @Nullable Thread command;

  @AfterEach
  void endCommand() throws InterruptedException {
    if (command != null) {
      command.interrupt();
      command.join();
    }
  }

  private Thread watch(RestServer server) {
    String[] line = {"watch", "config", "--rev=1", "--endpoints=" + server.url()};
    Map<String, String> environment = Map.of("HOME", folder.toString());
    PrintStream both = new PrintStream(output, true, UTF_8);
    return Thread.ofPlatform()
        .daemon()
        .start(() -> CommandLineInterface.run(line, environment, both, both));
  }

  private RestServer start(String name, String url, String cluster) throws Exception {
    return RestServer.member(folder.resolve(name), url, cluster, "request-timeout", "10000");
  }

  private static boolean hasLearner(RestServer server) {
    try {
      RestServer.Answer members = server.send("GET", "/members");
      return members.status() != 200 || members.text().contains("learner\":true");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void noWatchPassesForCurrent() throws Exception {
    String first = "http://127.0.0.1:" + FreePorts.next();
    String second = "http://127.0.0.1:" + FreePorts.next();
    try (RestServer a = start("a", first, "a=" + first)) {
      try (RestServer b = start("b", second, "a=" + first + ",b=" + second)) {
        Await.until("the promotion", () -> !hasLearner(b));
        assertTrue(a.sendText("PUT", "/kv/config", "first").status() < 300);
        command = watch(a);
        Await.until("the command watches", () -> output.toString(UTF_8).contains("first"));
      }
      try (BufferedReader events = a.lines("/kv/config?watch")) {
        String comment =
            events.lines().filter(line -> line.startsWith(":")).findFirst().orElseThrow();
        assertTrue(comment.contains("the watch has ended: this member may lack changes"), comment);
        assertFalse(events.lines().anyMatch(line -> !line.isEmpty()));
      }
      Await.until("its note", () -> output.toString(UTF_8).contains("changes may be missing"));
    }
  }
}
