package io.metastore.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.tidy.FakeMachine.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code ./mvnw verify} makes of Maven's output. A script plays Maven. */
class QuickBuildTest {
  private static final String LOG =
      "The whole output, with the seeds of random tests, is in target/verify.log.";

  @TempDir private Path folder;
  private FakeMachine machine;

  @BeforeEach
  void makeClone() throws IOException {
    Path sources = SourceTree.find().root();
    machine = new FakeMachine(folder);
    machine.install("cat", "mkdir", "tail");
    machine.jdk("usr/lib/jvm/25", "25");
    machine.distribution(".", sources);
    Files.copy(sources.resolve("mvnw"), folder.resolve("mvnw"));
  }

  @Test
  void aGreenBuildPrintsItsModulesAndTheNumberOfTests() throws Exception {
    String output =
        """
        [INFO] Building Core 1.0 [1/2]
        [INFO] Building jar: core.jar
        a test: seed 7
        [INFO] Tests run: 9, Failures: 0, Errors: 0, Skipped: 0, Time elapsed: 1 s -- in ATest
        [INFO] Tests run: 9, Failures: 0, Errors: 0, Skipped: 0
        [WARNING] Tests run: 30, Failures: 0, Errors: 0, Skipped: 2
        [INFO] BUILD SUCCESS
        """;
    String expected =
        """
        Building Core 1.0 [1/2]
        BUILD SUCCESS
        %s
        Tests run: 39, Failures: 0, Errors: 0, Skipped: 2\
        """
            .formatted(LOG);
    assertEquals(new Outcome(0, expected, ""), verify(output, 0));
    assertTrue(Files.readString(folder.resolve("target/verify.log")).startsWith(output));
  }

  /** Maven's code is 0 if it is told to ignore failed tests. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aFailedTestIsPrintedWithItsStackAndFailsTheBuild(int mavensCode) throws Exception {
    String failure =
        """
        [ERROR] ATest.claim -- Time elapsed: 1 s <<< FAILURE!
        AssertionFailedError: expected: <a\\b> but was: <*>
            at ATest.claim(ATest.java:3)
        [ERROR] Tests run: 4, Failures: 1, Errors: 2, Skipped: 0
        """;
    assertEquals(
        new Outcome(1, failure + LOG + "\nTests run: 4, Failures: 1, Errors: 2, Skipped: 0", ""),
        verify(failure + "[INFO] Running BTest\nthe log of another test\n", mavensCode));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"[WARNING] A.java:[3,1] redundant cast\n[ERROR] warnings found", "no JVM starts"})
  void anyOtherFailureIsPrintedAndKeepsItsCode(String reason) throws Exception {
    Outcome outcome = verify(reason + "\n", 3);
    assertEquals(3, outcome.exitCode());
    assertTrue(outcome.output().startsWith(reason), outcome::output);
  }

  @Test
  void onlyThePlainVerifyLeavesOutTheDistribution() throws Exception {
    machine.onPath("mvn", "echo \"[ERROR] $*\"");
    assertTrue(
        machine.run("./mvnw", "verify").output().startsWith("[ERROR] --batch-mode -Pquick verify"));
    assertEquals("[ERROR] verify -Plong", machine.run("./mvnw", "verify", "-Plong").output());
    assertEquals("[ERROR] package", machine.run("./mvnw", "package").output());
  }

  private Outcome verify(String output, int code) throws Exception {
    Files.writeString(folder.resolve("maven.txt"), output);
    machine.onPath("mvn", "cat maven.txt; exit " + code);
    return machine.run("./mvnw", "verify");
  }
}
