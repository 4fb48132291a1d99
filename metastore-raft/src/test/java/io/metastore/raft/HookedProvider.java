package io.metastore.raft;

import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.api.storage.StorageOptions;
import io.metastore.api.storage.WriteBatch;
import io.metastore.support.ForwardingEngine;
import java.nio.file.Path;
import java.util.function.IntConsumer;

/**
 * Provider of a real engine with hooks before commits, flushes and restores. A hook may wait or
 * throw.
 */
public final class HookedProvider implements StorageEngineProvider {
  private final StorageEngineProvider provider;
  private final IntConsumer beforeCommit;
  private final Runnable beforeFlush;
  private final Runnable beforeRestore;

  /**
   * Wraps an engine.
   *
   * @param beforeCommit called with the number of the commit, from 1, in each opened engine
   */
  public HookedProvider(String engine, IntConsumer beforeCommit, Runnable beforeFlush) {
    this(engine, beforeCommit, beforeFlush, () -> {});
  }

  private HookedProvider(
      String engine, IntConsumer beforeCommit, Runnable beforeFlush, Runnable beforeRestore) {
    this.provider = Nodes.provider(engine);
    this.beforeCommit = beforeCommit;
    this.beforeFlush = beforeFlush;
    this.beforeRestore = beforeRestore;
  }

  /** Wraps an engine, and calls a hook before it restores a snapshot. */
  public static HookedProvider restoring(String engine, Runnable beforeRestore) {
    return new HookedProvider(engine, number -> {}, () -> {}, beforeRestore);
  }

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
    beforeRestore.run();
    provider.restore(checkpoint, directory);
  }

  @Override
  public StorageEngine open(StorageOptions options) {
    return new HookedEngine(provider.open(options));
  }

  private final class HookedEngine extends ForwardingEngine {
    // Used by the committing thread only.
    private int commits;

    HookedEngine(StorageEngine engine) {
      super(engine);
    }

    @Override
    public void commit(WriteBatch batch) {
      commits++;
      beforeCommit.accept(commits);
      super.commit(batch);
    }

    @Override
    public void flush() {
      beforeFlush.run();
      super.flush();
    }
  }
}
