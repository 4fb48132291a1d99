package io.metastore.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code .ci/report} makes of skipped tests. */
class CiReportTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({
    "a.ATest, other, '', 0",
    "a.ATest, listed, <skipped/>, 0",
    "a.ATest(server), listed(String)[2], <skipped message=\"why\"/>, 0",
    "a.ATest, list, <skipped/>, 1",
    "a.ATest, '', <skipped/>, 1",
    "a.BTest(server), listed, <skipped message=\"why\"/>, 1"
  })
  void onlyAListedTestMayBeSkipped(String type, String method, String result, int exitCode)
      throws Exception {
    FakeMachine machine = new FakeMachine(folder);
    machine.install("awk", "grep", "sort");
    Path scripts = Files.createDirectory(folder.resolve(".ci"));
    Files.copy(SourceTree.find().root().resolve(".ci/report"), scripts.resolve("report"));
    Files.writeString(scripts.resolve("may-skip.txt"), "# A reason.\n\nATest.listed\n");
    Files.writeString(
        Files.createDirectories(folder.resolve("a/target/surefire-reports")).resolve("TEST-a.xml"),
        "<testcase name=\"%s\" classname=\"%s\">%n%s%n</testcase>".formatted(method, type, result));

    FakeMachine.Outcome outcome = machine.run("/bin/bash", ".ci/report", "1");

    assertEquals(exitCode, outcome.exitCode(), outcome::toString);
    assertTrue(outcome.output().contains("Tests run: 1,"), outcome::toString);
  }
}
