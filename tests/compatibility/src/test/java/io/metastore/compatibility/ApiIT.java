package io.metastore.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The exported packages of this build against those of each release. */
final class ApiIT {
  @TempDir static Path present;

  @BeforeAll
  static void writeStubs() throws IOException {
    ApiStubs.writeAll(present);
  }

  @Test
  void everyRecordedReleaseIsInTheTable() throws IOException {
    assertEquals(
        Release.files(Path.of("releases").toAbsolutePath()),
        Release.all().stream().map(Release::folder).sorted().toList());
  }

  @Test
  void everySignatureOfTheNewestReleaseIsKept() throws IOException {
    assertSignaturesAreKept(Release.newest());
  }

  /** The newest release has kept these signatures, so the test above covers them too. */
  @ParameterizedTest
  @MethodSource("io.metastore.compatibility.Release#older")
  @Tag("examples")
  void everySignatureOfAnOlderReleaseIsKept(Release release) throws IOException {
    assertSignaturesAreKept(release);
  }

  /** No program needs these packages, but whatever a release exports must stay for good. */
  @Test
  void theWiringOfAMemberDoesNotGrow() throws IOException {
    Set<String> added = new TreeSet<>();
    for (String jar : List.of("metastore-core.jar", "metastore-raft.jar")) {
      added.addAll(ApiStubs.declarations(present.resolve(jar)));
      added.removeAll(ApiStubs.declarations(Path.of("releases/0.5.0/api", jar)));
    }
    List<String> known = Release.lines(Path.of("wiring.txt"));
    assertEquals(
        List.of(),
        added.stream().filter(line -> !known.contains(line)).toList(),
        "new in an exported package of core or raft; ADR 76 shows other ways");
    assertEquals(
        List.of(),
        known.stream().filter(line -> !added.contains(line)).toList(),
        "no longer exported; remove from wiring.txt");
  }

  private static void assertSignaturesAreKept(Release release) throws IOException {
    assertFalse(Release.files(release.api()).isEmpty(), release + " has no signatures");
    List<String> known = Release.lines(release.changes());
    Set<String> breaks = ApiComparison.breaks(release.api(), present);
    List<String> unknown = breaks.stream().filter(line -> !known.contains(line)).toList();
    assertTrue(
        unknown.isEmpty(),
        () ->
            "this build breaks programs of release %s; keep the old form and deprecate it:\n  %s\n"
                .formatted(release, String.join("\n  ", unknown)));
    assertEquals(
        List.of(),
        known.stream().filter(line -> !breaks.contains(line)).toList(),
        "no longer changed; remove from " + release.changes());
  }
}
