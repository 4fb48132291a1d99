/**
 * Backups of members that do not run, and members that begin with the contents of a backup.
 *
 * <pre>
 *   StoppedMember   data directory ──▶ backup
 *   MemberRestore   backup ──▶ store of any engine, founding log, identity ──▶ Node.start
 *   BackupKeys      backup ──▶ temporary store ──▶ keys for a restore into a running cluster
 * </pre>
 *
 * <p>All members of a restored cluster are made from the same backup, each by itself. Belongs to
 * the thread of a command, which holds the lock of the data directory; no node runs on it
 * meanwhile.
 *
 * <p>This package may use {@code directory}, {@code membership}, {@code options} and {@code ratis}.
 */
@NullMarked
package io.metastore.raft.backup;

import org.jspecify.annotations.NullMarked;
