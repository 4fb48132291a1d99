package io.metastore.raft.backup;

import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageSizes;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import io.metastore.backup.DiskRoom;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/**
 * Engine of a temporary copy, whose commits fail before they fill the disk. A running member may
 * use that disk too, and the size of the copy is not known in advance. Belongs to one thread.
 */
final class BoundedEngine implements StorageEngine {
  private final StorageEngine engine;
  private final DiskRoom room;
  // Committed bytes that the engine may still hold in memory, where the disk does not show them.
  private long unflushedBytes;

  BoundedEngine(StorageEngine engine, DiskRoom room) {
    this.engine = engine;
    this.room = room;
  }

  @Override
  public void commit(WriteBatch batch) {
    if (unflushedBytes + batch.bytes() > room.freeBytes()) {
      flush();
    }
    unflushedBytes += batch.bytes();
    try {
      room.take(batch.bytes());
    } catch (IOException e) {
      throw new StorageException(String.valueOf(e.getMessage()), e);
    }
    engine.commit(batch);
  }

  @Override
  public StorageView view() {
    return engine.view();
  }

  @Override
  public void flush() {
    engine.flush();
    unflushedBytes = 0;
  }

  @Override
  public void checkpoint(Path directory) {
    engine.checkpoint(directory);
  }

  @Override
  public StorageSizes sizes() {
    return engine.sizes();
  }

  @Override
  public Map<String, Long> statistics() {
    return engine.statistics();
  }

  @Override
  public void close() {
    engine.close();
  }
}
