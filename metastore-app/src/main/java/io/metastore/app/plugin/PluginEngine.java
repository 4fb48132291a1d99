package io.metastore.app.plugin;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageSizes;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Engine of a plug-in, whose calls run in the plug-in's {@link PluginContext}. */
record PluginEngine(StorageEngine own, PluginContext context) implements StorageEngine {
  @Override
  public void commit(WriteBatch batch) {
    context.run(() -> own.commit(batch));
  }

  @Override
  public StorageView view() {
    return new PluginView(context.get(own::view), context);
  }

  @Override
  public void flush() {
    context.run(own::flush);
  }

  @Override
  public void checkpoint(Path directory) {
    context.run(() -> own.checkpoint(directory));
  }

  @Override
  public CompletableFuture<Void> reclaimSpace() {
    return context.get(own::reclaimSpace);
  }

  @Override
  public List<Runnable> verifications() {
    return context.get(own::verifications).stream()
        .<Runnable>map(step -> () -> context.run(step))
        .toList();
  }

  @Override
  public StorageSizes sizes() {
    return context.get(own::sizes);
  }

  @Override
  public Map<String, Long> statistics() {
    return context.get(own::statistics);
  }

  @Override
  public boolean hasSlowReads() {
    return context.get(own::hasSlowReads);
  }

  @Override
  public void close() {
    context.run(own::close);
  }

  /** View of such an engine. */
  record PluginView(StorageView own, PluginContext context) implements StorageView {
    @Override
    public Optional<byte[]> get(Keyspace keyspace, byte[] key) {
      return context.get(() -> own.get(keyspace, key));
    }

    @Override
    public List<Optional<byte[]>> getAll(Keyspace keyspace, List<byte[]> keys) {
      return context.get(() -> own.getAll(keyspace, keys));
    }

    @Override
    public Optional<byte[]> getPrefix(Keyspace keyspace, byte[] key, int length) {
      return context.get(() -> own.getPrefix(keyspace, key, length));
    }

    @Override
    public boolean isCached(Keyspace keyspace, byte[] key) {
      return context.get(() -> own.isCached(keyspace, key));
    }

    @Override
    public Cursor scan(Keyspace keyspace, KeyRange range, ScanDirection direction) {
      return new PluginCursor(context.get(() -> own.scan(keyspace, range, direction)), context);
    }

    @Override
    public void close() {
      context.run(own::close);
    }
  }

  /** Cursor of such a view. */
  record PluginCursor(Cursor own, PluginContext context) implements Cursor {
    @Override
    public boolean next() {
      ClassLoader before = context.enter();
      try {
        return own.next();
      } finally {
        context.leave(before);
      }
    }

    @Override
    public byte[] key() {
      ClassLoader before = context.enter();
      try {
        return own.key();
      } finally {
        context.leave(before);
      }
    }

    @Override
    public byte[] value() {
      ClassLoader before = context.enter();
      try {
        return own.value();
      } finally {
        context.leave(before);
      }
    }

    @Override
    public byte[] valuePrefix(int length) {
      ClassLoader before = context.enter();
      try {
        return own.valuePrefix(length);
      } finally {
        context.leave(before);
      }
    }

    @Override
    public int valueLength() {
      ClassLoader before = context.enter();
      try {
        return own.valueLength();
      } finally {
        context.leave(before);
      }
    }

    @Override
    public void close() {
      context.run(own::close);
    }
  }
}
