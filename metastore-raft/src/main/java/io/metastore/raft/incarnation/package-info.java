/**
 * Protection of Raft from members that have forgotten what they promised.
 *
 * <p>Raft assumes that a member keeps its votes and its log. One that starts with a new directory,
 * or with an older copy of its directory, has its old id but not its old promises. It is a new
 * <em>incarnation</em>, and takes no part in Raft until it is <em>admitted</em> (ADR 45).
 *
 * <pre>
 *   Incarnation      this member's durable record: its runs, its admission, whom it has met
 *   PeerHandshake    the first exchange on each connection; finds old copies and other foundings
 *   ForkGuard        keeps an old copy of an only voter from leading a second history
 *   LogHistory          the origin of a log; tells logs apart that have equal terms and indexes
 *   Leaderships      this member's part of that; refuses a leader with another history
 *   HistoryCheck     the task that stops this member if most voters have another history
 *   PeerVersions     the cluster versions in that exchange
 *   AdmissionRounds  the task that asks the other members until this one is admitted
 *   AdmissionRules   the decision, from their answers
 *   Ballot           keeps a candidate from counting the vote of a replaced incarnation
 * </pre>
 *
 * <p>The threads of connections call this package, beside its two tasks. It sees the log through
 * {@link io.metastore.raft.incarnation.LocalLog}, and may use {@code directory}, {@code disk},
 * {@code join}, {@code options}, {@code ratis.file} and {@code transport}.
 */
@NullMarked
package io.metastore.raft.incarnation;

import org.jspecify.annotations.NullMarked;
