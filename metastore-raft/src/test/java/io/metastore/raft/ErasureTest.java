package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.file.FileTrees;
import io.metastore.core.backup.send.SnapshotStream;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.SnapshotRequest;
import io.metastore.core.reply.OpenResponse;
import io.metastore.core.reply.ReplyReader;
import io.metastore.raft.directory.StoreFolders;
import io.metastore.raft.ratis.LogSegments;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Defragmentations of a single member. */
final class ErasureTest {
  /** With 1 MiB each, more than a list keeps in memory. */
  private static final int KEYS = 36;

  @TempDir private Path directory;

  private static void fill(Node node) throws Exception {
    Random random = new Random(1);
    for (int key = 0; key < KEYS; key++) {
      byte[] value = new byte[1 << 20];
      random.nextBytes(value);
      PutRequest.Builder put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a" + key));
      var _ = get(node.store().put(put.setValue(ByteString.copyFrom(value)).build(), TIMEOUT));
    }
  }

  private static OpenResponse<RangeResponse> list(Node node, ReplyReader reader) throws Exception {
    RangeRequest.Builder range = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a"));
    range.setRangeEnd(ByteString.copyFromUtf8("b"));
    return get(node.store().openRange(range.build(), TIMEOUT, reader));
  }

  @EveryEngine
  @Tag("long")
  void noFileHasAnErasedValueAndTheMemberStartsAgain(String engine) throws Exception {
    try (Erasures erasures = new Erasures(directory);
        Node node = Nodes.startReady(Nodes.options(directory, engine))) {
      for (int round = 1; round <= 2; round++) {
        var _ = Nodes.put(node, "password", Erasures.SECRET);
        Nodes.flushAndPurge(node);
        Nodes.delete(node, "password");
        Erasures.compactAll(node);
        assertNotEquals(List.of(), Erasures.filesWith(Erasures.SECRET, directory.resolve("log")));

        get(Erasures.defragment(node));
        erasures.awaitClaims(round);
        assertEquals(List.of(), Erasures.filesWith(Erasures.SECRET, directory));
      }
    }
    try (Node node = Nodes.startReady(Nodes.options(directory, engine))) {
      var _ = Nodes.put(node, "next", "");
      assertEquals(List.of("last", "next"), Nodes.keys(node));
    }
  }

  @Test
  @Tag("long")
  void aMemberStartsWithALogWhoseLastSegmentIsClosed() throws Exception {
    try (Node node = Nodes.startReady(Nodes.options(directory, "memory"))) {
      var _ = Nodes.put(node, "first", "");
      var _ = new LogSegments(((RaftNode) node).replication.ratis()).closeLast();
    }
    try (Node node = Nodes.startReady(Nodes.options(directory, "memory"))) {
      var _ = Nodes.put(node, "next", "");
      assertEquals(List.of("first", "next"), Nodes.keys(node));
    }
  }

  @Test
  @Tag("long")
  void stuckClientsAreEndedWithAnErrorAndASlowOneIsAwaited() throws Exception {
    try (Erasures erasures = new Erasures(directory);
        Node node = Nodes.startReady(Nodes.options(directory, "rocksdb"))) {
      fill(node);
      OpenResponse<RangeResponse> slow = list(node, () -> false);
      OpenResponse<RangeResponse> stuck = list(node, () -> true);
      CompletableFuture<Void> dropped = new CompletableFuture<>();
      stuck.onDrop(() -> dropped.complete(null));
      SnapshotStream download =
          node.store().snapshot(SnapshotRequest.newBuilder().setMetastoreFormat(true).build());
      var _ = get(download.next());
      for (int key = 0; key < KEYS; key++) {
        Nodes.delete(node, "a" + key);
      }
      Erasures.compactAll(node);

      CompletableFuture<Void> answer = Erasures.defragment(node);
      get(dropped);
      assertThrows(ExecutionException.class, () -> get(stuck.whole()));
      assertEquals(0, erasures.claims());
      assertEquals(KEYS, get(slow.whole()).getKvsCount());
      get(answer);
      erasures.awaitClaims(1);

      Throwable end = assertThrows(ExecutionException.class, () -> get(download.next()));
      assertTrue(end.toString().contains("has taken nothing for 15 s"), end::toString);
      long bytes = ((RaftNode) node).engine.sizes().totalBytes();
      assertTrue(bytes < 1 << 20, bytes + " bytes");
    }
  }

  @Test
  @Tag("long")
  void nothingCountsAsErasedWhileAFormerStoreIsKept() throws Exception {
    try (Erasures erasures = new Erasures(directory);
        Node node = Nodes.startReady(Nodes.options(directory, "rocksdb"))) {
      Path former = Files.createDirectory(directory.resolve(StoreFolders.REPLACED));
      Files.writeString(former.resolve("000001.sst"), "secret");

      get(Erasures.defragment(node));
      erasures.awaitObstacle(former.toString());
      get(Erasures.defragment(node));
      assertEquals(0, erasures.claims());

      FileTrees.delete(former);
      erasures.awaitClaims(1);
    }
  }
}
