/**
 * Steps of a member's start and end: catching up before clients are served, the transfer of the
 * leadership, and the sequence that closes the parts. {@code Lifecycle} in the parent package puts
 * them in order.
 *
 * <p>For a member's readiness, begin with {@code ReadinessState}, which says what each call needs.
 * {@code Readiness} renews that state by read barriers, and lets calls wait for it. {@code Startup}
 * adds what the member's files show before the first barrier, and says when the start is over.
 *
 * <p>Each class says which threads may use it. Only the parent package uses this one.
 */
@NullMarked
package io.metastore.raft.lifecycle;

import org.jspecify.annotations.NullMarked;
