package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.testkit.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server with a small heap refuses contents before they fill it, and opens beyond its limits. */
@Tag("loads")
final class MemoryRefusalsIT {
  private static final int HEAP_MIB = 128;
  private static final int SMALLER_HEAP_MIB = 104;

  @TempDir private Path folder;

  /** Requests that add to the store; {@code count} of them are beyond the limit by far. */
  private record Filling(
      int count, int atOnce, String cause, BiFunction<ManagedChannel, Integer, Future<?>> add) {
    /** Returns the first refusal, if there is one. */
    Optional<Status> run(ManagedChannel channel, int requests) {
      for (int sent = 0; sent < requests; ) {
        List<Future<?>> calls = new ArrayList<>();
        while (calls.size() < atOnce) {
          calls.add(add.apply(channel, sent++));
        }
        try {
          for (Future<?> call : calls) {
            call.get(ServerProcess.DEADLINE_SECONDS, TimeUnit.SECONDS);
          }
        } catch (ExecutionException e) {
          return Optional.of(Status.fromThrowable(e));
        } catch (InterruptedException | TimeoutException e) {
          throw new AssertionError(e);
        }
      }
      return Optional.empty();
    }

    void assertRefused(ManagedChannel channel) {
      Status refusal =
          run(channel, count).orElseThrow(() -> new AssertionError("nothing was refused"));
      assertEquals(Status.Code.RESOURCE_EXHAUSTED, refusal.getCode(), refusal::toString);
      assertTrue(String.valueOf(refusal.getDescription()).contains(cause), refusal::toString);
    }
  }

  private static Future<?> put(ManagedChannel channel, int number, int keyBytes, int valueBytes) {
    return KVGrpc.newFutureStub(channel)
        .put(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k" + number + "k".repeat(keyBytes)))
                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                .build());
  }

  private ServerProcess start(int heapMib, String engine) throws Exception {
    String options = ServerProcess.JAVA_OPTIONS + " -Xmx" + heapMib + "m";
    return ServerProcess.start(
        folder, Map.of("METASTORE_JAVA_OPTS", options), "--storage=" + engine);
  }

  private static ManagedChannel channel(ServerProcess server) {
    return NettyChannelBuilder.forAddress("127.0.0.1", server.clientPort()).usePlaintext().build();
  }

  /** Fills a store, and goes on with a smaller heap, for which the store is beyond the limit. */
  private void check(String engine, Filling filling, boolean deleteMakesRoom) throws Exception {
    for (int heapMib : new int[] {HEAP_MIB, SMALLER_HEAP_MIB}) {
      try (ServerProcess server = start(heapMib, engine);
          TestClient client = TestClient.of(server)) {
        ManagedChannel channel = channel(server);
        try {
          if (heapMib == HEAP_MIB) {
            client.put("a", "1");
          }
          filling.assertRefused(channel);
          assertEquals("1", client.value("a").orElseThrow());
          if (heapMib == SMALLER_HEAP_MIB && deleteMakesRoom) {
            deleteAndCompact(channel);
            Await.until("there is room again", () -> filling.run(channel, 1).isEmpty());
          }
        } finally {
          channel.shutdownNow();
        }
        server.terminate();
        assertEquals(0, server.exitCode(), server::toString);
      }
    }
  }

  private static void deleteAndCompact(ManagedChannel channel) {
    KVGrpc.KVBlockingStub keys = KVGrpc.newBlockingStub(channel);
    DeleteRangeRequest delete =
        DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setRangeEnd(ByteString.copyFromUtf8("l"))
            .build();
    long revision = keys.deleteRange(delete).getHeader().getRevision();
    var _ = keys.compact(CompactionRequest.newBuilder().setRevision(revision).build());
  }

  @Test
  void leasesAreRefused() throws Exception {
    LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(86_400).build();
    Filling leases =
        new Filling(
            1_000_000,
            200,
            "revoke leases",
            (channel, number) -> LeaseGrpc.newFutureStub(channel).leaseGrant(grant));
    check("rocksdb", leases, /* deleteMakesRoom= */ false);
  }

  @Test
  void longKeysAreRefused() throws Exception {
    Filling keys =
        new Filling(1000, 1, "keys above 4 KiB", (to, number) -> put(to, number, 300 << 10, 0));
    check("rocksdb", keys, /* deleteMakesRoom= */ true);
  }

  @Test
  void dataOfTheMemoryEngineAreRefused() throws Exception {
    Filling data =
        new Filling(100_000, 50, "third of the heap", (to, number) -> put(to, number, 0, 4000));
    check("memory", data, /* deleteMakesRoom= */ true);
  }
}
