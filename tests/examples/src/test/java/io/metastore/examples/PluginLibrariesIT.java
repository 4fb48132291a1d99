package io.metastore.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Plug-ins with real libraries, on the distribution's own runtime. Each is built with the guide's
 * {@code pom.xml} from sources in {@code src/test/plugins}.
 */
@Tag("examples")
final class PluginLibrariesIT {
  private static final Guide GUIDE = new Guide("docs/plugins.md");
  private static final Path SOURCES = Path.of("src/test/plugins");
  private static final String LMDB = "org.lmdbjava:lmdbjava:0.9.1";

  // Not a temporary folder: hard links do not lead to another file system.
  private static final Path FOLDER = Path.of("target/plugins").toAbsolutePath();

  @BeforeAll
  static void prepare() throws IOException {
    ExampleProject.delete(FOLDER);
    LayeredRepository.create(FOLDER.resolve("repository"));
  }

  @ParameterizedTest
  @CsvSource({
    "mapdb, org.mapdb:mapdb:3.1.0 com.google.guava:guava:33.4.8-jre",
    "lmdb, " + LMDB,
    "jackson, com.fasterxml.jackson.datatype:jackson-datatype-jsr310:2.19.2",
    "derby, org.apache.derby:derby:10.17.1.0 org.apache.derby:derbytools:10.17.1.0"
  })
  void libraryWorks(String name, String libraries) throws Exception {
    assertWorks(trial(name, name, libraries), "with-" + name, "");
  }

  @Test
  void libraryThatNeedsAFullJdkIsRefusedWithARemedyThatWorks() throws Exception {
    String libraries = "org.hibernate.orm:hibernate-core:7.1.0.Final com.h2database:h2:2.3.232";
    Path project = trial("hibernate", "hibernate", libraries);
    assertRefused(project, "needs the class java.beans.Introspector; use a full JDK: rename");
    Files.move(project.resolve("metastore/runtime"), project.resolve("metastore/unused"));
    assertWorks(project, "with-hibernate", "");
  }

  @Test
  void otherRocksDbWorksInAProcessOfItsOwn() throws Exception {
    Path project = trial("rocksdb", "rocksdb", "org.rocksdb:rocksdbjni:9.7.3");
    assertRefused(project, "rocksdbjni-9.7.3.jar cannot run in one process with the server's");
    assertWorks(project, "with-rocksdb", "with-rocksdb");
    assertKeepsAKey(project, "with-rocksdb");
  }

  @Test
  void copyOfTheServersRocksDbWorksBesideIt() throws Exception {
    // The version in the root pom.
    String library = "org.rocksdb:rocksdbjni:11.14.0";
    assertWorks(trial("same-rocksdb", "rocksdb", library), "with-rocksdb", "");
  }

  @Test
  void engineOnLmdbPassesTheContractAndServes() throws Exception {
    ExampleProject project = project("engine-lmdb", LMDB, "example.lmdb.LmdbProvider");
    copySources(SOURCES.resolve("engine-lmdb"), project.folder(), "example/lmdb");
    install(project.folder());
    assertTrue(project.testsPassed() > 80, () -> "only " + project.testsPassed() + " tests");
    assertWorks(project.folder(), "lmdb", "");
    assertKeepsAKey(project.folder(), "lmdb");
  }

  /** Installs an engine that runs the trial of a library whenever it opens. */
  private static Path trial(String folder, String name, String libraries) throws Exception {
    Path project = project(folder, libraries, "trial.TrialProvider").folder();
    copySources(SOURCES.resolve("trials").resolve(name), project, "trial");
    Files.writeString(
        project.resolve("src/main/java/trial/TrialProvider.java"),
        Files.readString(SOURCES.resolve("trials/TrialProvider.java")).replace("@NAME@", name));
    install(project);
    return project;
  }

  /** Creates the guide's project with other libraries, and without sources. */
  private static ExampleProject project(String name, String libraries, String provider)
      throws IOException {
    ExampleProject project = ExampleProject.copy("engine-mvstore", FOLDER.resolve(name));
    ExampleProject.delete(project.folder().resolve("src"));
    String dependencies =
        Stream.of(libraries.split(" ", -1))
            .map(
                library ->
                    "<groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version>"
                        .formatted((Object[]) library.split(":", -1)))
            .collect(Collectors.joining("</dependency><dependency>"));
    Path pom = project.folder().resolve("pom.xml");
    Files.writeString(
        pom,
        Files.readString(pom)
            .replaceFirst("(?s)<groupId>com.h2database.*?</version>", dependencies));
    Path services = project.folder().resolve("src/main/resources/META-INF/services");
    Files.writeString(
        Files.createDirectories(services).resolve("io.metastore.api.storage.StorageEngineProvider"),
        provider);
    return project;
  }

  private static void copySources(Path from, Path project, String packagePath) throws IOException {
    try (Stream<Path> files = Files.list(from)) {
      for (Path file : files.toList()) {
        String name = file.getFileName().toString();
        Path root = project.resolve(name.endsWith("Test.java") ? "src/test/java" : "src/main/java");
        Path folder = name.equals("module-info.java") ? root : root.resolve(packagePath);
        Files.copy(file, Files.createDirectories(folder).resolve(name));
      }
    }
  }

  private static void install(Path project) throws Exception {
    GUIDE.run(project, "mvn package");
    Distribution.create(project.resolve("metastore"));
    for (String command : GUIDE.commands("metastore/plugins/mvstore")) {
      Program.run(project, "sh", "-c", command);
    }
  }

  private static void assertWorks(Path project, String engine, String arguments) throws Exception {
    List<String> lines =
        Program.run(project, "sh", "-c", GUIDE.command("metastore engines") + " " + arguments);
    assertTrue(
        lines.stream().anyMatch(line -> line.matches(engine + " +1 .* ok")), lines::toString);
  }

  private static void assertRefused(Path project, String reason) throws Exception {
    List<String> lines =
        Program.run(project, "sh", "-c", GUIDE.command("metastore engines") + "; echo $?");
    assertEquals("1", lines.getLast(), lines::toString);
    assertTrue(lines.stream().anyMatch(line -> line.contains(reason)), lines::toString);
  }

  private static void assertKeepsAKey(Path project, String engine) throws Exception {
    int port = FreePorts.next();
    int peerPort = FreePorts.next();
    Distribution distribution = new Distribution(project.resolve("metastore"));
    String serve = "metastore/bin/metastore serve --storage=" + engine;
    String client = "metastore/bin/metastore --command-timeout=1m --endpoints=127.0.0.1:" + port;
    try (Distribution.Server server = distribution.serve(project, serve, port, peerPort)) {
      Program.run(project, "sh", "-c", client + " put key kept");
      assertTrue(server.isAlive());
    }
    try (Distribution.Server server = distribution.serve(project, serve, port, peerPort)) {
      assertEquals("kept", Program.run(project, "sh", "-c", client + " get key").getLast());
      assertTrue(server.isAlive());
    }
  }
}
