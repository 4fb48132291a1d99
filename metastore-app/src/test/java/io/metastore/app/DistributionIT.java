package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.file.ShellWords;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of the packed distribution: its content, and that it needs nothing else. */
class DistributionIT {
  private static Path home;
  @TempDir private Path folder;

  @BeforeAll
  static void findTheDistribution() throws IOException {
    home = Command.home();
  }

  @Test
  void itRunsOnItsOwnRuntimeWithoutAnyWarning() throws Exception {
    Command outcome = run(home.resolve("bin/metastore").toString(), "--version");
    assertEquals(0, outcome.exitCode(), outcome::errors);
    assertEquals("", outcome.errors());
    String release = Files.readString(home.resolve("runtime/release"));
    String java = release.replaceAll("(?s).*JAVA_VERSION=\"([^\"]+)\".*", "$1");
    assertTrue(outcome.output().contains("Java " + java), outcome::output);
    assertTrue(
        Files.exists(home.resolve("cache/start.aot")),
        "the build has not made the start cache, and says why");
  }

  /**
   * The files let a JVM ignore unknown options, for later releases of Java. That would also hide a
   * misspelling.
   */
  @ParameterizedTest
  @ValueSource(strings = {"jvm.options", "client.options"})
  void theRuntimeKnowsEveryOption(String file) throws Exception {
    String options = Files.readString(home.resolve("conf").resolve(file));
    Files.writeString(
        folder.resolve(file), options.replace("-XX:+IgnoreUnrecognizedVMOptions", ""));
    Command outcome =
        run(
            home + "/runtime/bin/java",
            "@" + folder.resolve(file),
            "-p",
            home + "/lib",
            "--add-modules=io.metastore.app",
            "--version");
    assertEquals(0, outcome.exitCode(), outcome::errors);
    assertEquals("", outcome.errors(), "an option is deprecated or obsolete");
  }

  /** Java's files, the modules and RocksDB's library are then in a folder with an unusual name. */
  @Test
  @Tag("packages")
  void itRunsFromAnotherFolderAndThroughALink() throws Exception {
    Path moved = folder.resolve("än other place");
    Command unpacked =
        run(
            "sh",
            "-c",
            "mkdir '" + moved + "' && tar xzf '" + home + ".tar.gz' -C '" + moved + "'");
    assertEquals(0, unpacked.exitCode(), unpacked::errors);
    Path link =
        Files.createSymbolicLink(
            folder.resolve("metastore"),
            moved.resolve(home.getFileName()).resolve("bin/metastore"));
    Command outcome = run(link.toString(), "engines");
    assertEquals(0, outcome.exitCode(), outcome::output);
    assertEquals("", outcome.errors());
  }

  /** With {@code AOTMode=on}, a JVM that cannot use its cache does not start. */
  @Test
  @Tag("packages")
  void theManualsCommandsStartWithTheCacheWhichNeedsTheTimesOfTheJars() throws Exception {
    Path place = Files.createDirectory(folder.resolve("a place"));
    Files.copy(Path.of(home + ".tar.gz"), place.resolve(home.getFileName() + ".tar.gz"));
    String manual = Files.readString(Path.of("../docs/install.md"));
    List<String> commands =
        manual.split("## Tarball", 2)[1].split("```(sh\n)?", 3)[1].lines().toList();
    // The last command is the server, which gets the flags of the test.
    String script =
        "cd 'a place'\n%s\nexec %s \"$@\""
            .formatted(
                String.join("\n", commands.subList(0, commands.size() - 1)), commands.getLast());
    Path log = folder.resolve("cache.log");
    String options =
        "-XX:AOTMode=on -XX:+AOTAdapterCaching -Xmx200m -Xlog:class+load,aot+codecache*:file="
            + log;
    List<String> shell = List.of("sh", "-ec", "shift 2\n" + script, "sh");
    try (ServerProcess server =
        ServerProcess.launch(
            shell, folder, FreePorts.next(), Map.of("METASTORE_JAVA_OPTS", options))) {
      server.awaitLine("ready to serve client requests");
      assertFalse(server.errors().contains("start cache"), server.errors());
    }
    String loaded = Files.readString(log);
    assertTrue(loaded.contains("org.rocksdb.RocksDB source: shared objects file"));
    assertTrue(loaded.contains("AOT Code Cache is empty"), "has code for the build's processor");

    Path unpacked = place.resolve(home.getFileName());
    assertEquals(0, run("sh", "-c", "touch \"$0\"/lib/*.jar", unpacked.toString()).exitCode());
    shell = List.of("sh", "-c", "shift; exec \"$0\" \"$@\"", unpacked + "/bin/metastore");
    Path second = Files.createDirectory(folder.resolve("second"));
    try (ServerProcess server =
        ServerProcess.launch(shell, second, FreePorts.next(), Map.of("METASTORE_JAVA_OPTS", ""))) {
      server.awaitLine("ready to serve client requests");
      String advice = "run: " + ShellWords.quoted(unpacked.toRealPath() + "/bin/make-start-cache");
      assertTrue(server.errors().contains(advice), server.errors());
    }
  }

  @Test
  void rocksDbsLibraryIsNotAlsoInItsJar() throws IOException {
    String name = home.getFileName().toString().replace("metastore-", "metastore-rocksdbjni-");
    try (ZipFile jar = new ZipFile(home.resolve("lib/" + name + ".jar").toFile())) {
      assertEquals(
          List.of(), jar.stream().map(ZipEntry::getName).filter(n -> n.endsWith(".so")).toList());
    }
  }

  @Test
  void itRunsOnTheModulePathOfAnyJdkWithoutAnyWarning() throws Exception {
    String line = "java @conf/jvm.options -p lib -m io.metastore.app";
    assertTrue(
        Files.readString(Path.of("../docs/install.md")).contains("`" + line + "`"),
        "the documents say it otherwise");
    String java = Path.of(System.getProperty("java.home"), "bin").toString();
    Command outcome =
        run("sh", "-c", "cd '" + home + "' && PATH='" + java + "' && " + line + " engines --json");
    assertEquals(0, outcome.exitCode(), outcome::errors);
    assertEquals("", outcome.errors());
    assertTrue(outcome.output().contains("rocksdb"), outcome::output);
  }

  @Test
  void everyJarIsAModuleThatTheServerReads() throws Exception {
    Command outcome =
        run(
            home.resolve("runtime/bin/java").toString(),
            "--show-module-resolution",
            "-p",
            home.resolve("lib").toString(),
            "-m",
            "io.metastore.app/io.metastore.app.Main",
            "--version");
    List<String> stray = new ArrayList<>();
    try (Stream<Path> jars = Files.list(home.resolve("lib"))) {
      jars.filter(jar -> !outcome.output().contains("/" + jar.getFileName()))
          .forEach(jar -> stray.add(jar.getFileName().toString()));
    }
    assertEquals(List.of(), stray, "in lib/ without use: exclude them in folder.xml");
  }

  @Test
  void theOriginalsOfMergedModulesStayOut() throws IOException {
    try (Stream<Path> jars = Files.list(home.resolve("lib"))) {
      assertFalse(
          jars.anyMatch(jar -> jar.getFileName().toString().matches("(ratis|rocksdbjni)-.*")));
    }
  }

  @Test
  void itCarriesItsLicences() {
    for (String file :
        List.of("LICENSE", "NOTICE", "README.md", "runtime/legal/java.base/LICENSE")) {
      assertTrue(Files.isRegularFile(home.resolve(file)), file);
    }
  }

  private Command run(String... command) throws IOException, InterruptedException {
    return Command.run(folder, Map.of(), command);
  }
}
