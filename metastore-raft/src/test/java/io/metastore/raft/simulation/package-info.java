/**
 * Simulation of three members under random schedules and faults, in virtual time and on one thread.
 *
 * <p>The classes of the product run as they are, from the façade to the log: {@link
 * io.metastore.core.ReplicatedStore}, {@link io.metastore.raft.log.Proposer}, {@link
 * io.metastore.raft.log.ReadBarrier}, {@link io.metastore.raft.apply.ApplyLoop}, the state machine,
 * the leases and the membership. {@link io.metastore.raft.simulation.SimulatedClasses} loads a
 * second copy of them, in which locks, waits, tasks and clocks are those of the {@link
 * io.metastore.raft.simulation.Scheduler}. The scheduler also interrupts a task between two
 * accesses to shared fields. A seed decides everything, so it repeats a run exactly.
 *
 * <pre>
 *   Program ─▶ Client ─▶ Member: the product's classes ─▶ MemberLog ─▶ Cluster: what Raft promises
 *                              │                                           │
 *                              └──────────────▶ Invariants ◀───────────────┘
 * </pre>
 *
 * <p>Ratis, the engines and sockets are not simulated. {@link io.metastore.raft.simulation.Cluster}
 * stands for them, and does what Raft allows: it loses leaders and messages, and commits entries
 * although their sender heard of a failure.
 */
@NullMarked
package io.metastore.raft.simulation;

import org.jspecify.annotations.NullMarked;
