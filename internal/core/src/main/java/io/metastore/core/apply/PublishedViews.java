package io.metastore.core.apply;

import io.metastore.api.storage.StorageView;
import io.metastore.core.auth.AuthState;
import io.metastore.core.member.StoredVersion;
import io.metastore.core.mvcc.DiskReaders;
import io.metastore.core.mvcc.KeyQuotas;
import io.metastore.core.mvcc.OperationCounts;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.reply.ExpectedReplies;
import io.metastore.core.version.ClusterVersion;
import java.util.function.Function;

/** Read side of the store: everything that was published. Thread-safe. */
public interface PublishedViews {
  /**
   * Returns the newest published view. The caller must close it.
   *
   * @throws io.metastore.api.error.MetastoreException with {@code STOPPED} if the source is closed
   */
  PublishedView acquire();

  /** Reads from the view that {@link #acquire} returns. The result must not refer to the view. */
  default <T> T query(Function<StorageView, T> reader) {
    try (PublishedView view = acquire()) {
      return reader.apply(view.view());
    }
  }

  /** Returns true if the cluster has at least a version. It then stays so. */
  default boolean hasReached(ClusterVersion version) {
    return query(StoredVersion::of).getNumber() >= version.number();
  }

  /** Returns the newest published state. */
  StoreState state();

  /**
   * Returns users, roles and permissions. If read after {@linkplain #acquire acquiring} a view,
   * they are at least as new as that view.
   */
  AuthState auth();

  /** Returns the quotas of the apply thread. Their use may be ahead of the newest view. */
  default KeyQuotas quotas() {
    return KeyQuotas.NONE;
  }

  /**
   * Returns true if this member's store is known to differ from that of the majority, so that no
   * client may see it.
   */
  default boolean isDistrusted() {
    return false;
  }

  /** Returns the threads that read the views while the disk is slow. */
  default DiskReaders diskReaders() {
    return DiskReaders.NONE;
  }

  /** Returns the collectors for the replies to this member's proposals. */
  ExpectedReplies expectedReplies();

  /** Returns the counters of operations on keys. Readers add their reads. */
  OperationCounts operations();
}
