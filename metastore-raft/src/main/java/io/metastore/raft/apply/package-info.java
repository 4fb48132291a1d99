/**
 * Path of a committed entry to the storage engine, the flushes of the engine, and the purge of the
 * log after them.
 *
 * <pre>
 *   CommittedLog ────▶ ApplyLoop: one batch ─▶ StateMachine.apply ─▶ engine
 *                                        └─▶ Flusher ─▶ LogRetention ─▶ purge
 * </pre>
 *
 * <p>The apply thread is the only writer of the engine. It is the member's commit stage. It takes
 * one batch at a time; further commits wait in the log.
 *
 * <p>This package may use {@code disk} and {@code log}.
 */
@NullMarked
package io.metastore.raft.apply;

import org.jspecify.annotations.NullMarked;
