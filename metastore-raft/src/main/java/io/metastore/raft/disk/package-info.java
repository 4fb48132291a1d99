/**
 * Watch over the disks of a member: it notices writes that do not finish. The threads that write
 * announce each call, which costs them little, and one task looks at the running calls four times
 * in each limit.
 *
 * <p>Any thread may announce a write. A disk stalls if one call is still running after a whole
 * limit; {@code DiskGuard} in the root package reacts (ADR 41). This package may use {@code
 * directory}.
 */
@NullMarked
package io.metastore.raft.disk;

import org.jspecify.annotations.NullMarked;
