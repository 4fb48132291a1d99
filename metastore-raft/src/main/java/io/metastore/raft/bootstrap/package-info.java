/**
 * Opens what a member needs before it has a log and a store: its transport and its data directory.
 *
 * <p>The thread that starts the member runs these steps. Only the top package and {@code autopilot}
 * use this one.
 */
@NullMarked
package io.metastore.raft.bootstrap;

import org.jspecify.annotations.NullMarked;
