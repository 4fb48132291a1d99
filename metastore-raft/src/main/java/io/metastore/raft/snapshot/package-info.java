/**
 * Transfer of the leader's store to a member that is so far behind that the leader's log no longer
 * has the entries that it needs next.
 *
 * <pre>
 *   leader                              member far behind
 *   StoreSnapshots: a checkpoint  ──▶   SnapshotInstaller: fetches its files in pieces,
 *   of the engine, read in pieces       checks them, opens a store beside the one in use
 *                                       StoreReplacement: makes it the member's store
 * </pre>
 *
 * <p>Open views keep the old store open. A received snapshot becomes the member's store when the
 * data directory names it, so a partly received one never does.
 *
 * <p>The leader reads checkpoints on threads of their own. On the member, one task fetches at a
 * time, and the apply thread replaces the engine. This package may use {@code apply}, {@code
 * directory}, {@code options} and {@code peer}.
 */
@NullMarked
package io.metastore.raft.snapshot;

import org.jspecify.annotations.NullMarked;
