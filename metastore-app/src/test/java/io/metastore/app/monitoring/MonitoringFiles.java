package io.metastore.app.monitoring;

import io.metastore.app.Document;
import io.metastore.app.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Contents of the alerts, the dashboard and their page of the manual. */
final class MonitoringFiles {
  static final Path FOLDER = Programs.CHECKOUT.resolve("packaging/monitoring");
  static final Path MANUAL = Programs.CHECKOUT.resolve("docs/monitoring.md");

  private MonitoringFiles() {}

  static List<Document> alerts() throws IOException {
    return Document.read(FOLDER.resolve("alerts.yaml")).list("groups").stream()
        .flatMap(group -> group.list("rules").stream())
        .toList();
  }

  static Document dashboard() throws IOException {
    return Document.read(FOLDER.resolve("dashboard.json"));
  }

  /** Returns the manual's blocks of code in a language. */
  static List<String> blocks(String language) throws IOException {
    return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
        .matcher(Files.readString(MANUAL))
        .results()
        .map(found -> found.group(1))
        .toList();
  }
}
