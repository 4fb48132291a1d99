/**
 * Adapter to Apache Ratis. Only this package and those below it import it.
 *
 * <pre>
 *   RatisServer        Ratis' server; created first, started last
 *   RatisRaftLog       entries and read barriers (RaftLog)
 *   RatisMembership    configurations and leadership (ClusterLog)
 *   RatisStateMachine  applyTransaction, which feeds the apply loop; events for the LogListener
 *   PublishedState     term, leader, role and configuration, and the news of their changes
 * </pre>
 *
 * <p>The packages below have one job each, and use only those that follow them in this list: {@code
 * rpc}, {@code read}, {@code replication}, {@code snapshot}, {@code election}, {@code offline},
 * {@code peer}, {@code file}.
 *
 * <p>Ratis' threads must not block here. A few defects of Ratis cannot be avoided from outside;
 * {@code third-party/ratis} replaces the classes that have them.
 *
 * <p>This package may use {@code apply}, {@code directory}, {@code disk}, {@code incarnation},
 * {@code peer}, {@code log}, {@code membership}, {@code options} and {@code transport}.
 */
@NullMarked
package io.metastore.raft.ratis;

import org.jspecify.annotations.NullMarked;
