package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.core.message.InstanceState;
import io.metastore.core.message.LastEntry;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Pure function that says when the automatic restore replaces a cluster of which some members still
 * run. They can elect no leader, and their data keep the new instances from restoring the archive.
 * So the member with the latest log recovers the cluster, as if it had got its code. Immutable.
 *
 * <p>Absence proves nothing: a voter may have crashed with the only copy of a write, or run behind
 * a partition. So each missing voter must have left a {@link StopNote}, and the source must reach
 * as far as all notes. The caller also checks that nobody writes the archive.
 *
 * @param self state of a running member
 * @param log what its log shows; {@code self} may instead describe data that it has set aside
 * @param replaced is true for the id of a cluster that its own has replaced
 */
record Takeover(
    InstanceState self, Log log, LongPredicate replaced, AutoCluster settings, Survey found) {
  /** Where the new cluster gets its data. */
  enum Source {
    OWN_DATA,
    ARCHIVE
  }

  /**
   * What the log of a member shows.
   *
   * @param last its last entry
   * @param voters ids of the voters, both before and after a change that is under way
   * @param nextVoters only those after such a change
   */
  record Log(LastEntry last, List<Long> voters, List<Long> nextVoters) {}

  /**
   * What the archive shows.
   *
   * @param cluster the member's own, or a later one that has written the archive
   * @param index end of that cluster's log in the archive; 0 if it has none
   * @param claimed true if another member has begun to replace that cluster
   */
  record Evidence(long cluster, long index, List<StopNote> notes, boolean claimed) {}

  /**
   * Returns a source with every acknowledged write; empty if the cluster may not have ended by
   * orderly stops, or no source is known to be complete.
   *
   * @param applied index up to which the member's store is complete
   * @param caughtUp false if the member has never had a whole copy
   */
  Optional<Source> source(Evidence archive, long applied, boolean caughtUp) {
    boolean own = archive.cluster() == self.getCluster();
    if ((own && areStale(archive.notes()))
        || archive.claimed()
        || !haveStopped(archive.notes(), own)) {
      return Optional.empty();
    }
    List<LastEntry> ends = archive.notes().stream().map(StopNote::end).toList();
    if (own
        && caughtUp
        && ends.stream().allMatch(end -> end.getIndex() <= applied || !isLater(end))) {
      return Optional.of(Source.OWN_DATA);
    }
    // A voter that still runs has left no note, and may have been the last leader.
    boolean coversRunning =
        !own
            || running().noneMatch(log.voters()::contains)
            || archive.index() >= self.getLast().getIndex();
    return coversRunning && ends.stream().allMatch(end -> end.getIndex() <= archive.index())
        ? Optional.of(Source.ARCHIVE)
        : Optional.empty();
  }

  /**
   * A majority has elected the leader that wrote the last entry. If the notes leave no such
   * majority, a voter has run again after its note, and could not delete it. The election may have
   * come before or after the beginning of a change of the voters.
   */
  private boolean areStale(List<StopNote> notes) {
    return leaveNoMajority(notes, log.voters()) && leaveNoMajority(notes, log.nextVoters());
  }

  private boolean leaveNoMajority(List<StopNote> notes, List<Long> voters) {
    long absent =
        notes.stream()
            .filter(note -> note.term() < log.last().getTerm())
            .map(StopNote::member)
            .filter(member -> voters.contains(member) && running().noneMatch(member::equals))
            .count();
    return absent > 0 && 2 * absent >= voters.size();
  }

  /** The voters may have changed since this member last heard of them. */
  private boolean haveStopped(List<StopNote> notes, boolean own) {
    Optional<LastEntry> latest =
        notes.stream()
            .map(StopNote::end)
            .max(RecoveryOffer.LOG_ORDER)
            .filter(end -> !own || isLater(end));
    // Data that were set aside may reach further than the log, and so may have had other voters.
    if (latest.isEmpty() && RecoveryOffer.LOG_ORDER.compare(self.getLast(), log.last()) > 0) {
      return false;
    }
    List<Long> last =
        latest.isEmpty()
            ? log.voters()
            : notes.stream()
                .filter(note -> note.end().equals(latest.get()))
                .flatMap(note -> note.voters().stream())
                .toList();
    List<Long> known = Stream.concat(running(), notes.stream().map(StopNote::member)).toList();
    return !notes.isEmpty() && !last.isEmpty() && known.containsAll(last);
  }

  private boolean isLater(LastEntry end) {
    return RecoveryOffer.LOG_ORDER.compare(end, self.getLast()) > 0;
  }

  private Stream<Long> running() {
    return Stream.concat(Stream.of(self), found.states()).map(InstanceState::getMember);
  }

  /** Returns true if it is for this member to look for a {@link #source}. */
  boolean isDue() {
    List<InstanceState> all = Stream.concat(Stream.of(self), found.states()).toList();
    List<InstanceState> members =
        all.stream()
            .filter(one -> Survey.hasData(one) && !replaced.test(one.getCluster()))
            .toList();
    long present =
        members.stream()
            .map(InstanceState::getMember)
            .distinct()
            .filter(log.voters()::contains)
            .count();
    return found.missing().isEmpty()
        && found.unclear().isEmpty()
        && 2 * present <= log.voters().size()
        && areEnough(all)
        // An operator is about to restore another backup.
        && all.stream().noneMatch(StartPolicy::isRestored)
        && members.stream().allMatch(this::hasWaitedInVain)
        && RecoveryOffer.latest(members).filter(self::equals).isPresent();
  }

  /** A cluster that was only scaled down waits for its voters, as {@code min-voters} promises. */
  private boolean areEnough(List<InstanceState> all) {
    long count = all.stream().map(InstanceState::getName).distinct().count();
    return count > 1 && count >= Math.max(settings.founders(), settings.minVoters());
  }

  private boolean hasWaitedInVain(InstanceState member) {
    return member.getCluster() == self.getCluster() && !member.getIssuedCode().isEmpty();
  }
}
