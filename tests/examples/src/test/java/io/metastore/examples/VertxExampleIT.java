package io.metastore.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The three instances of docs/vertx.md, run by its commands on free ports. */
@Tag("examples")
final class VertxExampleIT {
  private static final Guide GUIDE = new Guide("docs/vertx.md");
  private static final Pattern GREETING = Pattern.compile("(?m)^(\\d+): hello from (\\w)$");

  private record Instance(String name, Process process, Path output) {
    String log() {
      try {
        return new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    List<MatchResult> greetings() {
      return GREETING.matcher(log()).results().toList();
    }
  }

  private final List<Instance> all = new ArrayList<>();
  private final String addresses =
      "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d"
          .formatted(FreePorts.next(), FreePorts.next(), FreePorts.next());

  @AfterEach
  void killAll() throws InterruptedException {
    for (Instance instance : all) {
      instance.process().destroyForcibly().waitFor();
    }
  }

  @Test
  void instancesGreetEachOtherAfterAKillAndAfterAFreeze() throws Exception {
    // Not a temporary folder: the repository links to files of this file system.
    Path base = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "vertx-");
    LayeredRepository.create(base.resolve("repository"));
    Path folder = ExampleProject.copy("vertx", base.resolve("greetings")).folder();
    GUIDE.run(folder, "mvn package");
    Path settings = folder.resolve("target/classes/vertx-metastore.properties");
    Files.writeString(
        settings,
        Files.readString(settings).replaceFirst("addresses=.*", "addresses=" + addresses)
            + "\nvertx.metastore.ttl-seconds=3\n");

    Instance a = start(folder, "a");
    Instance b = start(folder, "b");
    Instance c = start(folder, "c");
    awaitGreetings(a, b, c);

    a.process().destroyForcibly().waitFor();
    awaitGreetings(b, c);
    a = start(folder, "a");
    awaitGreetings(a, b, c);

    // Eight greetings of one instance take more than twice the TTL.
    signal(folder, "STOP", c);
    for (int i = 0; i < 8; i++) {
      awaitGreetings(b);
    }
    signal(folder, "CONT", c);
    awaitGreetings(a, b, c);

    List<String> numbers = b.greetings().stream().map(greeting -> greeting.group(1)).toList();
    assertEquals(numbers.stream().distinct().toList(), numbers, "each number is used once");
  }

  private Instance start(Path folder, String name) throws IOException {
    Path output = folder.resolve("run-" + all.size() + ".log");
    List<String> command = List.of("sh", "-c", "exec " + GUIDE.command("name=" + name));
    Instance instance =
        new Instance(name, Program.prepare(folder, output, command).start(), output);
    all.add(instance);
    return instance;
  }

  private static void signal(Path folder, String signal, Instance instance) throws Exception {
    Program.run(folder, "sh", "-c", "kill -" + signal + " " + instance.process().pid());
  }

  /** Waits until each instance has a greeting from each, with a higher number than all before. */
  private void awaitGreetings(Instance... instances) {
    long before =
        all.stream()
            .flatMap(instance -> instance.greetings().stream())
            .mapToLong(greeting -> Long.parseLong(greeting.group(1)))
            .max()
            .orElse(0);
    for (Instance hearing : instances) {
      for (Instance greeting : instances) {
        Await.until(
            hearing.output() + " has a greeting from " + greeting.name(),
            () -> {
              assertTrue(hearing.process().isAlive(), hearing::log);
              assertTrue(greeting.process().isAlive(), greeting::log);
              return hearing.greetings().stream()
                  .filter(found -> found.group(2).equals(greeting.name()))
                  .anyMatch(found -> Long.parseLong(found.group(1)) > before);
            });
      }
    }
  }
}
