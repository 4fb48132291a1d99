package io.metastore.raft.paths;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.metastore.raft.paths.SpecialPaths.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The page on special paths fits the sources. */
class SpecialPathsTest {
  private final List<Row> rows = SpecialPaths.read().rows();

  @Test
  void eachRowNamesExactlyOneLine() {
    assertFalse(rows.isEmpty());
    assertEquals(List.of(), rows.stream().filter(row -> row.line().isEmpty()).toList());
  }

  @Test
  void eachRowNamesARandomTestOrATestClass() throws IOException {
    Set<String> known =
        new HashSet<>(
            Set.of(
                SpecialPaths.SIMULATION,
                SpecialPaths.LONG_SIMULATION,
                SpecialPaths.EXPLORER,
                SpecialPaths.LONG_EXPLORER,
                "nothing"));
    for (String module : List.of("metastore-raft", "metastore-app")) {
      try (Stream<Path> files = Files.walk(SpecialPaths.ROOT.resolve(module + "/src/test/java"))) {
        known.addAll(
            files
                .map(file -> String.valueOf(file.getFileName()).replace(".java", ""))
                .collect(toSet()));
      }
    }
    assertEquals(List.of(), rows.stream().filter(row -> !known.contains(row.enteredBy())).toList());
  }
}
