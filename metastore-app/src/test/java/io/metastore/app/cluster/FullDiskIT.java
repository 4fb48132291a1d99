package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.metastore.app.ServerProcess;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.DeleteRangeResponse;
import io.metastore.core.message.PutRequest;
import io.metastore.support.TestThread;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Test of what clients and the operator see when puts fill a disk, and when others do. */
final class FullDiskIT {
  private static final int DISK_MEGABYTES = 96;
  private static final int CLIENTS = 8;
  private static final int VALUE_BYTES = 1_000_000;
  private static final ByteString KEYS_END = ByteString.copyFromUtf8("l");

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"memory", "rocksdb"})
  void putsAreRefusedInTimeAndOnlyAFullDiskStopsTheMember(String engine) throws Exception {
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
                "--storage=" + engine,
                "--data-dir=" + directory.resolve("data"))) {
      server.awaitServing();
      ManagedChannel channel =
          NettyChannelBuilder.forAddress("127.0.0.1", server.clientPort()).usePlaintext().build();
      try {
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
        fillAndRecover(kv);
        assertStopsOnAFullDisk(kv, disk);
      } finally {
        channel.shutdownNow();
      }
      assertEquals(1, server.exitCode());
      assertLogged(server, ".* WARN +the disk is running out of space.* free-mb=\\d+ .*");
      assertLogged(server, ".* ERROR the disk is nearly full, NOSPACE refuses puts.*");
      assertLogged(
          server,
          ".* ERROR member stops name=default because=.* file-system=\""
              + directory
              + " \\(tmpfs\\)\" free-mb=\\d+ size-mb="
              + DISK_MEGABYTES);
    }
  }

  @Test
  void aReplacedStoreGivesWayBeforePutsAreRefused() throws Exception {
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
                "--data-dir=" + directory.resolve("data"))) {
      server.awaitServing();
      Path old = Files.createDirectory(disk.directory().resolve("old"));
      Files.write(old.resolve("1.sst"), new byte[(DISK_MEGABYTES / 2) << 20]);
      Path kept = Files.move(old, disk.directory().resolve("data/replaced-store"));

      server.awaitLine("replaced store deleted");
      assertFalse(Files.exists(kept));
      assertFalse(server.errors().contains("NOSPACE refuses"), server.errors());
    }
  }

  private static void assertLogged(ServerProcess server, String pattern) throws Exception {
    List<String> log = server.log();
    assertTrue(log.stream().anyMatch(line -> line.matches(pattern)), log::toString);
  }

  private static void fillAndRecover(KVGrpc.KVBlockingStub kv) {
    Random random = new Random(1);
    byte[] value = new byte[VALUE_BYTES];
    Status refusal = Status.OK;
    int puts = 0;
    for (; refusal.isOk(); puts++) {
      random.nextBytes(value);
      PutRequest put =
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("k" + puts))
              .setValue(ByteString.copyFrom(value))
              .build();
      refusal = status(() -> kv.put(put));
    }
    assertEquals("etcdserver: mvcc: database space exceeded", refusal.getDescription());
    assertTrue(puts > DISK_MEGABYTES / 8, "refused after " + puts);
    ByteString first = ByteString.copyFromUtf8("k");
    DeleteRangeResponse deleted =
        kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(first).setRangeEnd(KEYS_END).build());
    assertEquals(puts - 1, deleted.getDeleted());
    var _ =
        kv.compact(
            CompactionRequest.newBuilder().setRevision(deleted.getHeader().getRevision()).build());
    PutRequest small = PutRequest.newBuilder().setKey(first).build();
    Await.until("puts are accepted again", () -> status(() -> kv.put(small)).isOk());
  }

  private static void assertStopsOnAFullDisk(KVGrpc.KVBlockingStub kv, SmallDisk disk) {
    // Deletes are never refused, and take space in the log.
    DeleteRangeRequest delete =
        DeleteRangeRequest.newBuilder().setKey(ByteString.copyFrom(new byte[VALUE_BYTES])).build();
    Queue<Status> ends = new ConcurrentLinkedQueue<>();
    Runnable client =
        () -> {
          Status end = Status.OK;
          while (end.isOk()) {
            end = status(() -> kv.deleteRange(delete));
          }
          ends.add(end);
        };
    disk.fill();
    List<Thread> clients = Stream.generate(() -> TestThread.start(client)).limit(CLIENTS).toList();
    Await.until(
        "the deletes fail",
        () -> {
          // What a late purge of the log frees can be enough for any number of deletes.
          disk.fill();
          return clients.stream().noneMatch(Thread::isAlive);
        });
    assertTrue(
        ends.stream().allMatch(end -> end.getCode() == Status.Code.UNAVAILABLE), ends::toString);
    assertTrue(
        ends.stream()
            .anyMatch(
                end -> "etcdserver: server stopped: its disk is full".equals(end.getDescription())),
        ends::toString);
  }

  private static Status status(Supplier<?> call) {
    try {
      var _ = call.get();
      return Status.OK;
    } catch (StatusRuntimeException e) {
      return e.getStatus();
    }
  }
}
