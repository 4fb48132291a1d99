/**
 * Backups by a running member: snapshots on a schedule, with or without the log between them.
 *
 * <pre>
 *   Archiver ─▶ LogReader ─▶ SeriesWriter       one part of the log a minute
 *   ScheduledSnapshots ─┬─▶ ArchiveSnapshots    into the series of that log
 *                       └─▶ SnapshotFiles       one whole file each
 * </pre>
 *
 * <p>{@link io.metastore.raft.archive.Archiver} reads the log as it is on this member's disk, so a
 * slow or full archive holds back no write. The files are those of {@code
 * io.metastore.backup.archive}. The threads belong to the member's scope, and may block in the file
 * system.
 *
 * <p>This package may use {@code apply}, {@code log} and {@code options}.
 */
@NullMarked
package io.metastore.raft.archive;

import org.jspecify.annotations.NullMarked;
