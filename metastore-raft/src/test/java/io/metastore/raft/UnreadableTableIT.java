package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageOptions;
import io.metastore.api.storage.StorageView;
import io.metastore.core.message.MoveLeaderRequest;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.raft.directory.StoreFolders;
import io.metastore.support.ForwardingEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The repair of a store must not depend on the table that is damaged. */
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
final class UnreadableTableIT {
  @TempDir private Path temp;

  @ParameterizedTest
  @EnumSource(Keyspace.class)
  void aLeaderHandsOverAndGetsANewStore(Keyspace table) throws Exception {
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, "rocksdb", 3)) {
      cluster.awaitPublished();
      String name = cluster.follower();
      cluster.stop(name);
      Breakable engines = new Breakable();
      RaftNode node = (RaftNode) cluster.start(name, engines);
      cluster.awaitReady();
      MoveLeaderRequest move =
          MoveLeaderRequest.newBuilder().setTargetID(node.consensus().memberId()).build();
      get(cluster.node(cluster.leader()).cluster().moveLeader(move, TIMEOUT));
      put(node, "kept", "value");

      engines.unreadable.add(table);
      try (PublishedView view = node.views.acquire()) {
        assertThrows(StorageException.class, () -> view.view().get(table, new byte[1]));
      }

      Path kept = cluster.data(name).resolve(StoreFolders.REPLACED);
      TestCluster.until("the store is replaced", () -> Files.exists(kept));
      RaftClusterIT.assertEqualHashes(cluster);
      assertEquals(List.of("kept"), Nodes.keys(node));
    }
  }

  /** RocksDB, with tables that can be made unreadable in the store that was opened last. */
  private static final class Breakable implements StorageEngineProvider {
    private final StorageEngineProvider provider = Nodes.provider("rocksdb");
    private volatile Set<Keyspace> unreadable = Set.of();

    @Override
    public String name() {
      return provider.name();
    }

    @Override
    public String version() {
      return provider.version();
    }

    @Override
    public void restore(Path checkpoint, Path directory) {
      provider.restore(checkpoint, directory);
    }

    @Override
    public StorageEngine open(StorageOptions options) {
      Set<Keyspace> own = ConcurrentHashMap.newKeySet();
      unreadable = own;
      return new ForwardingEngine(provider.open(options)) {
        @Override
        public StorageView view() {
          return new View(super.view(), own);
        }
      };
    }
  }

  private record View(StorageView view, Set<Keyspace> unreadable) implements StorageView {
    @Override
    public Optional<byte[]> get(Keyspace keyspace, byte[] key) {
      requireReadable(keyspace);
      return view.get(keyspace, key);
    }

    @Override
    public Cursor scan(Keyspace keyspace, KeyRange range, ScanDirection direction) {
      requireReadable(keyspace);
      return view.scan(keyspace, range, direction);
    }

    private void requireReadable(Keyspace keyspace) {
      if (unreadable.contains(keyspace)) {
        throw StorageException.damage(keyspace + " is damaged", new IOException("wrong checksum"));
      }
    }

    @Override
    public void close() {
      view.close();
    }
  }
}
