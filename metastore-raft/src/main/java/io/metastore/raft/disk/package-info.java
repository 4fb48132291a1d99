/**
 * Watch over the disks of a member: it notices writes that do not finish. The threads that write
 * announce each call, which costs them little, and one task looks at the running calls four times
 * in each limit.
 *
 * <p>Any thread may announce a write. A disk stalls if one call is still running after a whole
 * limit; {@code DiskGuard} in the root package reacts (ADR 41).
 *
 * <p>The package also has the rules for a disk that is running out of space: {@link
 * io.metastore.raft.disk.DiskSpace} has the limits, and one task, {@code SpaceGuard} in the root
 * package, runs the rest (ADR 12). This package may use {@code directory}.
 */
@NullMarked
package io.metastore.raft.disk;

import org.jspecify.annotations.NullMarked;
