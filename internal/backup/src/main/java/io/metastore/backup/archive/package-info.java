/**
 * Archives, from which a cluster is restored as it was at a revision or a time: snapshots, and the
 * log between them.
 *
 * <pre>
 *   archive/
 *     20261222T210500.000Z-cluster-member/     a series: the history of a cluster without a gap
 *       snapshot-812-stamp                     the store after entry 812, as a backup file
 *       snapshot-1100-stamp-list               the same as a list of files
 *       file-9f86d081...                       a file of a checkpoint, which snapshots list
 *       log-813-1044-member                    entries 813 to 1044
 *       log-1045-1290-member
 *       manifest-stamp                         "everything up to entry 1290 is here"
 *       manifest-decision-1-member             main line or side branch
 * </pre>
 *
 * <p>The log is the same on all members, so the parts that different members write fit together,
 * and parts that overlap do no harm. Each of their names ends with the id of its writer, so no two
 * members write the same part. A stamp has the running time of the series, so no name is used
 * twice. {@link io.metastore.backup.archive.ArchiveReader} reads the series into facts. From those,
 * {@link io.metastore.backup.archive.ArchiveChoice} chooses for restores, and {@link
 * io.metastore.backup.archive.WriterRules} for members. {@link
 * io.metastore.backup.archive.SeriesWriter} writes the log, {@code ArchivedStore} of metastore-core
 * restores, {@link io.metastore.backup.archive.SeriesCheck} reads everything through.
 *
 * <p>Every type here belongs to one thread at a time, which may block for long.
 */
@NullMarked
package io.metastore.backup.archive;

import org.jspecify.annotations.NullMarked;
