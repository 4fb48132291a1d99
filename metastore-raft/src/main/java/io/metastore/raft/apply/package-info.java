/**
 * Path of a committed entry to the storage engine, the flushes of the engine, and the purge of the
 * log after them.
 *
 * <pre>
 *   Ratis' updater ─▶ bounded stream ─▶ ApplyLoop: one drain ─▶ StateMachine.apply ─▶ engine
 *                                                         └─▶ Flusher ─▶ LogRetention ─▶ purge
 * </pre>
 *
 * <p>The apply thread is the only writer of the engine. It is the loop's own thread, or Ratis'
 * updater while that applies a small commit before which nothing waits. A full stream holds the log
 * back, which bounds the memory of entries that are committed and not yet applied.
 *
 * <p>This package may use {@code disk} and {@code log}.
 */
@NullMarked
package io.metastore.raft.apply;

import org.jspecify.annotations.NullMarked;
