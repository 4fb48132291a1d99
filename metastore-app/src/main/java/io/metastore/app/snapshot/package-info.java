/**
 * Snapshots that a server saves on a schedule, and the folder that keeps the newest of them.
 *
 * <p>{@link io.metastore.app.snapshot.ScheduledSnapshots} has a task of its own. Nothing here
 * prints or ends the process.
 */
@NullMarked
package io.metastore.app.snapshot;

import org.jspecify.annotations.NullMarked;
