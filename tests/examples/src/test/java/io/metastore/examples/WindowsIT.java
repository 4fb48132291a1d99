package io.metastore.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Metastore;
import io.metastore.api.file.FileTrees;
import io.metastore.support.Installed;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The libraries and the server on a JDK for Windows, under Wine. .ci/install-windows installs both.
 */
@Tag("release")
final class WindowsIT {
  private static final Path JAVA =
      BuiltJars.ROOT.resolve("target/windows/Library/lib/jvm/bin/java.exe");
  private static final String LIBRARY = "third-party/rocksdbjni-windows";

  @TempDir private static Path prefix;
  @TempDir private Path folder;

  @BeforeAll
  static void startWine() throws Exception {
    Installed.require(Path.of("/usr/bin/wine"), "wine wine64");
    Installed.require(JAVA, "wine wine64, then bash .ci/install-windows");
    Program.run(prefix, inPrefix("wineserver", "--persistent=900"));
    Program.run(prefix, inPrefix("wineboot", "--init"));
  }

  @AfterAll
  static void stopWine() throws Exception {
    // Ends only the processes of this prefix. The links of its drives lead out of it.
    Program.run(prefix, inPrefix("sh", "-c", "wineserver --kill; wineserver --wait; true"));
    FileTrees.deleteContents(prefix);
  }

  @ParameterizedTest
  @CsvSource({"-cp, readme.Main", "-p, --module=readme/readme.Main"})
  void theReadmesExamplePrintsHello(String option, String main, @TempDir Path readme)
      throws Exception {
    BuiltJars.compileReadme(readme);
    String path = readme + ";" + String.join(";", BuiltJars.embeddedWith(LIBRARY));
    List<String> said = Program.run(folder, java(option, path, main));
    assertTrue(said.contains("hello"), said::toString);
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory", "rocksdb"})
  void aStoreReopensAndItsSnapshotGrowsToThreeMembers(String engine) throws Exception {
    runProgram(engine, "" + FreePorts.next(), "" + FreePorts.next(), "" + FreePorts.next());
  }

  @Test
  void theJunitExtensionRestartsAMemberWithTls() throws Exception {
    runProgram("junit");
  }

  @Test
  void aPrivateFileReplacesAFileWhenItsReaderIsDone() throws Exception {
    runProgram("files");
  }

  @Test
  void javaStartsAServerFromTheModulePath() throws Exception {
    Path home = BuiltJars.ROOT.resolve("metastore-app/target/metastore-" + BuiltJars.VERSION);
    String url = "http://127.0.0.1:" + FreePorts.next();
    String[] command =
        java(
            "@" + home.resolve("conf/jvm.options"),
            "-p",
            home.resolve("lib") + ";" + BuiltJars.of(LIBRARY),
            "--module=io.metastore.app",
            "serve",
            "--listen-client-urls=" + url,
            "--listen-peer-urls=http://127.0.0.1:" + FreePorts.next(),
            "--audit-log=audit.log");
    Path output = folder.resolve("output");
    Process server = Program.prepare(folder, output, List.of(command)).start();
    try (Metastore client = Metastore.remote(url).connect()) {
      assertTrue(
          Await.answer("a put", () -> server.isAlive() && client.put("greeting", "hello") != null),
          "the server has ended");
      assertEquals(List.of("hello"), Program.run(folder, "curl", "--silent", url + "/kv/greeting"));
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(Files.readString(output), e);
    } finally {
      server.destroyForcibly().waitFor();
    }
  }

  /** Wine's {@code call} turns every other exit code into 1. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void theWrapperPassesArgumentsAndExitCodeOfAFetchedMaven(int code) throws Exception {
    String name =
        Files.readString(BuiltJars.ROOT.resolve(".mvn/maven.sha512"))
            .replaceAll(".* |-bin.*\n", "");
    Path bin = Files.createDirectories(folder.resolve("my cache/metastore/" + name + "/bin"));
    Files.writeString(bin.resolve("mvn.cmd"), "@echo got %*\r\n@exit /b " + code + "\r\n");
    String wrapper = "Z:" + BuiltJars.ROOT.resolve("mvnw.cmd").toString().replace('/', '\\');
    Files.write(
        folder.resolve("test.cmd"),
        List.of(
            "@set LOCALAPPDATA=%CD%\\my cache",
            "@call \"" + wrapper + "\" -Da=b install", "@echo code %ERRORLEVEL%", "@exit 0"));
    List<String> said = Program.run(folder, inPrefix("wine", "cmd", "/c", "test.cmd"));
    assertTrue(said.containsAll(List.of("got -Da=b install", "code " + code)), said::toString);
  }

  private void runProgram(String... arguments) throws Exception {
    List<String> path =
        new ArrayList<>(BuiltJars.embeddedWith(LIBRARY, "libraries/junit", "libraries/testkit"));
    path.addAll(BuiltJars.libraries("junit-jupiter-api|junit-platform-commons|opentest4j"));
    path.add(Path.of("target/test-classes").toAbsolutePath().toString());
    Program.run(
        folder,
        java(
            join(
                List.of("-cp", String.join(";", path), WindowsProgram.class.getName()),
                arguments)));
  }

  private static String[] java(String... arguments) {
    // Wine does not tell the number of processors, about which the JVM would warn.
    return inPrefix(
        join(
            List.of(
                "wine",
                JAVA.toString(),
                "-XX:ActiveProcessorCount=2",
                "-Dstdout.encoding=UTF-8",
                "-Dstderr.encoding=UTF-8"),
            arguments));
  }

  private static String[] inPrefix(String... command) {
    // With Wine's msvcp140 instead of Microsoft's, RocksDB.close hangs, also without MetaStore.
    String libraries = "WINEDLLOVERRIDES=mscoree,mshtml,winemenubuilder.exe=;msvcp140=n";
    return join(
        List.of("env", "LC_ALL=C.UTF-8", "WINEDEBUG=-all", "WINEPREFIX=" + prefix, libraries),
        command);
  }

  private static String[] join(List<String> first, String... rest) {
    return Stream.concat(first.stream(), Stream.of(rest)).toArray(String[]::new);
  }
}
