package io.metastore.app.kubernetes;

import io.metastore.app.Command;
import io.metastore.app.Document;
import io.metastore.app.Programs;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Watch of a collection of Kubernetes. If the API server ends it, it resumes after its last event,
 * as a controller does. It never lists, so it cannot hide a missed event.
 */
final class ObjectWatch implements AutoCloseable {
  /** Change of an object, at a resource version. */
  record Event(String type, String name, long version) {}

  private final ApiServer server;
  private final String path;
  private final Path output;
  private final List<Event> events = new ArrayList<>();
  private long version;
  private int linesRead;
  private Process kubectl;

  ObjectWatch(ApiServer server, Path output, String path, long afterVersion) throws IOException {
    this.server = server;
    this.path = path;
    this.output = output;
    this.version = afterVersion;
    this.kubectl = start();
  }

  private Process start() throws IOException {
    linesRead = 0;
    String raw = "--raw=" + path + "?watch=true&resourceVersion=" + version;
    return Programs.start(output, "kubectl", "--kubeconfig=" + server.kubeconfig(), "get", raw);
  }

  /** Waits for an event of an object, and returns all events so far. */
  List<Event> await(String type, String name) {
    Await.until(
        type + " " + name + " in " + path,
        () -> {
          read();
          return events.stream().anyMatch(e -> e.type().equals(type) && e.name().equals(name));
        });
    return List.copyOf(events);
  }

  private void read() {
    try {
      boolean ended = !kubectl.isAlive();
      String text = Files.readString(output);
      List<String> lines = text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
      lines.stream().skip(linesRead).filter(line -> line.startsWith("{")).forEach(this::add);
      linesRead = lines.size();
      if (ended) {
        kubectl = start();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void add(String line) {
    Document event = Document.parse(line);
    if (!event.text("type").equals("ERROR")) {
      version = Long.parseLong(event.text("object", "metadata", "resourceVersion"));
      events.add(new Event(event.text("type"), event.text("object", "metadata", "name"), version));
    } else if (event.text("object", "reason").equals("Expired")) {
      throw new IllegalStateException("the watch of " + path + " cannot resume: " + line);
    }
  }

  @Override
  public void close() {
    Command.kill(kubectl);
  }
}
