package io.metastore.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Test that record patterns, and switches without a default, of released programs still compile.
 */
final class ShapesIT {
  @Test
  void publicTypesKeepTheShapesOfTheNewestRelease() throws IOException {
    List<String> recorded = Release.lines(Release.newest().folder().resolve(TypeShapes.FILE));
    assertFalse(recorded.isEmpty(), "the release has no shapes");
    assertEquals(
        List.of(),
        TypeShapes.changes(recorded, Path.of("../..")),
        "patterns and switches of released programs would not compile; ADR 76 shows other ways");
  }

  @Test
  void eachKindOfGrowthIsFound(@TempDir Path root) throws IOException {
    Files.writeString(root.resolve("pom.xml"), "<module>m</module>");
    Path source = Files.createDirectories(root.resolve("m/src/main/java/p")).resolve("S.java");
    Files.writeString(
        source,
        """
        package p;
        public sealed interface S {
          record R(int a) implements S {}
          enum E { A }
          enum Same { A }
        }
        """);
    List<String> recorded = TypeShapes.lines(root);
    Files.writeString(
        source,
        """
        package p;
        public sealed interface S {
          record R(int a, int b) implements S {}
          record Added() implements S {}
          enum E { A, B {} }
          enum Same { A; public static final Same ALIAS = A; }
        }
        """);
    assertEquals(
        List.of(
            "p.S was 'sealed R', and is 'sealed Added R'",
            "p.S.E was 'enum A', and is 'enum A B'",
            "p.S.R was 'record a', and is 'record a b'"),
        TypeShapes.changes(recorded, root));
  }
}
