package io.metastore.tidy;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Names and tags of test classes, against "Quick and long tests" in CONTRIBUTING.md. */
class TestKindsTest {
  /** Calls of the fixtures that start a cluster or the distribution. */
  private static final Predicate<String> STARTS_CLUSTER =
      finds(
          "\\b(Test|Process)Cluster\\.start|new (Test|Process|Mixed)Cluster\\("
              + "|ServerProcess\\.(start|launch)|@MetastoreTest\\([^)]*members = [2-9]");

  private static final Predicate<String> NEEDS_PROGRAM =
      finds("\\b(Installed\\.require|assumeInstalled|Etcd\\.start|Python\\.run)\\(");

  private static final String SKIPS_TESTS = "<skipTests>${quick}<";

  /** Text of each class that Surefire runs. */
  private static Map<Path, String> unitTests;

  /** Text of each class that Failsafe runs. */
  private static Map<Path, String> integrationTests;

  private static SourceTree tree;

  /** The lines of {@code .ci/groups.txt}, each as the name of a group and perhaps a module. */
  private static List<List<String>> groups;

  @BeforeAll
  static void readTheTests() throws IOException {
    tree = SourceTree.find();
    groups =
        tree.read(Path.of(".ci/groups.txt"))
            .lines()
            .filter(line -> !line.isEmpty() && !line.startsWith("#"))
            .map(line -> List.of(line.split(" ", -1)))
            .toList();
    unitTests = read("Test");
    integrationTests = read("IT");
  }

  @Test
  void aUnitTestStartsNoCluster() {
    assertEquals(
        List.of(), matching(unitTests, STARTS_CLUSTER), "a class that starts a cluster is an …IT");
  }

  @Test
  void quickTestsNeedOnlyAJdk() {
    String reason = "a test that needs etcd or Python is long";
    assertEquals(
        List.of(),
        matching(unitTests, NEEDS_PROGRAM.and(finds("@Tag\\(\"long\"\\)").negate())),
        reason + ": add @Tag(\"long\")");
    assertEquals(
        List.of(),
        matching(integrationTests, NEEDS_PROGRAM.and(finds("(?m)^@Tag\\(\"quick\"\\)"))),
        reason + ": remove @Tag(\"quick\") from the class");
  }

  @Test
  void everyTagHasAnEffect() {
    assertEquals(
        List.of(),
        matching(unitTests, finds("@Tag\\((?!\"long\"\\))")),
        "the only tag of a …Test is \"long\"");
    String names = groups.stream().map(List::getFirst).distinct().collect(joining("|"));
    assertEquals(
        List.of(),
        matching(integrationTests, finds("@Tag\\((?!\"(quick|" + names + ")\"\\))")),
        "the tag of an …IT is \"quick\" or a group of .ci/groups.txt");
  }

  @Test
  void testsThatTheQuickBuildSkipsAreLong() throws IOException {
    List<Path> lost = new ArrayList<>();
    for (Path test : matching(unitTests, finds("(?m)^@Tag\\(\"long\"\\)").negate())) {
      if (pomOf(test).contains(SKIPS_TESTS)) {
        lost.add(test);
      }
    }
    for (Path test : matching(integrationTests, finds("@Tag\\(\"quick\"\\)"))) {
      if (pomOf(test).contains(SKIPS_TESTS) || pomOf(test).contains("<skipITs>true<")) {
        lost.add(test);
      }
    }
    assertEquals(List.of(), lost, "./mvnw verify skips these classes, so they must be long");
  }

  @Test
  void everyModuleWithTestsHasOneGroup() {
    List<String> withTests =
        tree.matching(file -> !file.startsWith("examples")).stream()
            .map(Path::toString)
            .filter(file -> file.matches(".*/src/test/java/.*(Test|IT)\\.java"))
            .map(file -> file.replaceFirst("/src/test/java/.*", ""))
            .distinct()
            .sorted()
            .toList();
    List<String> listed =
        groups.stream().filter(line -> line.size() == 2).map(List::getLast).sorted().toList();
    assertEquals(withTests, listed, "each module with tests needs one line in .ci/groups.txt");
  }

  @Test
  void noTestHasTwoGroups() {
    assertEquals(
        List.of(),
        matching(integrationTests, finds("(?ms)^@Tag\\(.*^ *@Tag\\(")),
        "a class with a tag has no further tag");
  }

  private static String pomOf(Path test) throws IOException {
    return tree.read(Path.of(test.toString().replaceFirst("src/test/.*", "pom.xml")));
  }

  private static Map<Path, String> read(String suffix) throws IOException {
    Map<Path, String> tests = new TreeMap<>();
    for (Path file :
        tree.matching(
            file -> file.toString().matches(".*/src/test/java/.*" + suffix + "\\.java"))) {
      // Tidy's own tests quote what they look for.
      if (!file.startsWith("tests/tidy") && !file.startsWith("examples")) {
        tests.put(file, tree.read(file));
      }
    }
    assertTrue(tests.size() > 20, () -> "only " + tests.size() + " classes …" + suffix);
    return tests;
  }

  private static List<Path> matching(Map<Path, String> tests, Predicate<String> text) {
    return tests.entrySet().stream()
        .filter(test -> text.test(test.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static Predicate<String> finds(String regex) {
    return Pattern.compile(regex).asPredicate();
  }
}
