package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.NodeOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Error of RocksDB that none of our calls gets: it flushes by itself when its buffers are full. */
class BackgroundErrorTest {
  /** Random, so that it fills the buffers although it is packed. */
  private static final String VALUE =
      new Random(1)
          .ints(500_000, 0, 128)
          .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
          .toString();

  /** Many times the size of the buffers. */
  private static final int WRITES_MAX = 100;

  @TempDir private Path temp;

  @Test
  void theMemberStopsAndHasAllAcknowledgedWritesAfterwards() throws Exception {
    NodeOptions options = options(temp.resolve("data"));
    Path store = temp.resolve("data").resolve("store");
    Path lost = temp.resolve("lost");
    List<String> written = new ArrayList<>();
    Node node = Nodes.startReady(options);
    // The first large value raises the store's format, which would fail before RocksDB does.
    var _ = Nodes.get(Nodes.putAsync(node, "first", VALUE));
    // In a directory that is not there, RocksDB can use its open files, but create none.
    Files.move(store, lost);
    assertThrows(
        ExecutionException.class,
        () -> {
          while (written.size() < WRITES_MAX) {
            String key = "k" + written.size();
            var _ = Nodes.get(Nodes.putAsync(node, key, VALUE));
            written.add(key);
          }
        });
    ExecutionException end =
        assertThrows(
            ExecutionException.class,
            () -> node.terminated().get(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    assertTrue(end.toString().contains(store + ": While open a file"), end::toString);
    assertThrows(IllegalStateException.class, node::close);
    Files.move(lost, store);
    try (Node again = Nodes.startReady(options)) {
      assertTrue(Nodes.keys(again).containsAll(written));
    }
  }

  /** Returns the options of a member whose store has small buffers. */
  private static NodeOptions options(Path directory) throws Exception {
    NodeOptions options = Nodes.withoutPeers(Nodes.options(directory, "rocksdb"));
    return new NodeOptions(
        options.member(),
        new EngineOptions(
            options.engine().provider(),
            Map.of("memory-bytes", "16777216", "write-buffer-bytes", "4194304")),
        options.cluster(),
        options.tuning(),
        options.maintenance(),
        options.serverVersion(),
        options.metrics());
  }
}
