package io.metastore.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Check that the programs in documents are those that every build builds and runs: a block of code
 * behind a comment that names a file is that file.
 */
class DocumentedProgramsTest {
  private static final Pattern BLOCK =
      Pattern.compile("<!-- ([^ ]+) -->\\n```\\w+\\n(.*?)```\\n", Pattern.DOTALL);
  private static final Pattern COMMENT = Pattern.compile("<!-- (examples/[^ ]+) -->");

  private static SourceTree tree;

  @BeforeAll
  static void findTheTree() throws IOException {
    tree = SourceTree.find();
  }

  /** The blocks of a document by the file that each names. */
  private static Map<String, String> blocks(String document) throws IOException {
    String text = tree.read(Path.of(document));
    Map<String, String> blocks = new TreeMap<>();
    BLOCK.matcher(text).results().forEach(found -> blocks.put(found.group(1), found.group(2)));
    List<String> named =
        COMMENT.matcher(text).results().map(found -> found.group(1)).sorted().toList();
    assertEquals(named, List.copyOf(blocks.keySet()), document + ": comments without a block");
    for (Map.Entry<String, String> block : blocks.entrySet()) {
      assertEquals(tree.read(Path.of(block.getKey())), block.getValue(), document);
    }
    return blocks;
  }

  @Test
  void everyFileOfTheEmbeddingProjectIsInItsGuide() throws IOException {
    List<String> project =
        tree.matching(file -> file.startsWith("examples/embedding")).stream()
            .filter(file -> !file.endsWith("package-info.java") && !file.endsWith("pom.xml"))
            .map(Path::toString)
            .toList();
    assertTrue(project.size() > 3, project::toString);
    Map<String, String> shown = blocks("docs/embedding.md");
    shown.putAll(blocks("docs/recipes.md"));
    shown.putAll(blocks("docs/transactions.md"));
    shown.putAll(blocks("docs/embedded-clusters.md"));
    assertEquals(project, List.copyOf(shown.keySet()));
  }

  @Test
  void whatAnEngineBeginsWithIsInItsGuide() throws IOException {
    String project = "examples/engine-mvstore/";
    assertEquals(
        List.of(
            project + "src/main/java/example/mvstore/MvStoreEngineProvider.java",
            project + "src/main/java/module-info.java",
            project + "src/test/java/example/mvstore/MvStoreEngineTest.java"),
        List.copyOf(blocks("docs/plugins.md").keySet()));
  }

  @ParameterizedTest
  @CsvSource({
    "examples/embedding/pom.xml, docs/embedding.md",
    "examples/engine-mvstore/pom.xml, docs/plugins.md",
    "examples/backup, docs/backup.md",
    "examples/tls, docs/tls.md",
    "examples/migration, docs/migration.md",
    "examples/upgrade, docs/upgrading.md"
  })
  void everyScriptAndPomIsLinkedFromItsPage(Path folder, Path page) throws IOException {
    List<Path> scripts = tree.matching(file -> file.startsWith(folder));
    assertFalse(scripts.isEmpty(), folder::toString);
    for (Path script : scripts) {
      assertTrue(tree.read(page).contains("](../" + script + ")"), script::toString);
    }
  }

  @Test
  void springExampleIsInItsGuideAndHasTheBootOfThisBuild() throws IOException {
    assertEquals(3, blocks("docs/spring.md").size());
    String boot =
        versions(Path.of("examples/spring-boot/pom.xml")).get("spring-boot-starter-parent");
    assertTrue(tree.read(Path.of("pom.xml")).contains("<spring-boot-4.version>" + boot + "<"));
  }

  @Test
  void springCloudExampleIsInItsGuidesAndHasTheVersionsOfThisBuild() throws IOException {
    assertEquals(2, blocks("docs/spring-cloud.md").size());
    assertEquals(1, blocks("docs/shedlock.md").size());
    Map<String, String> example = versions(Path.of("examples/spring-cloud/pom.xml"));
    String boot = example.get("spring-boot-starter-parent");
    String shedLock = example.get("shedlock-spring");
    String root = tree.read(Path.of("pom.xml"));
    assertTrue(root.contains("<spring-boot-4.version>" + boot + "<"));
    assertTrue(root.contains("<shedlock.version>" + shedLock + "<"));
    assertEquals(shedLock, versions(Path.of("docs/shedlock.md")).get("shedlock-spring"));
  }

  @Test
  void vertxExampleIsInItsGuideAndHasTheVertxOfThisBuild() throws IOException {
    assertEquals(2, blocks("docs/vertx.md").size());
    String vertx = versions(Path.of("examples/vertx/pom.xml")).get("vertx-core");
    assertTrue(tree.read(Path.of("pom.xml")).contains("<vertx.version>" + vertx + "<"));
  }

  /** A reader of an old number would not get what this build was tried with. */
  @Test
  void examplesUseTheVersionsOfThisBuild() throws IOException {
    Map<String, String> ours = versions(Path.of("pom.xml"));
    for (Path pom : tree.matching(file -> file.toString().matches("examples/[^/]+/pom.xml"))) {
      versions(pom)
          .forEach(
              (name, version) -> {
                if (name.matches("maven-.*-plugin|junit-jupiter")) {
                  String managed = name.replace("junit-jupiter", "junit-bom");
                  assertEquals(ours.get(managed), version, () -> pom + ": " + name);
                }
              });
    }
  }

  private static Map<String, String> versions(Path pom) throws IOException {
    Map<String, String> versions = new TreeMap<>();
    Pattern.compile("<artifactId>([\\w-]+)</artifactId>\\s+<version>([\\w.-]+)</version>")
        .matcher(tree.read(pom))
        .results()
        .forEach(found -> versions.put(found.group(1), found.group(2)));
    return versions;
  }
}
