package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import io.metastore.tools.ExitCodes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands of docs/backup.md and docs/recovery.md that need a shell, with the distribution. */
@Tag("operations")
final class BackupGuideIT {
  private final int port = FreePorts.next();
  @TempDir private Path temp;

  /** Runs lines with this test's member and folder. Returns their output and their errors. */
  private String shell(int exitCode, String lines) throws Exception {
    String script =
        lines
            .replace("/var/lib/metastore", temp.toString())
            .replace("/etc/metastore", temp.toString())
            .replace("127.0.0.1:2379", "127.0.0.1:" + port);
    Map<String, String> environment =
        Map.of(
            "PATH",
            Command.home().resolve("bin") + ":/usr/bin:/bin",
            "HOME",
            temp.toString(),
            "ETCDCTL_COMMAND_TIMEOUT",
            "200s",
            "ETCDCTL_ENDPOINTS",
            "127.0.0.1:" + port);
    Command run = Command.run(temp, environment, "bash", "-euo", "pipefail", "-c", script);
    assertEquals(exitCode, run.exitCode(), () -> script + ": " + run);
    return run.output() + run.errors();
  }

  @Test
  void aLostRootPasswordIsReplaced() throws Exception {
    List<String> steps = ManualPage.blocks("recovery.md", "A lost root password");
    assertEquals(3, steps.size());
    Files.writeString(
        temp.resolve("metastore.yaml"),
        "data-dir: %s/data\nlisten-peer-urls: http://127.0.0.1:%s\n"
            .formatted(temp, ServerProcess.peerPort(temp)));
    try (ServerProcess server = ServerProcess.restart(temp, port)) {
      shell(
          0, "metastore put key kept; echo lost | metastore user add root; metastore auth enable");
      server.kill();
    }
    shell(0, steps.get(0));
    String said = shell(0, steps.get(1));
    assertTrue(said.contains("Authentication is off"), said);
    shell(0, steps.get(2));
    String settings = "--config-file=" + temp.resolve("metastore.yaml");
    try (ServerProcess server = ServerProcess.restart(temp, port, settings)) {
      String get = "metastore get key --user=root --password-file=/etc/metastore/root-password";
      assertEquals("kept", shell(0, get).strip());
      shell(ExitCodes.DENIED, "metastore get key --user=root:lost");
      shell(ExitCodes.DENIED, "metastore get key --endpoints=" + server.endpoint());
    }
  }

  @Test
  void someKeysComeBackAndLaterWritesStay() throws Exception {
    List<String> steps = ManualPage.blocks("recovery.md", "Bring back some keys");
    assertEquals(2, steps.size());
    Path archive = Files.createDirectory(temp.resolve("shop"));
    try (ServerProcess server =
        ServerProcess.restart(temp, port, "--archive-dir=" + archive, "--archive-interval=1s")) {
      server.awaitLine("snapshot archived");
      shell(0, "metastore put /config/db good; metastore snapshot save backup.snapshot");
      String then = Instant.now().toString();
      shell(0, "metastore del /config/db; metastore put /other later; metastore compact 4 --yes");
      Await.until(
          "the archive has the mistake",
          () ->
              Command.inThisJvm("snapshot", "verify", archive).output().contains("to revision 4"));
      for (String step : steps) {
        shell(0, step.replace("s3://backups/shop", archive.toString()).replace("14:04", then));
        String check = "metastore get /config/db; metastore get /other; metastore del /config/db";
        assertTrue(shell(0, check).startsWith("goodlater"));
      }
    }
  }

  @Test
  void aPrefixMayBeLargerThanTheHeapAndASignalRemovesItsCopy() throws Exception {
    Path scratch = Files.createDirectory(temp.resolve("scratch"));
    try (ServerProcess server = ServerProcess.restart(temp, port);
        Metastore store = Metastore.remote("http://127.0.0.1:" + server.clientPort()).connect()) {
      Metastore patient = store.withTimeout(Duration.ofMinutes(3));
      for (int i = 0; i < 150; i++) {
        patient.put("/large/" + i, String.valueOf(i % 10).repeat(1 << 20));
      }
      shell(0, "metastore snapshot save backup.snapshot; metastore del -p /large/ --yes");
      // The command waits for the second half of its input, with its copy begun.
      shell(
          128 + 15,
          """
          mkfifo fifo
          TMPDIR=scratch metastore restore -p /large/ --yes --from fifo &
          exec 3> fifo
          head -c $(($(wc -c < backup.snapshot) / 2)) backup.snapshot >&3
          until ls scratch/*/loaded/checkpoint; do kill -0 $!; sleep 0.1; done
          kill $!
          wait $!
          """);
      shell(
          0,
          "TMPDIR=scratch METASTORE_JAVA_CLIENT_OPTS='-Xmx96m -Xmn16m'"
              + " metastore restore -p /large/ --yes --from backup.snapshot");
      assertEquals(150, patient.range(Range.of(Keys.prefix("/large/")).countOnly()).count());
      assertEquals("9".repeat(1 << 20), patient.get("/large/99").orElseThrow().valueText());
      Files.delete(scratch);
    }
  }

  @Test
  void pipesOfEachKindCarryASnapshot() throws Exception {
    try (ServerProcess server = ServerProcess.restart(temp, port)) {
      String said =
          shell(
              0,
              """
              metastore put key value
              METASTORE_JAVA_OPTS='-Xlog:gc -verbose:gc -XX:+PrintCompilation' metastore snapshot save - 2> noise | metastore snapshot verify -
              metastore snapshot save /dev/stdout --overwrite > redirected
              metastore snapshot verify <(cat redirected)
              mkfifo fifo
              metastore snapshot save fifo --format=etcd &
              metastore snapshot restore fifo --data-dir=restored
              wait $!
              """);
      assertTrue(said.contains("standard input is intact: revision 2"), said);
      assertTrue(said.contains("revision 2, 1 keys") && said.contains(server.endpoint()), said);
      assertFalse(Files.exists(temp.resolve("-")));
      shell(ExitCodes.DISK, "metastore snapshot save - > /dev/full");
      shell(ExitCodes.USAGE, "metastore snapshot save - 2>&1 | cat");
      shell(0, "metastore snapshot save ./-; test -s ./-");
    }
  }
}
