package io.metastore.app.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.metastore.app.differential.OurNode;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.WatchGrpc;
import io.metastore.core.message.Event;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchProgressRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of watches over gRPC, Raft and a storage engine. */
final class WatchOverNodeTest {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"memory", "rocksdb"})
  void historyLiveEventsProgressAndTheEnd(String engine) throws Exception {
    OurNode server = OurNode.start(directory, engine);
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(server.address()).usePlaintext().build();
    try (WatchClient client = WatchClient.open(WatchGrpc.newStub(channel))) {
      KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel).withWaitForReady();
      put(kv, "a", "1");
      put(kv, "a", "2");
      client.send(
          WatchRequest.newBuilder()
              .setCreateRequest(
                  WatchCreateRequest.newBuilder()
                      .setKey(ByteString.copyFromUtf8("a"))
                      .setPrevKv(true)
                      .setStartRevision(3))
              .build());
      WatchResponse created = client.next();
      assertTrue(created.getCreated());
      assertEquals(3, created.getHeader().getRevision());
      assertTrue(created.getHeader().getClusterId() != 0);
      Event past = client.next().getEvents(0);
      assertEquals("2", past.getKv().getValue().toStringUtf8());
      assertEquals("1", past.getPrevKv().getValue().toStringUtf8());
      put(kv, "a", "3");
      Event live = client.next().getEvents(0);
      assertEquals(4, live.getKv().getModRevision());
      assertEquals(past.getKv(), live.getPrevKv());
      client.send(
          WatchRequest.newBuilder()
              .setProgressRequest(WatchProgressRequest.getDefaultInstance())
              .build());
      WatchResponse progress = client.next();
      assertEquals(-1, progress.getWatchId());
      assertEquals(4, progress.getHeader().getRevision());
      server.close();
      assertEquals(Status.Code.UNAVAILABLE, client.awaitStatus().getCode());
    } finally {
      channel.shutdownNow();
      server.close();
    }
  }

  private static void put(KVGrpc.KVBlockingStub kv, String key, String value) {
    var _ =
        kv.put(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build());
  }
}
