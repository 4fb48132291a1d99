/**
 * MetaStore's own format of backups: a file that is written and read as a stream. Versions 1 and 2
 * have the compressed records of a store:
 *
 * <pre>
 *   "MetaStore backup 1\n"
 *   block HEADER      one BackupHeader
 *   block LEASES      BackupLease, BackupLease, ...
 *   block VERSIONS    BackupVersion, BackupVersion, ...     any number of these two, in this order
 *   block END         nothing
 *
 *   block = kind | size | packed size | CRC-32C | records, each after its length, deflated
 * </pre>
 *
 * <p>The checksum of a block also covers its number and the fields before it. So a file that was
 * cut, or has a changed, missing or exchanged part anywhere, is refused, with the offset of the
 * first wrong block. All numbers are big-endian.
 *
 * <p>A backup with the origins of revisions has version 2. It begins with {@code "MetaStore backup
 * 2\nrelease=0.2.0\n"}, and has blocks ORIGINS, of OriginRecord, before its END.
 *
 * <p>Version 3 has the files of an engine's checkpoint instead:
 *
 * <pre>
 *   "MetaStore backup 3\nrelease=0.5.0\n"
 *   block HEADER      one BackupHeader, with the engine and the list of files
 *   block END         nothing
 *   file | CRC-32C    for each file of the list; in an archive the files lie beside this one
 * </pre>
 *
 * <p>A part of an archived log consists of such blocks too:
 *
 * <pre>
 *   "MetaStore log 1\n"
 *   block HEADER      one LogPieceHeader
 *   block ENTRIES     ArchivedEntry, ArchivedEntry, ...     any number
 *   block MARK        one LogPosition
 *   block END         nothing
 * </pre>
 *
 * <p>In a later version the second line must be {@code release=} with the first release that reads
 * the file. Earlier releases name that one in their refusal.
 *
 * <p>{@link io.metastore.backup.file.BackupFile} and {@link io.metastore.backup.file.LogPiece} read
 * and write files. Everything runs on the caller's thread; memory does not grow with the file.
 */
@NullMarked
package io.metastore.backup.file;

import org.jspecify.annotations.NullMarked;
