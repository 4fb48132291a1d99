package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.metastore.app.cluster.SmallDisk;
import io.metastore.backup.BackupSink;
import io.metastore.backup.BackupSource;
import io.metastore.backup.file.BackupFile;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.KeyValue;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots and restores on a disk that becomes full meanwhile. */
final class SnapshotDiskIT {
  private static final int DISK_MEGABYTES = 2;
  private static final int KEYS = 64;
  private static final int VALUE_BYTES = 64 << 10;

  @TempDir private Path temp;

  /** Backup that is larger than the disk. */
  private static final class Large implements BackupSource {
    @Override
    public BackupHeader header() {
      return BackupHeader.newBuilder()
          .setRevision(KEYS + 1)
          .setCompactedRevision(-1)
          .setPurgedRevision(-1)
          .build();
    }

    @Override
    public void copyTo(BackupSink sink) throws IOException {
      Random random = new Random(1);
      byte[] value = new byte[VALUE_BYTES];
      for (int revision = 2; revision <= KEYS + 1; revision++) {
        random.nextBytes(value);
        sink.version(
            BackupVersion.newBuilder()
                .setKeyValue(
                    KeyValue.newBuilder()
                        .setKey(ByteString.copyFromUtf8("key" + revision))
                        .setCreateRevision(revision)
                        .setModRevision(revision)
                        .setVersion(1)
                        .setValue(ByteString.copyFrom(value)))
                .build());
      }
    }
  }

  private Command run(List<String> wrapper, Object... arguments) throws Exception {
    String[] words = Arrays.stream(arguments).map(String::valueOf).toArray(String[]::new);
    List<String> command = new ArrayList<>(wrapper);
    command.addAll(List.of(Command.metastore(words)));
    return Command.run(temp, Map.of(), command.toArray(String[]::new));
  }

  private void assertFull(SmallDisk disk, Object... arguments) throws Exception {
    Command refused = run(disk.wrapper(), arguments);
    assertEquals(5, refused.exitCode(), refused::toString);
    assertTrue(refused.errors().contains("pace left"), refused::errors);
    assertEquals(1, refused.errors().lines().count(), refused::errors);
    try (Stream<Path> files = Files.list(disk.directory())) {
      assertEquals(List.of(), files.toList());
    }
  }

  @Test
  void aFullDiskEndsTheCommandAndLeavesNothing() throws Exception {
    Path snapshot = temp.resolve("snapshot");
    try (OutputStream out = Files.newOutputStream(snapshot)) {
      BackupFile.write(new Large(), out);
    }
    Path data = temp.resolve("data");
    Command restored = Command.inThisJvm("snapshot", "restore", snapshot, "--data-dir=" + data);
    assertEquals(0, restored.exitCode(), restored::toString);
    Path full = temp.resolve("full");
    Optional<SmallDisk> mounted = SmallDisk.mount(full, DISK_MEGABYTES);
    assumeTrue(mounted.isPresent(), "a disk of its own needs root");
    try (SmallDisk disk = mounted.get()) {
      for (String engine : List.of("memory", "rocksdb")) {
        assertFull(
            disk,
            "snapshot",
            "restore",
            snapshot,
            "--data-dir=" + full.resolve("data"),
            "--storage=" + engine);
      }
      assertFull(disk, "snapshot", "save", full.resolve("copy"), "--data-dir=" + data);
    }
  }
}
