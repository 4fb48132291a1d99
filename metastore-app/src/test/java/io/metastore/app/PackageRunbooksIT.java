package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Emergency commands of the manual, word for word, with the paths, the user and the umask of the
 * Debian package. They run in namespaces of their own, so the machine's files do not change.
 */
@Tag("operations")
final class PackageRunbooksIT {
  private static final String ALONE =
      "unshare --mount --net --pid --fork --kill-child --mount-proc ";

  @TempDir private Path folder;

  private void save(String file, String page, String heading, int block) throws IOException {
    Files.writeString(folder.resolve(file), ManualPage.blocks(page, heading).get(block));
  }

  @ParameterizedTest
  @CsvSource({
    "restore, root",
    "restore, service",
    "salvage, root",
    "last_member, root",
    "lost_password, root",
    "backups_for_a_group, root"
  })
  void theServiceRunsAfterEachProcedure(String scenario, String operator) throws Exception {
    Command trial = Command.run(folder, Map.of(), "sh", "-c", ALONE + "ip link set lo up");
    assumeTrue(trial.exitCode() == 0, "needs root and iproute2");
    save("save", "backup.md", "Save a snapshot", 0);
    save("restore", "recovery.md", "Restore", 0);
    save("salvage", "recovery.md", "Save the readable keys", 0);
    save("give-to-group", "reference/security.md", "Files", 0);
    for (int i = 0; i < 3; i++) {
      save("lost-password-" + i, "recovery.md", "A lost root password", i);
    }

    Command run =
        Command.run(
            folder,
            Map.of("METASTORE_JAVA_OPTS", ServerProcess.JAVA_OPTIONS),
            "sh",
            "-c",
            "exec " + ALONE + "bash \"$0/packaging/debian/runbooks\" \"$@\"",
            Programs.CHECKOUT.toString(),
            Command.home().toString(),
            scenario,
            operator);

    assertEquals(0, run.exitCode(), run::toString);
  }
}
