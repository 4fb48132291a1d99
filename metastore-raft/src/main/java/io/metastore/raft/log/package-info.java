/**
 * Path of a proposal into the replicated log and back to its caller, and the read barrier. No type
 * of Ratis is used here: these classes call the log through {@link io.metastore.raft.log.RaftLog},
 * and the log calls the node through {@link io.metastore.raft.log.LogListener}.
 *
 * <pre>
 *   propose ─▶ Proposer ─▶ RaftLog.forward, on a follower ─▶ LeaderAppends ─▶ RaftLog.append
 *                                                                                   │
 *   caller  ◀─ ProposalOutcomes ◀─ apply thread, when readers see the change ◀──────┘
 * </pre>
 *
 * <p>One task makes the entries and, on the leader, appends them. Another fails proposals whose
 * deadline has passed. The read barrier has no task: it goes on where the log has answered. Any
 * thread may call, and no call of a client blocks.
 *
 * <p>This package uses no other one of the module.
 */
@NullMarked
package io.metastore.raft.log;

import org.jspecify.annotations.NullMarked;
