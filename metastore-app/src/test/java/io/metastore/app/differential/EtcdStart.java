package io.metastore.app.differential;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.metastore.app.Command;
import io.metastore.testkit.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/** One start of etcd, to learn whether it accepts a set-up and what it makes of it. */
final class EtcdStart {
  private static final int ANSWER_MILLIS_MAX = 1000;

  private EtcdStart() {}

  /** Returns the version of a program, such as 3.4.23. */
  static String version(Path etcd) throws IOException {
    try (BufferedReader output =
        new ProcessBuilder(etcd.toString(), "--version").start().inputReader()) {
      return output.readLine().replace("etcd Version: ", "");
    }
  }

  /**
   * Starts etcd and ends it as soon as its peer port answers, which is before its first election.
   *
   * @return the settings that etcd logs, which are none above the level info; empty if it refuses
   */
  static Optional<Map<String, String>> run(Path etcd, SetUp setUp, Path folder, String peer)
      throws IOException {
    List<String> command = new ArrayList<>(List.of(etcd.toString()));
    command.addAll(setUp.arguments());
    Path log = folder.resolve("etcd.log");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().clear();
    builder.environment().putAll(setUp.environment());
    builder.environment().put("GOMAXPROCS", "1");
    Process process = builder.start();
    boolean[] answered = {false};
    try {
      Await.until(
          "etcd starts or ends with\n" + setUp,
          () -> {
            answered[0] = answers(peer);
            return answered[0] || !process.isAlive();
          });
    } finally {
      Command.kill(process);
    }
    return answered[0] ? Optional.of(logged(log)) : Optional.empty();
  }

  private static boolean answers(String peer) {
    try {
      HttpURLConnection connection =
          (HttpURLConnection) URI.create(peer + "/version").toURL().openConnection();
      connection.setReadTimeout(ANSWER_MILLIS_MAX);
      try {
        return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
      } finally {
        connection.disconnect();
      }
    } catch (IOException e) {
      return false;
    }
  }

  private static Map<String, String> logged(Path log) throws IOException {
    Map<String, String> fields = new HashMap<>();
    Optional<String> line =
        Files.readAllLines(log).stream()
            .filter(text -> text.contains("\"starting an etcd server\""))
            .findFirst();
    if (line.isEmpty()) {
      return fields;
    }
    try (JsonParser json = new JsonFactory().createParser(line.get())) {
      json.nextToken();
      for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
        if (json.nextToken() == JsonToken.START_ARRAY) {
          TreeSet<String> items = new TreeSet<>();
          while (json.nextToken() != JsonToken.END_ARRAY) {
            items.add(json.getText());
          }
          fields.put(name, String.join(",", items));
        } else {
          fields.put(name, json.getText());
        }
      }
    }
    // Both mean that all are allowed.
    fields.replace("cors", "", "*");
    fields.replace("host-whitelist", "", "*");
    // Releases with this gate do not update the field of the former flag.
    if (fields.getOrDefault("feature-gates", "").contains("InitialCorruptCheck=true")) {
      fields.put("initial-corrupt-check", "true");
    }
    return fields;
  }
}
