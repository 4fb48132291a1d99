/**
 * Automatic membership (ADR 80). An <em>instance</em> is a node with the settings of an {@link
 * io.metastore.api.AutoCluster}. It joins as a learner that serves clients, and the leader decides
 * who votes.
 *
 * <pre>
 *   InstanceAddress   chooses the instance's name and peer URL
 *   Entrance          gets it an identity: the stored one, a place in a cluster, or by Founding
 *   Survey            asks all instances that can be found
 *   Autopilot         a running instance: reports to the leader, answers surveys, and leaves
 *   Steering          the leader's task, which makes the changes that MemberPolicy chooses
 *   Lookout           notices a removal or a lost majority; QuorumRecovery ends the latter
 * </pre>
 *
 * <p>Only the top package uses this one.
 */
@NullMarked
package io.metastore.raft.autopilot;

import org.jspecify.annotations.NullMarked;
