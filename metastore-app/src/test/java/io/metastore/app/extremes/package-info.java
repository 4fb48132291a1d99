/**
 * Test that draws legal extremes from a seed and combines them, on real processes at the smallest
 * memory limit.
 *
 * <p>{@code Round} and {@code Workload} draw a plan from {@code Decks}. {@code RoundRun} and {@code
 * WorkloadRun} execute the plan, and check that
 *
 * <ul>
 *   <li>no member ends, and all start again with other flags and the same hash ({@code Cluster});
 *   <li>every answer equals the model's ({@code Oracle}) or is a documented refusal, after which a
 *       retry succeeds ({@code Client});
 *   <li>no alarm is raised, and a small put is answered throughout;
 *   <li>a member serves while all its pools of memory are overloaded ({@code Overload});
 *   <li>the anonymous memory of each process stays within its limit and a margin;
 *   <li>costs grow no faster than sizes ({@code Growth}).
 * </ul>
 *
 * <p>docs/internals/testing.md has the commands.
 */
@NullMarked
package io.metastore.app.extremes;

import org.jspecify.annotations.NullMarked;
