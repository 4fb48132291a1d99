/**
 * The deadlines of leases. The leases themselves, and the keys attached to them, are replicated
 * state in {@link io.metastore.core.mvcc.LeaseTable}. Deadlines are not replicated: only the leader
 * has them, and only while it leads. For fixed-term leases, which nobody renews, the leader records
 * the time left in the log, and every member counts on from there (ADR 10).
 *
 * <pre>
 *   grant, revoke ── log ──▶ apply thread ──▶ LeaseExpirer     adds or removes a deadline
 *   renewal ──▶ LeaseRenewer ──▶ LeaseDeadlines                moves a deadline, without the log
 *   lease expires ──▶ LeaseExpirer ──▶ proposal ── log ──▶     revokes the lease, deletes its keys
 * </pre>
 *
 * <p>{@link io.metastore.core.lease.LeaseExpirer} has a thread of its own. Its proposals are valid
 * only in the term of the leader that made them. So a leader that was deposed without noticing
 * cannot end a lease that its successor has renewed.
 *
 * <p>Time is monotonic, and time in which this member did not run does not count. A lease may
 * therefore live longer than promised, but never shorter.
 *
 * <p>May use the published views of the state machine, and {@link
 * io.metastore.core.consensus.Consensus}.
 */
@NullMarked
package io.metastore.core.lease;

import org.jspecify.annotations.NullMarked;
