package io.metastore.raft.incarnation;

import io.metastore.core.message.IncarnationState;
import io.metastore.core.message.KnownRun;
import io.metastore.core.message.LastEntry;
import io.metastore.core.message.LogStanding;
import io.metastore.core.message.MemberIncarnation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Compares and merges the records of incarnations. Stateless. */
final class States {
  /** Raft's order of logs, by their last entries. */
  static final Comparator<LastEntry> LOG_ORDER =
      Comparator.comparingLong(LastEntry::getTerm).thenComparingLong(LastEntry::getIndex);

  private States() {}

  /** Returns the last run of a member that the owner of a record has met. */
  static Optional<KnownRun> known(IncarnationState state, long member) {
    for (KnownRun run : state.getKnownList()) {
      if (run.getMember() == member) {
        return Optional.of(run);
      }
    }
    return Optional.empty();
  }

  /** Returns true if a directory does not know a run of its own member: it is an older copy. */
  static boolean hasMissed(IncarnationState state, KnownRun run) {
    return run.getRun() >= state.getRunsSince() && !state.getRunsList().contains(run.getRun());
  }

  /** Returns true if a witness has met a run of a member that the member's directory lacks. */
  static boolean hasMissed(long member, IncarnationState state, IncarnationState witness) {
    return known(witness, member).filter(run -> hasMissed(state, run)).isPresent();
  }

  /**
   * Returns false for a replica or learner: a member that has a vote neither by its own log nor by
   * that of another member. Either log may be behind. Two logs without voters exclude nobody.
   */
  static boolean mayBeVoter(long member, LogStanding its, LogStanding other) {
    return its.getLeads()
        || isNamed(member, its)
        || isNamed(member, other)
        || its.getVotersCount() + other.getVotersCount() == 0;
  }

  static boolean isNamed(long voter, LogStanding log) {
    return log.getVotersList().contains(voter) || log.getPreviousVotersList().contains(voter);
  }

  /**
   * Returns true if two members belong to different foundings of a cluster. A majority of the
   * founders takes part in each, so one of them took part in both, with two incarnations.
   */
  static boolean areFoundedApart(IncarnationState one, IncarnationState other) {
    for (MemberIncarnation founder : one.getFoundersList()) {
      for (MemberIncarnation theirs : other.getFoundersList()) {
        if (founder.getMember() == theirs.getMember() && !founder.equals(theirs)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns the founders of two lists; the first list decides about a member in both. */
  static List<MemberIncarnation> union(List<MemberIncarnation> one, List<MemberIncarnation> other) {
    List<MemberIncarnation> all = new ArrayList<>(one);
    for (MemberIncarnation founder : other) {
      if (all.stream().noneMatch(has -> has.getMember() == founder.getMember())) {
        all.add(founder);
      }
    }
    return all;
  }

  static MemberIncarnation incarnation(long member, long incarnation) {
    return MemberIncarnation.newBuilder().setMember(member).setIncarnation(incarnation).build();
  }

  static LastEntry later(LastEntry one, LastEntry other) {
    return LOG_ORDER.compare(one, other) >= 0 ? one : other;
  }
}
