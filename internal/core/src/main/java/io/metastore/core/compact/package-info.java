/**
 * Compaction of the history, in three parts.
 *
 * <ul>
 *   <li>{@link io.metastore.core.compact.Compaction} is the command in the log. It moves the
 *       compaction mark, and from then on reads below the mark fail. It belongs to the apply
 *       thread.
 *   <li>{@link io.metastore.core.compact.Compactor} removes the data that no read needs any more.
 *       Its own thread computes bounded steps, and the apply thread commits them.
 *   <li>{@link io.metastore.core.compact.AutoCompaction} is the policy by which the leader compacts
 *       automatically.
 * </ul>
 *
 * <pre>
 *   Compaction at 5     mark 5 on every member at once     reads at 4 fail
 *   Compactor           removes what only reads below 5 need, on each member at its own pace
 * </pre>
 *
 * <p>No class here reads a clock: the time, or a clock, is passed in.
 *
 * <p>{@code StoreHash} hashes what a compaction retains, for comparing members. It runs on any
 * thread.
 */
@NullMarked
package io.metastore.core.compact;

import org.jspecify.annotations.NullMarked;
