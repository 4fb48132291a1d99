package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.ConnectOptions;
import io.metastore.client.RemoteSnapshot;
import io.metastore.support.Incompressible;
import io.metastore.support.TestThread;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Backup and restore by the scripts of the operations manual, as they are written there, while
 * processes are killed.
 */
@Tag("operations")
final class BackupScriptsIT {
  private static final int WRITES_FIRST = 100;
  private static final Path SCRIPTS = Path.of("../examples/backup").toAbsolutePath();

  @TempDir private Path temp;
  private final List<ServerProcess> servers = new ArrayList<>();

  @AfterEach
  void stopAll() {
    servers.forEach(ServerProcess::close);
  }

  /** Writer of numbered keys, one after the other, until it is closed. */
  private static final class Writer implements AutoCloseable {
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final TestClient client;
    private final CompletableFuture<Void> writing;
    private volatile boolean closed;

    Writer(ServerProcess server) {
      client = TestClient.of(server);
      writing = CompletableFuture.runAsync(this::write, TestThread::start);
    }

    private void write() {
      while (!closed) {
        int number = acknowledged.get() + 1;
        client.put("key" + number, "value" + number);
        acknowledged.set(number);
        if (number > WRITES_FIRST) {
          BackgroundLoad.pause();
        }
      }
    }

    @Override
    public void close() {
      closed = true;
      writing.join();
      client.close();
    }
  }

  private Command script(String name, Map<String, String> settings, String... arguments)
      throws Exception {
    Map<String, String> environment = new HashMap<>(settings);
    environment.put("PATH", Command.home().resolve("bin") + ":/usr/bin:/bin");
    environment.put("BACKUPS", temp.resolve("backups").toString());
    String[] command =
        Stream.concat(Stream.of(SCRIPTS.resolve(name).toString()), Stream.of(arguments))
            .toArray(String[]::new);
    Command run = Command.run(temp, environment, command);
    assertEquals(0, run.exitCode(), run::toString);
    return run;
  }

  private static List<Path> files(Path folder) {
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void threeMembersGoOnFromABackupThatWasMadeUnderLoad() throws Exception {
    ServerProcess original = ServerProcess.start(Files.createDirectory(temp.resolve("one")));
    servers.add(original);
    int before;
    int after;
    try (Writer writer = new Writer(original)) {
      Await.until("some writes", () -> writer.acknowledged.get() > WRITES_FIRST);
      while (!killASaveHalfway(original)) {
        // The next one may be slower.
      }
      before = writer.acknowledged.get();
      script("save.sh", Map.of("ENDPOINT", "http://" + original.endpoint()));
      after = writer.acknowledged.get() + 1;
    }
    original.terminate();
    assertEquals(0, original.exitCode());
    Path backup = files(temp.resolve("backups")).getFirst();

    List<ServerProcess> members = restored(backup);
    int last = lastKeyOfAll(members);
    assertTrue(last >= before && last <= after, () -> before + " " + last + " " + after);
    members.getFirst().kill();
    try (TestClient third = TestClient.of(members.getLast())) {
      var _ = Await.answer("a new leader", () -> third.value("after"));
    }
    Path ofLostCluster = Files.move(backup, backup.resolveSibling("20000101T000000Z.snapshot"));
    String endpoint = "http://" + members.getLast().endpoint();
    // As if the clock had been ahead.
    Path older = backup.resolveSibling("29990101T000000Z.snapshot");
    Command.inThisJvm("snapshot", "save", older.toString(), "--endpoints=" + endpoint);
    assertTrue(Files.exists(older));
    script("save.sh", Map.of("ENDPOINT", endpoint, "KEEP", "1"));
    assertEquals(2, files(temp.resolve("backups")).size());
    assertFalse(Files.exists(older), "the older one was not removed");
    assertTrue(Files.exists(ofLostCluster), "that of another history was removed");
    assertDrillSucceeds();
  }

  private void assertDrillSucceeds() throws Exception {
    Command drill =
        script(
            "drill.sh",
            Map.of(
                "CLIENT_PORT", String.valueOf(FreePorts.next()),
                "PEER_PORT", String.valueOf(FreePorts.next())));
    assertTrue(drill.output().endsWith(" can be restored\n"), drill::toString);
  }

  @Test
  void aDrillNeedsNoPassword() throws Exception {
    Path folder = Files.createDirectory(temp.resolve("one"));
    Path password = Files.writeString(temp.resolve("password"), "a long password");
    ServerProcess server = ServerProcess.start(folder, "--initial-root-password-file=" + password);
    servers.add(server);
    Path backup = Files.createDirectory(temp.resolve("backups")).resolve("1.snapshot");
    String endpoint = "--endpoints=" + server.endpoint();
    Command lease =
        Command.inThisJvm("lease", "grant", "3600", endpoint, "--user=root:a long password");
    assertEquals(0, lease.exitCode(), lease::toString);
    Command save =
        Command.inThisJvm("snapshot", "save", backup, endpoint, "--user=root:a long password");
    assertEquals(0, save.exitCode(), save::toString);
    assertDrillSucceeds();
  }

  @Test
  void aSnapshotEndsWithItsMemberAndLeavesNothing() throws Exception {
    Path folder = Files.createDirectory(temp.resolve("one"));
    ServerProcess killed = ServerProcess.start(folder);
    servers.add(killed);
    try (TestClient client = TestClient.of(killed)) {
      // More than a client takes that does not read.
      String megabyte = Incompressible.text(1 << 20);
      for (int i = 0; i < 16; i++) {
        client.put("key" + i, megabyte);
      }
    }
    List<String> before = names(folder.resolve("data"));
    RemoteSnapshot snapshot =
        new RemoteSnapshot(
            ConnectOptions.to("http://" + killed.endpoint()), /* ownFormat= */ false);
    IOException failure =
        assertThrows(
            IOException.class,
            () ->
                snapshot.copyTo(
                    OutputStream.nullOutputStream(), (received, remaining) -> kill(killed)));
    assertTrue(String.valueOf(failure.getMessage()).contains("sent no complete snapshot"));
    assertEquals(before, names(folder.resolve("data")));
    ServerProcess again = ServerProcess.restart(folder, killed.clientPort());
    servers.add(again);
    try (TestClient client = TestClient.of(again)) {
      assertTrue(client.value("key15").isPresent());
    }
  }

  private static void kill(ServerProcess server) {
    try {
      server.kill();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static List<String> names(Path folder) {
    return files(folder).stream().map(file -> file.getFileName().toString()).sorted().toList();
  }

  /** Kills a save while it writes. Returns false if it was faster. */
  private boolean killASaveHalfway(ServerProcess server) throws Exception {
    Path folder = Files.createTempDirectory(temp, "killed");
    Path backup = folder.resolve("backup");
    Process save =
        Command.prepare(
                temp,
                Map.of(),
                Command.metastore(
                    "snapshot", "save", "--endpoints=" + server.endpoint(), backup.toString()))
            .start();
    Await.until("the file is begun", () -> !files(folder).isEmpty());
    Command.kill(save);
    return !Files.exists(backup);
  }

  /** Restores a cluster, and starts it. */
  private List<ServerProcess> restored(Path backup) throws Exception {
    ServerProcesses cluster = ServerProcesses.plan(temp, ServerProcesses.THREE);
    Path data = temp.resolve("data");
    for (String name : cluster.names()) {
      script(
          "restore.sh",
          Map.of("DATA", data.toString(), "CLUSTER", cluster.initialCluster()),
          backup.toString(),
          name);
      // The cluster of a restored member is in its data directory.
      servers.add(cluster.launch(name, "--data-dir=" + data.resolve(name)));
    }
    cluster.awaitServing();
    return cluster.names().stream().map(cluster::process).toList();
  }

  /** Returns the number of the last key, up to which all members have all keys. */
  private static int lastKeyOfAll(List<ServerProcess> members) {
    try (TestClient first = TestClient.of(members.getFirst());
        TestClient third = TestClient.of(members.getLast())) {
      Map<String, String> values = Await.answer("keys of the first", () -> first.values("key"));
      for (int number = 1; number <= values.size(); number++) {
        assertEquals("value" + number, values.get("key" + number));
      }
      assertEquals(values, Await.answer("keys of the third", () -> third.values("key")));
      var _ =
          Await.answer(
              "a put",
              () -> {
                third.put("after", "all");
                return true;
              });
      assertEquals(Optional.of("all"), Await.answer("the new key", () -> first.value("after")));
      return values.size();
    }
  }
}
