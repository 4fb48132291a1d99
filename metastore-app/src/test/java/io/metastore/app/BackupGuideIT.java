package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.network.FreePorts;
import io.metastore.tools.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands of docs/backup.md that need a shell, with the distribution. */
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

  private static List<String> blocks(String heading) throws IOException {
    String page = Files.readString(Path.of("../docs/backup.md"));
    int start = page.indexOf("## " + heading + "\n");
    return Pattern.compile("(?s)```sh\n(.*?)```")
        .matcher(page.substring(start, page.indexOf("\n## ", start)))
        .results()
        .map(block -> block.group(1))
        .toList();
  }

  @Test
  void aLostRootPasswordIsReplaced() throws Exception {
    List<String> steps = blocks("A lost root password");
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
