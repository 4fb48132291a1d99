package io.metastore.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The whole source tree against the house rules that neither a compiler nor Checkstyle has. */
class TidyTest {
  /** A folder of one machine: of no use to a reader on another. */
  private static final Pattern MACHINE_PATH =
      Pattern.compile("(?<![\\w.$}])/(work|root|home/\\w+|Users/\\w+)/");

  private static SourceTree tree;
  private static List<JavaSource> sources;

  @BeforeAll
  static void parseTheTree() throws IOException {
    tree = SourceTree.find();
    sources = JavaSource.read(tree.root(), tree.mainJava());
  }

  @Test
  void laterWorkBelongsToAScope() {
    hold(
        "nothing of a closed member may run again: use the ScopeTimer, or pass an executor",
        ThreadRules::unownedWork);
  }

  @Test
  void threadsHaveTheirReason() {
    hold(
        "a task is a virtual thread of a scope: say in a comment above why this thread is not",
        ThreadRules::threadsWithoutReason);
  }

  private static void hold(String reason, Function<JavaSource, List<String>> rule) {
    List<String> breaches = new ArrayList<>();
    for (JavaSource source : sources) {
      if (ThreadRules.applies(source)) {
        rule.apply(source).forEach(found -> breaches.add(source.path() + ":" + found));
      }
    }
    assertNone(reason, breaches);
  }

  @Test
  void theTreeIsSeen() {
    assertTrue(sources.size() > 20, () -> "only " + sources.size() + " below " + tree.root());
  }

  @Test
  void everyPackageIsDescribedAndNullMarked() throws IOException {
    TreeSet<Path> packages = new TreeSet<>();
    for (JavaSource source : sources) {
      // A class that stands in for one of a library's is in a package that the library owns.
      if (source.packageName().startsWith("io.metastore")) {
        packages.add(source.path().resolveSibling("package-info.java"));
      }
    }
    List<String> breaches = new ArrayList<>();
    for (Path description : packages) {
      if (!tree.files().contains(description)) {
        breaches.add(description + ": missing");
      } else if (!tree.read(description).contains("@NullMarked")) {
        breaches.add(description + ": not @NullMarked");
      }
    }
    assertNone("a package says what it owns, which threads use it, and that null is not", breaches);
  }

  @Test
  void packagesHaveNoCycles() {
    assertNone(
        "packages that need one another are one package: move the type that both need below them",
        PackageGraph.of(sources).cycle().stream().map(cycle -> String.join(" > ", cycle)).toList());
  }

  @Test
  void everyTypeHasANameOfItsOwn() {
    Map<Path, Path> named = new HashMap<>();
    List<String> breaches = new ArrayList<>();
    for (JavaSource source : sources) {
      if (source.packageName().equals("org.apache.ratis.util")) {
        continue; // a replacement must have the name that Ratis has chosen
      }
      Path first = named.putIfAbsent(source.path().getFileName(), source.path());
      if (first != null && !first.toString().endsWith("-info.java")) {
        breaches.add(first + " and " + source.path());
      }
    }
    assertNone("a name with two meanings misleads: say how the two types differ", breaches);
  }

  @Test
  void everyModuleIsBuilt() throws IOException {
    String root = tree.read(Path.of("pom.xml"));
    List<String> breaches = new ArrayList<>();
    for (Path pom : tree.matching(file -> file.endsWith("pom.xml"))) {
      Path module = pom.getParent();
      // Examples are built as their readers build them, by tests.
      // The benchmarks keep the libraries of other products out of the build.
      if (module != null
          && !module.startsWith("examples")
          && !module.startsWith("tests/benchmarks")
          && !root.contains("<module>" + module + "</module>")) {
        breaches.add(module.toString());
      }
    }
    assertNone("a build leaves out what the root pom does not list", breaches);
  }

  @Test
  void documentsNameNoFolderOfOneMachine() throws IOException {
    List<String> breaches = new ArrayList<>();
    for (Path file :
        tree.matching(file -> file.toString().matches(".*\\.(md|yaml|yml|options|sh|xml)"))) {
      if (MACHINE_PATH.matcher(tree.read(file)).find()) {
        breaches.add(file.toString());
      }
    }
    assertNone("a path of one machine is of no use on another", breaches);
  }

  private static void assertNone(String reason, List<String> breaches) {
    assertEquals(0, breaches.size(), () -> reason + ":\n  " + String.join("\n  ", breaches) + "\n");
  }
}
