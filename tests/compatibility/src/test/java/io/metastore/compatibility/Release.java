package io.metastore.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The record of a release, in its folder. */
record Release(Path folder) {
  static List<Release> all() throws IOException {
    return lines(Path.of("releases.txt")).stream()
        .map(row -> new Release(Path.of("releases", row.split(" ", 2)[0]).toAbsolutePath()))
        .toList();
  }

  static Release newest() throws IOException {
    return all().getLast();
  }

  /** Returns all releases but the newest. */
  static List<Release> older() throws IOException {
    List<Release> all = all();
    return all.subList(0, all.size() - 1);
  }

  /** Returns the entries of a folder, sorted; none if it is missing. */
  static List<Path> files(Path folder) throws IOException {
    if (!Files.exists(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files.sorted().toList();
    }
  }

  Path api() {
    return folder.resolve("api");
  }

  Path offers() {
    return folder.resolve("offers.txt");
  }

  Path changes() {
    return folder.resolve("changes.txt");
  }

  Path stricterTests() {
    return folder.resolve("stricter.txt");
  }

  Path examples() {
    return folder.resolve("examples.zip");
  }

  Path programs() {
    return folder.resolve("programs");
  }

  /** Returns the lines of a list, without comments and empty lines; none if it is missing. */
  static List<String> lines(Path list) throws IOException {
    if (!Files.exists(list)) {
      return List.of();
    }
    return Files.readAllLines(list).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .toList();
  }

  @Override
  public String toString() {
    return folder.getFileName().toString();
  }
}
