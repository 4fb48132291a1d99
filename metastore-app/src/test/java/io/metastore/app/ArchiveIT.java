package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.app.cluster.SmallDisk;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.ArchiveSeries.Coverage;
import io.metastore.backup.location.Location;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restore to a point in time by the script of the manual, after a crash and with a full archive.
 */
@Tag("essential")
final class ArchiveIT {
  private static final int DISK_MEGABYTES = 16;

  @TempDir private Path temp;
  private final Random random = new Random(1);

  private static Optional<Coverage> newest(Path archive) {
    try {
      List<ArchiveSeries> all = ArchiveSeries.in(Location.of(archive));
      return all.isEmpty() ? Optional.empty() : all.getLast().coverage();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits until the archive covers a time, and returns its present end. */
  private static Instant archived(Path archive, Instant time) throws Exception {
    Await.until(
        "the archive reaches " + time,
        () ->
            newest(archive)
                .filter(all -> all.to().getTimeMillis() > time.toEpochMilli())
                .isPresent());
    return Instant.ofEpochMilli(newest(archive).orElseThrow().to().getTimeMillis());
  }

  private static void put(ServerProcess server, String value) {
    try (TestClient client = TestClient.of(server)) {
      for (int i = 0; i < 100; i++) {
        client.put("key" + i, value);
      }
    }
  }

  @Test
  void whatWasWrittenBeforeAMistakeIsRestored() throws Exception {
    Path archive = temp.resolve("archive");
    Optional<SmallDisk> mounted = SmallDisk.mount(archive, DISK_MEGABYTES);
    assumeTrue(mounted.isPresent(), "a file system of its own needs root, and unshare and nsenter");
    try (SmallDisk disk = mounted.orElseThrow()) {
      List<String> wrapper = disk.wrapper();
      Path files = disk.directory();
      int port = FreePorts.next();
      try (ServerProcess server = launch(wrapper, archive, port)) {
        put(server, "before the crash");
        archived(files, Instant.now());
        put(server, "just before the crash");
        server.kill();
      }
      Instant right;
      try (ServerProcess server = launch(wrapper, archive, port)) {
        writeWhileFull(disk, server);
        put(server, "right");
        right = archived(files, Instant.now());
        put(server, "wrong");
        archived(files, Instant.now());
      }
      assertEquals(
          1,
          ArchiveSeries.in(Location.of(files)).size(),
          "the log had everything that was missing");
      Command verify = Command.inThisJvm("snapshot", "verify", files);
      assertEquals(0, verify.exitCode(), verify::toString);
      assertTrue(verify.output().contains(" to revision "), verify::toString);
      assertRestored(files, right);
    }
  }

  @Test
  void newBackupsDisplaceTheOldestOnAFullDisk() throws Exception {
    Path archive = temp.resolve("archive");
    Optional<SmallDisk> mounted = SmallDisk.mount(archive, DISK_MEGABYTES);
    assumeTrue(mounted.isPresent(), "a file system of its own needs root, and unshare and nsenter");
    try (SmallDisk disk = mounted.orElseThrow()) {
      // Each snapshot of this engine takes new room.
      String engine = "--storage=memory";
      String often = "--archive-snapshot-interval=1s";
      try (ServerProcess server = launch(disk.wrapper(), archive, FreePorts.next(), engine, often);
          TestClient client = TestClient.of(server)) {
        putMegabytes(client);
        server.awaitLine("oldest part of the archive deleted");
        // Now the log lacks room too.
        disk.fill();
        put(server, "later");
        archived(disk.directory(), Instant.now());
      }
      Command verify = Command.inThisJvm("snapshot", "verify", disk.directory());
      assertEquals(0, verify.exitCode(), verify::toString);
    }
  }

  @Test
  void scheduledSnapshotsDisplaceTheOldestUnlessNoneCanFit() throws Exception {
    Path folder = temp.resolve("snapshots");
    Optional<SmallDisk> mounted = SmallDisk.mount(folder, DISK_MEGABYTES);
    assumeTrue(mounted.isPresent(), "a file system of its own needs root, and unshare and nsenter");
    String[] flags = {"--storage=memory", "--snapshot-dir=" + folder, "--snapshot-schedule=1s"};
    try (SmallDisk disk = mounted.orElseThrow();
        ServerProcess server =
            ServerProcess.launch(disk.wrapper(), temp, FreePorts.next(), Map.of(), flags)) {
      server.awaitServing();
      try (TestClient client = TestClient.of(server)) {
        putMegabytes(client);
        server.awaitLine("old snapshot deleted to make room");
        assertFalse(server.errors().contains("no snapshot saved"));
        for (int i = 0; i < 4; i++) {
          putMegabytes(client);
        }
      }
      server.awaitLine("so enlarge the disk");
      assertTrue(
          Location.of(disk.directory()).list().stream()
              .anyMatch(file -> file.name().endsWith(".snapshot")));
    }
  }

  /** Adds 3 MB that cannot be compressed. */
  private void putMegabytes(TestClient client) {
    for (int i = 0; i < 30; i++) {
      byte[] value = new byte[100_000];
      random.nextBytes(value);
      client.put("key" + random.nextLong(), Base64.getEncoder().encodeToString(value));
    }
  }

  private static void writeWhileFull(SmallDisk disk, ServerProcess server) throws Exception {
    disk.fill();
    put(server, "while the archive is full");
    server.awaitLine("archive cannot be written");
    disk.free();
  }

  private ServerProcess launch(List<String> wrapper, Path archive, int port, String... more)
      throws Exception {
    String[] flags =
        Stream.concat(
                Stream.of("--archive-dir=" + archive, "--archive-interval=1s"), Stream.of(more))
            .toArray(String[]::new);
    ServerProcess server = ServerProcess.launch(wrapper, temp, port, Map.of(), flags);
    server.awaitServing();
    return server;
  }

  private void assertRestored(Path archive, Instant point) throws Exception {
    Path folder = Files.createDirectory(temp.resolve("n1"));
    String cluster = "n1=http://127.0.0.1:" + ServerProcess.peerPort(folder);
    Path data = temp.resolve("restored");
    Command restore =
        Command.run(
            temp,
            Map.of(
                "PATH",
                Command.home().resolve("bin") + ":/usr/bin:/bin",
                "DATA",
                data.toString(),
                "CLUSTER",
                cluster),
            Path.of("../examples/backup/restore.sh").toAbsolutePath().toString(),
            archive.toString(),
            "n1",
            point.toString());
    assertEquals(0, restore.exitCode(), restore::toString);
    try (ServerProcess restored =
        ServerProcess.launch(
            folder,
            FreePorts.next(),
            Map.of(),
            "--name=n1",
            "--data-dir=" + data.resolve("n1"),
            "--initial-cluster=" + cluster)) {
      restored.awaitServing();
      try (TestClient client = TestClient.of(restored)) {
        assertEquals(Optional.of("right"), client.value("key0"));
        assertEquals(Optional.of("right"), client.value("key99"));
      }
    }
  }
}
