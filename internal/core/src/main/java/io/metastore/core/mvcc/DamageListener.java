package io.metastore.core.mvcc;

import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageView;
import java.util.function.Consumer;

/**
 * View that wants to know of damage which its engine cannot see: a value that is missing, or does
 * not match its header. Thread-safe.
 */
public interface DamageListener {
  /**
   * Records damage.
   *
   * @param read repeats what has failed, on a later view
   */
  void damaged(StorageException damage, Consumer<StorageView> read);
}
