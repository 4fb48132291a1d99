/**
 * Member of a cluster, from its options to its end.
 *
 * <p>{@link io.metastore.raft.Node} is the public interface. {@code RaftNode} connects the parts of
 * a member, and {@code Lifecycle} runs its stages and closes it. Begin with that class.
 *
 * <pre>
 *   client ──▶ ReplicatedStore ──▶ log ──▶ ratis ──▶ other members
 *                    │                       │
 *                    │ published views       ▼ commits
 *                    └──────────────────── apply ──▶ state machine ──▶ engine
 *
 *   lifecycle    steps of the start and of the end
 *   maintenance  guards of the disks and the store
 *   membership   the table of members, and the log's configuration that follows it
 *   snapshot     transfer of the leader's store to a member that is far behind
 *   peer         requests to other members, outside the log
 *   transport    connections between members
 *   directory    the data directory
 *   options      the options of a node, and the errors that refuse a start
 * </pre>
 *
 * <p>Only {@code io.metastore.raft.ratis} and the packages below it import Apache Ratis. The other
 * packages declare what they need as interfaces: {@code RaftLog}, {@code LogListener} and {@code
 * ClusterLog}.
 *
 * <p>Any thread may call a node. Its tasks belong to one scope, which closes with it. This package
 * may use all others of the module, except {@code embedded} and {@code backup}.
 */
@NullMarked
package io.metastore.raft;

import org.jspecify.annotations.NullMarked;
