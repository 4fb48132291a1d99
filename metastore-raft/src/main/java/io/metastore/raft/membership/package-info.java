/**
 * Membership of the cluster and its changes.
 *
 * <p>The replicated table of members is authoritative. A request changes the table through the log;
 * the leader's {@code Reconfigurer} then makes the log's configuration match it, one voter at a
 * time. Each change is checked when the one before it is in force.
 *
 * <pre>
 *   member add ─▶ MemberFacade ─▶ leader: MemberChanges, MemberChecks ─▶ proposal ─▶ table
 *                                                                                     │
 *   new member: ConfigurationWaiter ───▶ leader: Reconfigurer ─▶ ClusterLog.change ◀──┘
 * </pre>
 *
 * <p>{@link io.metastore.raft.membership.Membership} is the package's entry for the node.
 *
 * <p>Any thread may make a request. Each request for a change runs in a task of its own, and one
 * task of the leader changes the configuration. This package may use {@code directory}, {@code
 * join}, {@code log}, {@code options}, {@code peer} and {@code transport}.
 */
@NullMarked
package io.metastore.raft.membership;

import org.jspecify.annotations.NullMarked;
