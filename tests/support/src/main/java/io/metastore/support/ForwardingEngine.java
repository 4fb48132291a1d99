package io.metastore.support;

import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageSizes;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Engine that forwards every call to another engine. A test extends it and overrides the methods
 * whose calls it observes or makes fail.
 */
public abstract class ForwardingEngine implements StorageEngine {
  private final StorageEngine engine;

  /** Wraps an engine, which {@link #close()} closes too. */
  protected ForwardingEngine(StorageEngine engine) {
    this.engine = engine;
  }

  @Override
  public void commit(WriteBatch batch) {
    engine.commit(batch);
  }

  @Override
  public StorageView view() {
    return engine.view();
  }

  @Override
  public void flush() {
    engine.flush();
  }

  @Override
  public void checkpoint(Path directory) {
    engine.checkpoint(directory);
  }

  @Override
  public CompletableFuture<Void> reclaimSpace() {
    return engine.reclaimSpace();
  }

  @Override
  public List<Runnable> verifications() {
    return engine.verifications();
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
  public boolean hasSlowReads() {
    return engine.hasSlowReads();
  }

  @Override
  public void close() {
    engine.close();
  }
}
