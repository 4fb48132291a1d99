package io.metastore.store.memory;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.WriteBatch;
import java.util.EnumMap;
import java.util.Map;

/** Changes of one batch to all keyspaces. Not thread-safe: it is used by one commit. */
final class ContentsEdit implements WriteBatch.Visitor {
  private final Contents before;
  private final long edit;
  private final Map<Keyspace, TreeEdit> edits = new EnumMap<>(Keyspace.class);

  ContentsEdit(Contents before, long edit) {
    this.before = before;
    this.edit = edit;
  }

  @Override
  public void put(Keyspace keyspace, byte[] key, byte[] value) {
    tree(keyspace).put(key, value);
  }

  @Override
  public void delete(Keyspace keyspace, byte[] key) {
    tree(keyspace).delete(key);
  }

  private TreeEdit tree(Keyspace keyspace) {
    return edits.computeIfAbsent(keyspace, k -> new TreeEdit(before.tree(k), edit));
  }

  /** Returns the contents with all changes. */
  Contents done() {
    Map<Keyspace, Tree> trees = new EnumMap<>(before.trees());
    edits.forEach((keyspace, tree) -> trees.put(keyspace, tree.done()));
    return new Contents(trees, edit);
  }
}
