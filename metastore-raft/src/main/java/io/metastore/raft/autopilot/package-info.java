/**
 * Automatic membership (ADR 80). An <em>instance</em> is a node with the settings of an {@link
 * io.metastore.api.AutoCluster}. It joins as a learner that serves clients, and the leader decides
 * who votes.
 *
 * <pre>
 *   InstanceAddress   chooses the instance's name and peer URL
 *   Survey            asks all instances that can be found
 *   InstanceToken     seals those questions and their answers
 *   Entrance          gets it an identity, as StartPolicy and Founding decide
 *   ListEntrance      does so for a member with a fixed list
 *   OtherInstances    asks and answers the other instances for the Entrance
 *   Copies            keeps its data when its identity changes
 *   Autopilot         a running instance: reports to the leader, answers surveys, and leaves
 *   Steering          the leader's task: changes the members, as Assessment and MemberPolicy decide
 *   Departures        finds evidence that a silent member has ended
 *   VoterShortage     notices that the cluster has shrunk
 *   Lookout           notices a removal, a second cluster or a lost majority
 *   QuorumRecovery    makes a new cluster of a lost one, when RecoveryOffer decides so
 *   ArchiveRecovery   does so from the archive, if no instance has data
 *   EpochRules        lets one cluster at a time write, by the EpochFiles in the archive
 *   Sealer            the leader's task: seals the cluster before most voters stop
 *   WayBack           returns an instance to a fixed list of members
 * </pre>
 *
 * <p>The classes that decide use no clock, file or socket, so a simulation can run them. Only the
 * top package uses this one.
 */
@NullMarked
package io.metastore.raft.autopilot;

import org.jspecify.annotations.NullMarked;
