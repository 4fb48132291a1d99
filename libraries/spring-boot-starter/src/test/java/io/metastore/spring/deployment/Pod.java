package io.metastore.spring.deployment;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Process of a {@link DeployedProgram}, with its events. Thread-safe. */
final class Pod {
  final String host;
  final String disk;

  private final Path log;
  private final Process process;
  private final Thread reader;
  private final Queue<ProgramEvent> events = new ConcurrentLinkedQueue<>();
  private final Map<String, ProgramEvent> latest = new ConcurrentHashMap<>();

  Pod(Path folder, String host, String disk, List<String> command) throws IOException {
    this.host = host;
    this.disk = disk;
    log = folder.resolve(host + ".log");
    process =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectError(folder.resolve(host + ".errors").toFile())
            .start();
    reader = Thread.ofPlatform().daemon().start(this::read);
  }

  private void read() {
    try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8);
        PrintStream rest = new PrintStream(log.toFile(), StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith(ProgramEvent.MARK)) {
          ProgramEvent event = ProgramEvent.parse(line);
          events.add(event);
          latest.put(event.kind(), event);
        } else {
          rest.println(line);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Stream<ProgramEvent> events(String kind) {
    return events.stream().filter(event -> event.kind().equals(kind));
  }

  /** Tests the latest event of a kind. Fails if the process has ended. */
  boolean shows(String kind, Predicate<ProgramEvent> condition) {
    assertTrue(process.isAlive(), () -> "the process has ended: " + this);
    ProgramEvent event = latest.get(kind);
    return event != null && condition.test(event);
  }

  void await(String kind, Predicate<ProgramEvent> condition) {
    Await.until("the event '" + kind + "' of " + this, () -> shows(kind, condition));
  }

  /** Returns the written keys that this instance has. */
  Set<String> keys() throws IOException {
    latest.remove("keys");
    process.getOutputStream().write(0);
    process.getOutputStream().flush();
    await("keys", any -> true);
    return Set.of(events("keys").toList().getLast().detail().split(",", -1));
  }

  /** Sends SIGTERM. Unlike the process, its handle leaves the output open. */
  void terminate() {
    process.toHandle().destroy();
  }

  void kill() {
    process.toHandle().destroyForcibly();
  }

  void awaitEnd() {
    Await.until("the end of " + this, () -> !process.isAlive() && !reader.isAlive());
  }

  @Override
  public String toString() {
    return log.toString();
  }
}
