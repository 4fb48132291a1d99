/**
 * Size limits and alarms (behaviours 82 and 83 of the contract; etcd {@code
 * server/storage/quota.go}, {@code server/etcdserver/apply/}).
 *
 * <pre>
 *   put on a full member    Quota refuses it and raises NOSPACE through the log
 *   put on any member       Admission refuses it on the apply thread while NOSPACE is raised
 *   alarm disarm            puts are accepted again
 *   a disk is nearly full   its member raises a DiskAlarm, and disarms it when there is space
 *   memory runs short       MemoryGuard refuses what would add to it, on this member only
 * </pre>
 *
 * <p>{@link io.metastore.core.quota.Alarms} and {@link io.metastore.core.quota.Admission} run on
 * the apply thread and depend on replicated state only. {@link io.metastore.core.quota.Quota} is
 * thread-safe. It looks at this member's disk before a command is proposed.
 */
@NullMarked
package io.metastore.core.quota;

import org.jspecify.annotations.NullMarked;
