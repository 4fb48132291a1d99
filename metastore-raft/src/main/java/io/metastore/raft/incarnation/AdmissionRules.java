package io.metastore.raft.incarnation;

import io.metastore.core.message.IncarnationState;
import io.metastore.core.message.Introduction;
import io.metastore.core.message.LastEntry;
import io.metastore.core.message.LogStanding;
import io.metastore.core.message.MemberIncarnation;
import io.metastore.raft.directory.MemberIds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decision whether a new incarnation may take part in Raft, from answers that the other members
 * gave after it began. Immutable.
 *
 * <p><b>Founding.</b> If all founders have blank logs and nobody has met a used one, the cluster is
 * new, and nothing was promised. After a restore, and for etcd's installers, a majority is enough.
 *
 * <p><b>Rejoining.</b> Otherwise an earlier incarnation may have voted and confirmed entries. Each
 * such promise went to a candidate or a leader. The answers cover all of them if they come from all
 * other voters, or from a majority with the leader of the latest term. The member then acts as if
 * it had voted in their latest term, and had the longest log of a voter:
 *
 * <pre>
 *   n1  term 7, last entry (7, 90)     n2 follows term 7. It never votes in a term up to 7, nor
 *   n2  new directory                  for a log that ends before (7, 90), and it is no candidate
 *   n3  term 6, last entry (6, 80)     until it has that entry. So n3 cannot be elected.
 * </pre>
 *
 * @param self id of this member
 * @param founders ids of the founders; empty if this member joined a running cluster
 * @param unanimous true if founding takes all founders instead of a majority
 */
record AdmissionRules(long self, Set<Long> founders, boolean unanimous) {
  /**
   * Terms of an admission.
   *
   * @param term last term in which the member must not vote; 0 for a founder
   * @param floor the member votes for no log that ends before it
   */
  record Admitted(long term, LastEntry floor, List<MemberIncarnation> founders) {}

  /**
   * Decides.
   *
   * @param answers by member, without this one
   * @return empty if the member must wait
   */
  Optional<Admitted> decide(Introduction own, Map<Long, Introduction> answers) {
    MemberIncarnation me = States.incarnation(self, own.getState().getIncarnation());
    for (Introduction answer : answers.values()) {
      if (answer.getState().getFoundersList().contains(me)) {
        return Optional.of(founder(answer.getState().getFoundersList()));
      }
    }
    return found(own, answers).or(() -> rejoin(own, answers));
  }

  /**
   * Returns the way on for a member that is not admitted, if waiting cannot help: all voters have
   * answered, and most of them have lost data. Only an operator may accept the loss of writes.
   */
  Optional<String> remedy(Introduction own, Map<Long, Introduction> answers) {
    Map<Long, Introduction> all = new TreeMap<>(answers);
    all.put(self, own);
    List<Long> voters = newest(own, answers).getVotersList();
    all.keySet().retainAll(voters);
    long lost = all.values().stream().filter(voter -> !voter.getState().getAdmitted()).count();
    if (all.size() < voters.size() || !isMajority(lost, voters.size())) {
      return Optional.empty();
    }
    return all.entrySet().stream()
        .filter(voter -> !voter.getValue().getLog().getBlank())
        .max(Comparator.comparing(voter -> voter.getValue().getLog().getLast(), States.LOG_ORDER))
        .map(latest -> remedy(latest.getKey(), latest.getValue().getLog()));
  }

  private static String remedy(long latest, LogStanding log) {
    return "most voters have empty data directories or older copies, so acknowledged writes may be"
        + " lost, and the cluster does not continue by itself; to continue with the latest data,"
        + " stop all members, start member "
        + MemberIds.hex(latest)
        + log.getAddressesList().stream()
            .filter(member -> member.getMember() == latest)
            .map(member -> " at " + member.getAddress())
            .findFirst()
            .orElse("")
        + " once with --force-new-cluster, empty the directories of the others, and add them again"
        + " with `member add`";
  }

  private static Admitted founder(List<MemberIncarnation> incarnations) {
    return new Admitted(0, LastEntry.getDefaultInstance(), incarnations);
  }

  /** Returns a copy of the answers, without those of replicas and learners. */
  static Map<Long, Introduction> ofVoters(LogStanding own, Map<Long, Introduction> answers) {
    Map<Long, Introduction> voters = new HashMap<>(answers);
    voters.entrySet().removeIf(a -> !States.mayBeVoter(a.getKey(), a.getValue().getLog(), own));
    return voters;
  }

  private Optional<Admitted> found(Introduction own, Map<Long, Introduction> answers) {
    Map<Long, Introduction> all = ofVoters(own.getLog(), answers);
    all.put(self, own);
    if (!founders.contains(self)
        || !all.values().stream()
            .allMatch(a -> a.getLog().getBlank() && !a.getState().getClusterUsed())) {
      return Optional.empty();
    }
    // The blank log of a second incarnation proves nothing: the first may have used its log.
    List<Long> first =
        founders.stream().filter(id -> all.containsKey(id) && !isReplaced(id, all)).toList();
    if (!all.keySet().containsAll(founders)
        && (unanimous || !first.contains(self) || !isMajority(first.size(), founders.size()))) {
      return Optional.empty();
    }
    List<MemberIncarnation> incarnations = new ArrayList<>();
    all.forEach(
        (id, answer) -> {
          if (first.contains(id) && answer.getState().getIncarnation() != 0) {
            incarnations.add(States.incarnation(id, answer.getState().getIncarnation()));
          }
        });
    return Optional.of(founder(incarnations));
  }

  private static boolean isReplaced(long member, Map<Long, Introduction> all) {
    long now = Objects.requireNonNull(all.get(member)).getState().getIncarnation();
    for (Introduction answer : all.values()) {
      IncarnationState state = answer.getState();
      if (States.known(state, member)
              .filter(run -> run.getReplaced() || run.getIncarnation() != now)
              .isPresent()
          || state.getFoundersList().stream()
              .anyMatch(f -> f.getMember() == member && f.getIncarnation() != now)) {
        return true;
      }
    }
    return false;
  }

  /** Tries the members of each founding, because a leftover of another one may answer too. */
  private Optional<Admitted> rejoin(Introduction own, Map<Long, Introduction> answers) {
    for (Introduction anchor : answers.values()) {
      Map<Long, Introduction> related = new HashMap<>(answers);
      related.values().removeIf(a -> States.areFoundedApart(anchor.getState(), a.getState()));
      LogStanding newest = newest(own, related);
      Admitted promises = promises(newest, related);
      if (anchor.getState().getAdmitted() && covers(newest, related, promises.term())) {
        return Optional.of(promises);
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the latest log of a voter that names the voters. A learner alone may have the first
   * entry of a leader that was elected during a change, which drops the previous voters too early.
   */
  private static LogStanding newest(Introduction own, Map<Long, Introduction> answers) {
    return answers.entrySet().stream()
        .filter(answer -> States.isNamed(answer.getKey(), answer.getValue().getLog()))
        .map(Map.Entry::getValue)
        .filter(answer -> answer.getState().getAdmitted())
        .map(Introduction::getLog)
        .max(Comparator.comparing(LogStanding::getLast, States.LOG_ORDER))
        .orElse(own.getLog());
  }

  private boolean covers(LogStanding newest, Map<Long, Introduction> answers, long term) {
    boolean leader =
        answers.values().stream()
            .filter(answer -> answer.getState().getAdmitted())
            .anyMatch(answer -> answer.getLog().getLeads() && answer.getLog().getTerm() == term);
    return covers(newest.getVotersList(), answers, leader)
        && (newest.getPreviousVotersCount() == 0
            || covers(newest.getPreviousVotersList(), answers, leader));
  }

  private boolean covers(List<Long> voters, Map<Long, Introduction> answers, boolean leader) {
    long intact =
        voters.stream()
            .map(answers::get)
            .filter(answer -> answer != null && answer.getState().getAdmitted())
            .count();
    boolean all = voters.stream().allMatch(voter -> voter == self || answers.containsKey(voter));
    // If the others are a majority, an entry may have been committed that no intact member has.
    return (all && intact > 0 && !isMajority(voters.size() - intact, voters.size()))
        || (leader && isMajority(intact, voters.size()));
  }

  private static Admitted promises(LogStanding newest, Map<Long, Introduction> answers) {
    long term = 0;
    LastEntry floor = LastEntry.getDefaultInstance();
    List<MemberIncarnation> incarnations = List.of();
    for (Map.Entry<Long, Introduction> member : answers.entrySet()) {
      Introduction answer = member.getValue();
      IncarnationState state = answer.getState();
      if (state.getAdmitted()) {
        term = Math.max(term, Math.max(answer.getLog().getTerm(), state.getSpentTerm()));
        if (mayVote(member.getKey(), answer.getLog(), newest)) {
          floor = States.later(floor, States.later(answer.getLog().getLast(), state.getFloor()));
        }
        incarnations = States.union(incarnations, state.getFoundersList());
      }
    }
    return new Admitted(term, floor, incarnations);
  }

  /**
   * Returns false for a learner and for a member that has left. Voters have every committed entry,
   * and no candidate may ever have what only such a member has.
   */
  private static boolean mayVote(long member, LogStanding log, LogStanding newest) {
    // A log may name no voters yet, and a leader that leaves still commits entries.
    return log.getVotersCount() == 0 || log.getLeads() || States.isNamed(member, newest);
  }

  private static boolean isMajority(long members, int voters) {
    return 2 * members > voters;
  }
}
