/**
 * Adapter to Apache Ratis. Only this package and the one below import it.
 *
 * <pre>
 *   RatisServer        Ratis' server; created first, started last
 *   RatisRaftLog       entries and read barriers (RaftLog)
 *   RatisMembership    configurations and leadership (ClusterLog)
 *   GroupAppender      joins the entries of all members at the leader, for Ratis' log
 *   RatisStateMachine  calls from Ratis: commits to the apply loop, events to the LogListener
 *   PeerServer         Ratis' requests to other members, over io.metastore.raft.transport
 *   PeerRequests       requests of other members to this one: PeerGate, then TermLock
 *   EntrySender        sends the log to one follower in an AppendStream; Heartbeats beside it
 * </pre>
 *
 * <p>Ratis' threads must not block here, except the updater while it applies. A few defects of
 * Ratis cannot be avoided from outside; {@code third-party/ratis} replaces the classes that have
 * them.
 *
 * <p>This package may use {@code apply}, {@code directory}, {@code disk}, {@code incarnation},
 * {@code peer}, {@code log}, {@code membership}, {@code options} and {@code transport}.
 */
@NullMarked
package io.metastore.raft.ratis;

import org.jspecify.annotations.NullMarked;
