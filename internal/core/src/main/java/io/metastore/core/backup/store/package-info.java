/**
 * The state machine's side of backups and archives. The formats are in metastore-backup.
 *
 * <p>{@link io.metastore.core.backup.store.StoreSource} reads a store as a backup, and {@link
 * io.metastore.core.backup.store.StoreWriter} writes a backup into an empty engine. {@link
 * io.metastore.core.backup.store.StoreCheckpoints} makes the checkpoints for backups, and {@link
 * io.metastore.core.backup.store.ArchivedStore} replays an archive.
 *
 * <p>Everything here runs on the caller's thread, which may block for long.
 */
@NullMarked
package io.metastore.core.backup.store;

import org.jspecify.annotations.NullMarked;
