package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.metastore.app.ServerProcess;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.SnapshotRequest;
import io.metastore.core.message.SnapshotResponse;
import io.metastore.testkit.network.FreePorts;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test that a member's backups give way to the reserve of its disk. */
final class BackupDiskIT {
  /** The reserve is 100 MiB and the store, and the margin of backups is 40 MiB. */
  private static final int DISK_MEGABYTES = 400;

  /** More than the reserve, by less than half of the margin. */
  private static final long SCARCE_BYTES = 116L << 20;

  @TempDir private Path folder;

  @Test
  void backupsEndBeforePutsAreRefused() throws Exception {
    Path directory = folder.resolve("disk");
    Optional<SmallDisk> mounted = SmallDisk.mount(directory, DISK_MEGABYTES);
    assumeTrue(mounted.isPresent(), "a file system of its own needs root, and unshare and nsenter");
    try (SmallDisk disk = mounted.orElseThrow();
        ServerProcess server =
            ServerProcess.launch(
                disk.wrapper(),
                folder,
                FreePorts.next(),
                Map.of(),
                "--data-dir=" + directory.resolve("data"),
                "--snapshot-dir=" + directory,
                "--snapshot-schedule=1s",
                "--snapshot-keep=1")) {
      server.awaitServing();
      ManagedChannel channel =
          NettyChannelBuilder.forAddress("127.0.0.1", server.clientPort())
              .usePlaintext()
              .flowControlWindow(64 << 10)
              .build();
      try {
        byte[] value = new byte[1 << 20];
        new Random(1).nextBytes(value);
        for (int i = 0; i < 4; i++) {
          put(channel, value);
        }
        Iterator<SnapshotResponse> slow = snapshot(channel);
        assertTrue(slow.hasNext());

        disk.fillUpTo(SCARCE_BYTES);

        server.awaitLine("no snapshot saved");
        server.awaitLine("a backup is aborted");
        assertThrows(StatusRuntimeException.class, () -> slow.forEachRemaining(piece -> {}));
        // A new snapshot takes no room.
        snapshot(channel).forEachRemaining(piece -> {});
        put(channel, new byte[1]);
      } finally {
        channel.shutdownNow();
      }
    }
  }

  private static void put(ManagedChannel channel, byte[] value) {
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setValue(ByteString.copyFrom(value))
            .build();
    assertTrue(KVGrpc.newBlockingStub(channel).put(put).hasHeader());
  }

  private static Iterator<SnapshotResponse> snapshot(ManagedChannel channel) {
    return MaintenanceGrpc.newBlockingStub(channel)
        .snapshot(SnapshotRequest.newBuilder().setMetastoreFormat(true).build());
  }
}
