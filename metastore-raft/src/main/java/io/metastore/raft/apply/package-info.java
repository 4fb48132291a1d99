/**
 * Path of a committed entry to the storage engine, the flushes of the engine, and the purge of the
 * log after them.
 *
 * <pre>
 *   Ratis' updater ─▶ ApplyLoop: one batch ─▶ StateMachine.apply ─▶ engine
 *                                        └─▶ Flusher ─▶ LogRetention ─▶ purge
 * </pre>
 *
 * <p>The apply thread is the only writer of the engine. It is Ratis' updater for commits, and the
 * loop's own thread for maintenance. Committed entries wait in the log, not on the heap.
 *
 * <p>This package may use {@code disk} and {@code log}.
 */
@NullMarked
package io.metastore.raft.apply;

import org.jspecify.annotations.NullMarked;
