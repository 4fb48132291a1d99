package io.metastore.raft.incarnation;

import io.metastore.core.message.ConfirmedEntries;
import io.metastore.core.message.IncarnationState;
import io.metastore.core.message.Introduction;
import io.metastore.core.message.KnownRun;
import io.metastore.core.message.LogStanding;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.message.VersionSupport;
import io.metastore.core.version.ClusterVersion;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.transport.Handshake;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks both members when one connects to the other. Both ends send their record and the state of
 * their log, and both draw the same conclusions:
 *
 * <ul>
 *   <li>Members of different foundings, or with different {@linkplain LogHistory histories}, refuse
 *       each other.
 *   <li>A member that does not support the cluster version stops.
 *   <li>A member refuses one whose release is older than the previous one.
 *   <li>A member that does not know one of its own runs, or lacks entries that it has confirmed,
 *       has an older copy of its directory. It begins a new incarnation.
 *   <li>So does a member whose cluster has grown without it; see {@link ForkGuard}.
 *   <li>Otherwise each records the run of the other.
 * </ul>
 *
 * <p>Only the word of a voter has an effect on this member. A replica or learner may be left over
 * from before a restore. If it contradicts this member, the two only refuse each other.
 *
 * <p>Thread-safe. A method blocks while it writes the record, unless the disk stalls.
 */
public final class PeerHandshake implements Handshake {
  private static final Logger LOG = LoggerFactory.getLogger(PeerHandshake.class);

  private final long self;
  private final Incarnation incarnation;
  private final LocalLog log;
  private final Removals removals;
  private final PeerVersions versions;
  private final Consumer<LogStanding> heard;
  private final ForkGuard forks;
  private final Leaderships leaderships;

  /**
   * Creates the handshake of a member.
   *
   * @param heard receives the state of each other member's log while this one is not admitted
   */
  PeerHandshake(
      long self,
      Incarnation incarnation,
      LocalLog log,
      Removals removals,
      PeerVersions versions,
      Consumer<LogStanding> heard) {
    this.self = self;
    this.incarnation = incarnation;
    this.log = log;
    this.removals = removals;
    this.versions = versions;
    this.heard = heard;
    this.leaderships = new Leaderships(incarnation, log);
    this.forks =
        new ForkGuard(
            self, incarnation, log, removals, () -> heard.accept(LogStanding.getDefaultInstance()));
  }

  ForkGuard forks() {
    return forks;
  }

  /** Returns the leaderships, which the handshake compares. */
  public Leaderships leaderships() {
    return leaderships;
  }

  private Introduction own(long member) throws IOException {
    if (incarnation.isForked()) {
      // Its log must not become the floor of a member that rejoins.
      throw new IOException("this member stops");
    }
    IncarnationState state = incarnation.introduced();
    LogHistory history = leaderships.own();
    Introduction.Builder own =
        Introduction.newBuilder()
            .setState(state.toBuilder().clearLeaderships())
            .setLog(history.log())
            .addAllLeaderships(history.leaderships())
            .setRemoved(removals.isRemoved(member));
    log.confirmedBy(member).ifPresent(own::setConfirmed);
    return own.build();
  }

  @Override
  public byte[] question(long member) throws IOException {
    return PeerRequest.newBuilder()
        .setIntroduction(own(member))
        .setSupport(versions.own())
        .build()
        .toByteArray();
  }

  /** Returns the answer to a member that has connected to this one. */
  public byte[] answer(long member, PeerRequest question) throws IOException {
    ClusterVersion.requireRecent("member " + MemberIds.hex(member), question.getSupport());
    Introduction theirs = question.getIntroduction();
    // A member of another founding or history gets an answer too, from which it learns that.
    if (!States.areFoundedApart(incarnation.state(), theirs.getState())) {
      var _ = accept(member, theirs, question.getSupport());
      if (!incarnation.isAdmitted()) {
        heard.accept(theirs.getLog());
        if (theirs.getState().getAdmitted() && !mayBeVoter(member, theirs)) {
          // Its further requests would keep this member from founding a cluster.
          throw new IOException("this member is not admitted yet");
        }
      }
    }
    return PeerResponse.newBuilder()
        .setIntroduction(own(member))
        .setSupport(versions.own())
        .build()
        .toByteArray();
  }

  @Override
  public void answered(long member, byte[] answer) throws IOException {
    boolean admitted = incarnation.isAdmitted();
    var _ = read(member, answer);
    if (admitted && !incarnation.isAdmitted()) {
      heard.accept(LogStanding.getDefaultInstance());
      throw new IOException("this member has an older copy of its directory");
    }
  }

  /**
   * Receives the answer of a member.
   *
   * @throws ProtocolException if it belongs to another founding or history, or the versions do not
   *     fit
   */
  Introduction read(long member, byte[] answer) throws IOException {
    PeerResponse response = PeerResponse.parseFrom(answer);
    if (!response.hasIntroduction()) {
      throw new IOException("no introduction: " + response.getError());
    }
    ClusterVersion.requireRecent("member " + MemberIds.hex(member), response.getSupport());
    Introduction theirs = response.getIntroduction();
    if (States.areFoundedApart(incarnation.state(), theirs.getState())) {
      throw new ProtocolException(
          "member "
              + MemberIds.hex(member)
              + " has the same cluster id, but its cluster was founded or restored at another time;"
              + " empty the data directories of the cluster that you do not want");
    }
    versions.requireSupportedBy("member " + MemberIds.hex(member), response.getSupport());
    if (!accept(member, theirs, response.getSupport())) {
      if (!incarnation.isAdmitted()) {
        heard.accept(LogStanding.getDefaultInstance());
      }
      throw new OtherHistoryException(member, theirs.getLog().getLeads());
    }
    return theirs;
  }

  /** Returns false if an introduction is that of a replica or learner. */
  public boolean mayBeVoter(long member, Introduction theirs) throws IOException {
    return States.mayBeVoter(member, theirs.getLog(), log.standing());
  }

  /** Draws the conclusions from an introduction. Returns false if the member must be refused. */
  private boolean accept(long member, Introduction theirs, VersionSupport support)
      throws IOException {
    if (!incarnation.isAdmitted()) {
      incarnation.requireWorkingDisk();
    }
    LogStanding own = log.standing();
    boolean voter = States.mayBeVoter(member, theirs.getLog(), own);
    boolean same =
        !isDisputed(member, theirs, own) && leaderships.accept(member, LogHistory.of(theirs));
    if (same) {
      versions.requireSupported(support, voter);
    }
    if (member == self || removals.isRemoved(member)) {
      return same;
    }
    if (voter && (same || forks.mayBeOutgrown(own, theirs.getLog()))) {
      believe(member, theirs);
    }
    forks.introduced();
    if (same) {
      IncarnationState state = theirs.getState();
      incarnation.recordRunOf(
          member, voter ? state : state.toBuilder().clearFounders().build(), removals::isRemoved);
    }
    return same;
  }

  /**
   * Returns true if one of the two members has no vote, and knows the other to be an older copy.
   * They must not stay connected, because a learner may later ask that copy for its vote.
   */
  private boolean isDisputed(long member, Introduction theirs, LogStanding own) {
    IncarnationState state = incarnation.state();
    return (!States.mayBeVoter(member, theirs.getLog(), own)
            && States.hasMissed(self, state, theirs.getState()))
        || (!States.mayBeVoter(self, own, theirs.getLog())
            && States.hasMissed(member, theirs.getState(), state));
  }

  /** Acts on what a voter knows about this member. */
  private void believe(long member, Introduction theirs) throws IOException {
    if (theirs.getRemoved()) {
      removals.removed();
    }
    IncarnationState own = incarnation.state();
    Optional<KnownRun> run = States.known(theirs.getState(), self);
    long above = run.map(KnownRun::getRun).orElse(0L);
    if (run.filter(known -> States.hasMissed(own, known)).isPresent()) {
      renounce(own, above, member, theirs, "it does not know a start of this member");
    } else if (theirs.hasConfirmed() && lacks(own, theirs.getConfirmed())) {
      renounce(own, above, member, theirs, "it lacks entries that this member has confirmed");
    } else if (forks.isOutgrown(member, theirs)) {
      renounce(own, above, member, theirs, "it does not know a voter of the cluster");
    }
    if (!theirs.getLog().getBlank()) {
      incarnation.recordClusterInUse();
    }
  }

  private boolean lacks(IncarnationState own, ConfirmedEntries confirmed) throws IOException {
    LogStanding now = log.standing();
    // The leader of a later term may have replaced the entries.
    return confirmed.getIncarnation() == own.getIncarnation()
        && now.getTerm() <= confirmed.getTerm()
        && (now.getLast().getTerm() == 0 || now.getLast().getIndex() < confirmed.getIndex());
  }

  private void renounce(
      IncarnationState own, long above, long witness, Introduction theirs, String because)
      throws IOException {
    forks.renounce(own, above, theirs.getLog());
    if (own.getAdmitted()) {
      LogLine.warn(LOG)
          .asEvent()
          .addKeyValue("member-id", MemberIds.hex(self))
          .addKeyValue("witness", MemberIds.hex(witness))
          .addKeyValue("because", because)
          .log(
              "the data directory is an older copy, or another process uses a copy of it; this"
                  + " member rejoins like one that has lost its data");
    }
  }
}
