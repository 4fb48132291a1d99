/**
 * The two beginnings of a snapshot's installation: the leader notifies a follower that is far
 * behind, or a follower rebuilds its wrong store. {@code io.metastore.raft.snapshot} fetches the
 * store.
 *
 * <p>Notices run on the thread of a follower's sender, and a rebuild on that of the store's guard.
 * Of the adapter, this package uses only {@code peer}.
 */
@NullMarked
package io.metastore.raft.ratis.snapshot;

import org.jspecify.annotations.NullMarked;
