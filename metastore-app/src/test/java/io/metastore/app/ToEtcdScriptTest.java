package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The script {@code to-etcd.sh} with stand-ins for the tools of several releases. {@link
 * MigrationIT} runs it with real ones.
 */
final class ToEtcdScriptTest {
  private static final Path SCRIPT = Path.of("../examples/migration/to-etcd.sh").toAbsolutePath();

  private static final String RESTORES =
      """
      'snapshot restore --help') echo --data-dir ;;
      'snapshot restore '*) [ "$FAULT" != restore ] && mkdir -p "${4#*=}/member" ;;
      """;

  @TempDir private Path temp;

  private void tool(String name, String cases) throws IOException {
    Path file = Files.createDirectories(temp.resolve("bin")).resolve(name);
    Files.writeString(
        file, "#!/bin/sh\necho \"%s $*\" >> calls\ncase $* in\n%s\nesac\n".formatted(name, cases));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  private Command run(String version, boolean etcdutl, String fault) throws Exception {
    tool("metastore", "");
    tool("etcd", "--version) echo 'etcd Version: " + version + "' ;;");
    tool(
        "etcdctl",
        "*'endpoint status') [ \"$FAULT\" = port ] ;;\n"
            + (version.matches("3\\.[45]\\..*") ? RESTORES : ""));
    // Also without its command, so that an installed one is not found.
    tool("etcdutl", etcdutl ? RESTORES : "*) exit 127 ;;");
    Files.createDirectories(temp.resolve(fault.equals("data") ? "data/member" : "data/lost+found"));
    return Command.run(
        temp,
        Map.of("PATH", temp.resolve("bin") + ":/usr/bin:/bin", "DATA", "data", "FAULT", fault),
        SCRIPT.toString());
  }

  private String calls() throws IOException {
    return Files.readString(temp.resolve("calls"));
  }

  @ParameterizedTest
  @CsvSource({
    "3.4.23, false, etcdctl",
    "3.4.23, true, etcdctl",
    "3.5.21, false, etcdctl",
    "3.6.5, true, etcdutl",
    "3.7.1, true, etcdutl"
  })
  void theToolOfTheReleaseRestores(String version, boolean etcdutl, String tool) throws Exception {
    Command run = run(version, etcdutl, "none");
    assertEquals(0, run.exitCode(), run::toString);
    assertTrue(calls().contains(tool + " snapshot restore data/"), calls());
    assertTrue(Files.isDirectory(temp.resolve("data/member")));
  }

  @ParameterizedTest
  @CsvSource({"false, none, needs the etcdutl", "true, data, set DATA", "true, port, set CLIENT"})
  void anObstacleIsFoundBeforeTheFence(boolean etcdutl, String fault, String remedy)
      throws Exception {
    Command run = run("3.7.1", etcdutl, fault);
    assertEquals(1, run.exitCode(), run::toString);
    assertTrue(run.errors().contains(remedy), run::toString);
    assertFalse(calls().contains("--fence"), calls());
  }

  @Test
  void aMemberOfMetaStoreIsNotToBeMovedAway() throws Exception {
    Files.createFile(Files.createDirectories(temp.resolve("data/member")).resolve("identity"));
    Command run = run("3.7.1", true, "none");
    assertTrue(run.errors().contains("has a member of MetaStore"), run::toString);
    assertFalse(calls().contains("--fence"), calls());
  }

  @Test
  void metaStoreIsNotTakenForEtcd() throws Exception {
    Command run = run("3.7.1\nMetaStore Version: 1", true, "none");
    assertTrue(run.errors().contains("is MetaStore"), run::toString);
    assertFalse(calls().contains("--fence"), calls());
  }

  @Test
  void aFailureBehindTheFenceSaysHowToLiftIt() throws Exception {
    Command run = run("3.7.1", true, "restore");
    assertEquals(1, run.exitCode(), run::toString);
    assertTrue(run.errors().contains("--unfence"), run::toString);
  }
}
