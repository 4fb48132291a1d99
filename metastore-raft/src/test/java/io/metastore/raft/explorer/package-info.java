/**
 * Search for faults of consensus: one to five whole members, with Ratis, its adapter and the
 * transport, on schedules that a seed decides (ADR 46).
 *
 * <pre>
 *   Plan, Steps ───▶ Director ─▶ crashes, lost directories, changes of members, cut links
 *        │                              │
 *        ├─▶ Fates ─▶ Connection ◀─▶ Member, Run: the product ◀─▶ Clients, Stranger
 *        └─▶ Pauses ──────│────────────▶│ Probes
 *                         ▼             ▼
 *                      Promises    LogInvariants ─▶ Trace
 * </pre>
 *
 * <p><b>Messages.</b> Members reach each other through a {@link io.metastore.raft.explorer.Network}
 * that reads every frame. Each request and each answer has one of the {@link
 * io.metastore.raft.explorer.Fates}. The network does only what TCP can do, except that it also
 * delivers copies of requests.
 *
 * <p><b>Threads and disks.</b> The members run in a second copy of the classes, in which {@link
 * io.metastore.raft.explorer.Probing} has put a call after each release of a lock, at each sync,
 * and before each change of a log. The product has no code for this.
 *
 * <p><b>Aim.</b> Random times rarely hit the milliseconds that matter. So a {@link
 * io.metastore.raft.explorer.Moment} often causes a fault at once, a message may wait for its
 * receiver's next term, and threads pause when such a message meets the one that has released it. A
 * partition may move so that two majorities share one member, which then has a fault. A member may
 * be left behind while the others begin a new term. Most steps wait for a working cluster, because
 * only that has a pipeline and a leader to lose. No schedule is written by hand. {@code
 * tests/planted-bugs/run --test='metastore-raft ExplorerIT'} tests the aim.
 *
 * <p><b>Replicas.</b> Some schedules have replicas. Their {@link
 * io.metastore.raft.explorer.ReplicaSteps} and their clients come in addition to the others. In an
 * {@link io.metastore.raft.explorer.Absence} the voters must do without them. In a {@link
 * io.metastore.raft.explorer.Restoration} the voters return to older copies, and a replica does
 * not.
 *
 * <p><b>Hung disks.</b> In some schedules a disk begins to hang for good, at a moment that {@link
 * io.metastore.raft.explorer.HangSteps} chooses. While it hangs, {@link
 * io.metastore.raft.explorer.WorkingMajority} demands a write, and {@link
 * io.metastore.raft.explorer.HungLeader} demands reads and renewals.
 *
 * <p><b>Instances.</b> An {@link io.metastore.raft.explorer.InstanceSchedule} has automatic
 * membership in place of an operator. An instance keeps its name here when it gets a new id.
 *
 * <p><b>Checks.</b> Each {@link io.metastore.raft.explorer.Invariant} of Raft is checked at the
 * message or the change that would violate it, long before a client could notice. These checks use
 * the order of causes and no clock, so a slow machine finds less but reports nothing wrong. Only
 * the wait for the members to catch up has a deadline. It counts only if the machine was fast
 * enough for the schedule's timeouts, which grow with its {@link
 * io.metastore.raft.explorer.Slowness}.
 *
 * <p><b>Speed.</b> A schedule mostly waits for timeouts, so several run at a time, in {@link
 * io.metastore.raft.explorer.Lanes}.
 *
 * <p><b>Repetition.</b> A seed fixes the plan and the random numbers of each point, such as the
 * 41st APPEND from n1 to n2. It does not fix the threads, the clock or Ratis' election timeouts, so
 * that request may carry other entries in the next run. A replay takes the decisions from a trace
 * and tries them until one run fails. The trace itself is the exact record.
 */
@NullMarked
package io.metastore.raft.explorer;

import org.jspecify.annotations.NullMarked;
