package io.metastore.raft;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.core.apply.PublishedStore;
import io.metastore.raft.apply.ReplaceableEngine;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.NodeStorage;
import io.metastore.raft.disk.MemberDisks;
import io.metastore.raft.lifecycle.CloseSequence;
import io.metastore.raft.maintenance.DamageMark;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The store of a starting member, before it gets the log.
 *
 * @param damage null unless the store must be rebuilt before it gets a command
 */
record OpenedStore(
    MemoryBudget memory,
    MemberDisks disks,
    ReplaceableEngine engine,
    Readers readers,
    PublishedStore views,
    @Nullable StorageException damage) {
  /** Opens the engine, and publishes its contents. The sequence gets the steps that close both. */
  static OpenedStore open(NodeOptions options, DataDirectory directory, CloseSequence closing)
      throws IOException, StartException, InterruptedException {
    String name = options.member().name();
    MemoryBudget memory = new MemoryBudget(options.tuning().memoryBytes());
    MemberDisks disks = MemberDisks.of(directory);
    StorageEngine opened = NodeStorage.open(options.engine(), directory, memory.bytes());
    ReplaceableEngine engine = new ReplaceableEngine(opened, options.metrics(), disks.store());
    closing.add("engine", engine::close);
    StorageException damage = DamageMark.verify(name, directory.path(), engine).orElse(null);
    Readers readers = new Readers(options, memory, engine);
    PublishedStore views =
        damage == null
            ? PublishedStore.open(engine, readers.disk)
            : PublishedStore.openDamaged(engine, readers.disk);
    closing.add("state machine", views::close);
    return new OpenedStore(memory, disks, engine, readers, views, damage);
  }
}
