package io.metastore.core.watch;

import io.metastore.api.error.MetastoreException;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.RevisionGaps;
import io.metastore.core.mvcc.RevisionJump;
import io.metastore.core.mvcc.StoredDescent;

/**
 * Start of a watch in a store that may have a compaction mark and {@linkplain RevisionGaps gaps}.
 *
 * @param next revision of the first events that the client lacks
 * @param readable first revision from there on that is neither compacted nor lost
 * @param sharedRevision last revision that the store has from the client's cluster; 0 if the store
 *     does not descend from that cluster
 */
record WatchStart(long next, long readable, long sharedRevision) {
  /** Returns a start that needs no look at the store. */
  static WatchStart at(long revision) {
    return new WatchStart(revision, revision, 0);
  }

  /**
   * Returns the start for a client that has seen everything before a revision.
   *
   * @param clusterId the cluster in which it has seen that, if that is another one; otherwise 0
   */
  static WatchStart of(PublishedViews views, long revision, long clusterId) {
    try (PublishedView view = views.acquire()) {
      long shared = clusterId == 0 ? 0 : StoredDescent.sharedRevision(view.view(), clusterId);
      long first = view.revisionToRead() + 1;
      if (revision > first && RevisionJump.isAwaited(view.view())) {
        return new WatchStart(revision, first, shared);
      }
      RevisionGaps gaps = RevisionGaps.of(view.view());
      long next = gaps.next(revision - 1);
      return new WatchStart(next, gaps.skip(Math.max(next, view.compactedRevision())), shared);
    } catch (MetastoreException _) {
      return at(revision); // The store is closed, and the stream ends with it.
    }
  }
}
