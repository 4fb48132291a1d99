package io.metastore.raft.explorer;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Invariants of the members' logs and of their leaders (Ongaro and Ousterhout, figure 3). It keeps
 * its own record of every entry, sync, vote and commit, and takes no member's word for another.
 *
 * <p>Each event is reported before another member can learn of it. So no check depends on the speed
 * of a thread. Thread-safe.
 */
final class LogInvariants {
  private record Leader(String name, Position last) {}

  private record Candidacy(long term, String candidate) {}

  private record Follower(long term, String name) {}

  private final Trace trace;
  private final Guarded guarded = new Guarded();

  // All guarded.
  private final Map<Position, Integer> digests = new HashMap<>();
  private final Map<Position, Position> predecessors = new HashMap<>();
  private final Map<Position, Set<String>> holders = new HashMap<>();
  private final NavigableMap<Position, Voters> configurations = new TreeMap<>();
  private final Map<Candidacy, Set<String>> votes = new HashMap<>();
  private final NavigableMap<Long, Leader> leaders = new TreeMap<>();
  private final NavigableMap<Long, Position> committed = new TreeMap<>();
  private final NavigableMap<Long, Position> lastCommitOfTerm = new TreeMap<>();
  private final Map<Follower, Long> confirmedIndexes = new HashMap<>();
  private long highestIndex;

  LogInvariants(Trace trace) {
    this.trace = trace;
  }

  /**
   * Called for an entry in a member's log.
   *
   * @param previous last entry before it; {@link Position#NONE} if the log has none
   * @param voters the entry's content, if it is a configuration
   */
  void appended(
      String member, Position entry, int digest, Position previous, Optional<Voters> voters) {
    guarded.run(
        () -> {
          highestIndex = Math.max(highestIndex, entry.index());
          voters.ifPresent(present -> configurations.putIfAbsent(entry, present));
          if (digests.computeIfAbsent(entry, first -> digest) != digest) {
            trace.violation(Invariant.LOG_MATCHING, member + " has another entry " + entry);
          }
          if (!previous.equals(Position.NONE) && previous.index() + 1 == entry.index()) {
            Position known = predecessors.computeIfAbsent(entry, first -> previous);
            if (!known.equals(previous)) {
              trace.violation(
                  Invariant.LOG_MATCHING,
                  "%s has %s after %s, another log after %s"
                      .formatted(member, entry, previous, known));
            }
          }
        });
  }

  /** Called when an entry is on a member's disk. */
  void synced(String member, Position entry) {
    guarded.run(() -> holders.computeIfAbsent(entry, first -> new TreeSet<>()).add(member));
  }

  /** Called when the confirmation of an entry has left a follower. */
  void requireSynced(String member, Position entry) {
    if (!guarded.get(() -> holders.getOrDefault(entry, Set.of()).contains(member))) {
      trace.violation(Invariant.ENTRY_ON_DISK, member + " confirms " + entry + " before its sync");
    }
  }

  /** Called before the confirmation of an entry reaches the leader of a term. */
  void confirmed(String member, long term, Position entry) {
    guarded.run(() -> confirmedIndexes.merge(new Follower(term, member), entry.index(), Math::max));
  }

  /** Called when a vote is on its way to a candidate. */
  void voted(String member, long term, String candidate) {
    guarded.run(() -> votesOf(term, candidate).add(member));
  }

  private Set<String> votesOf(long term, String candidate) {
    return votes.computeIfAbsent(
        new Candidacy(term, candidate), first -> new TreeSet<>(Set.of(candidate)));
  }

  /**
   * Called when a candidate becomes the leader.
   *
   * @param used configuration by which it has counted the votes
   * @param usedIndex index of that configuration's entry
   */
  void elected(String member, long term, Position last, Voters used, long usedIndex) {
    guarded.run(
        () -> {
          Leader leader = new Leader(member, last);
          Leader other = leaders.putIfAbsent(term, leader);
          if (other != null) {
            trace.violation(
                Invariant.ONE_LEADER, member + " leads term " + term + " after " + other.name());
          }
          // A snapshot may bring a later configuration than the log has, but no earlier one.
          Map.Entry<Position, Voters> logged = configurations.floorEntry(last);
          Voters voters =
              logged != null && logged.getKey().index() >= usedIndex ? logged.getValue() : used;
          if (!voters.isQuorum(votesOf(term, member)) && !voters.isInEveryQuorum(member)) {
            trace.violation(
                Invariant.ELECTION_QUORUM,
                "%s leads term %d by %s of %s"
                    .formatted(member, term, votesOf(term, member), voters));
          }
          lastCommitOfTerm.headMap(term).values().forEach(entry -> requireIn(leader, term, entry));
        });
  }

  /**
   * Checks that a leader had an entry when it was elected. The end of its log is enough for that: a
   * log that ends in a later term is a copy of that of a leader that is checked as well.
   */
  private void requireIn(Leader leader, long term, Position entry) {
    if (leader.last().isBefore(entry) || leader.last().index() < entry.index()) {
      trace.violation(
          Invariant.LEADER_COMPLETENESS,
          "%s is committed, but %s was elected in term %d with a log up to %s"
              .formatted(entry, leader.name(), term, leader.last()));
    }
  }

  /** Called before a leader commits entries, which are in the order of the log. */
  void leaderCommits(String member, long term, List<Position> entries) {
    guarded.run(
        () -> {
          Position last = entries.getLast();
          if (!committed.containsKey(last.index())) {
            requireQuorum(member, term, last);
          }
          for (Position entry : entries) {
            committed.putIfAbsent(entry.index(), entry);
            requireCommitted(member, "commits", entry);
          }
          lastCommitOfTerm.put(term, last);
          leaders.tailMap(term, false).forEach((later, leader) -> requireIn(leader, later, last));
        });
  }

  /**
   * Checks the copies of an entry. The leader uses the newest configuration in its log, which is
   * the one before the entry or a later one. Each term begins with a configuration.
   */
  private void requireQuorum(String member, long term, Position entry) {
    Set<String> copies = new TreeSet<>(holders.getOrDefault(entry, Set.of()));
    copies.removeIf(
        holder ->
            !holder.equals(member)
                && confirmedIndexes.getOrDefault(new Follower(term, holder), -1L) < entry.index());
    Position before = Objects.requireNonNullElse(configurations.floorKey(entry), entry);
    Collection<Voters> possible =
        configurations.subMap(before, new Position(entry.term() + 1, -1)).values();
    if (entry.term() != term || possible.stream().noneMatch(voters -> voters.isQuorum(copies))) {
      trace.violation(
          Invariant.COMMIT_QUORUM,
          "%s commits %s in term %d, confirmed by %s of %s"
              .formatted(member, entry, term, copies, possible));
    }
  }

  /**
   * Called before a follower commits an entry, and before any member applies one.
   *
   * @param action what the member does, for the report
   */
  void requireCommitted(String member, String action, Position entry) {
    guarded.run(
        () -> {
          Position known = committed.get(entry.index());
          if (!entry.equals(known)) {
            trace.violation(
                Invariant.EQUAL_ENTRIES,
                "%s %s %s, but leaders have committed %s there"
                    .formatted(member, action, entry, known == null ? "nothing" : known));
          }
        });
  }

  /** Returns true if a leader has committed an entry. */
  boolean isCommitted(Position entry) {
    return guarded.get(() -> entry.equals(committed.get(entry.index())));
  }

  /** Returns true if some members are a majority of any configuration so far. */
  boolean isAnyQuorum(Set<String> members) {
    return guarded.get(
        () -> configurations.values().stream().anyMatch(voters -> voters.isQuorum(members)));
  }

  /**
   * Returns true if some members are a quorum of the last committed configuration, and of each
   * later one that is on a working disk.
   *
   * @param hung members whose disks hang
   * @param founders number of the voters while no log has a configuration
   */
  boolean isEveryQuorum(Set<String> members, Set<String> hung, int founders) {
    return guarded.get(
        () -> {
          Position from = lastCommittedConfiguration();
          if (from == null) {
            return 2 * members.size() > founders;
          }
          return configurations.tailMap(from).entrySet().stream()
              .filter(
                  one ->
                      one.getKey().equals(from)
                          || !hung.containsAll(holders.getOrDefault(one.getKey(), Set.of())))
              .allMatch(one -> one.getValue().isQuorum(members));
        });
  }

  /** Returns true if the newest configuration is committed, and is no part of a change. */
  boolean isSettled() {
    return guarded.get(
        () ->
            !configurations.isEmpty()
                && configurations.lastKey().equals(lastCommittedConfiguration())
                && configurations.lastEntry().getValue().previous().isEmpty());
  }

  private @Nullable Position lastCommittedConfiguration() {
    return committed.isEmpty() ? null : configurations.floorKey(committed.lastEntry().getValue());
  }

  /** Returns the last committed entry that a member has synced. */
  Position lastCommittedAt(String member) {
    return guarded.get(
        () ->
            committed.descendingMap().values().stream()
                .filter(entry -> holders.getOrDefault(entry, Set.of()).contains(member))
                .findFirst()
                .orElse(Position.NONE));
  }

  /** Returns the latest term in which an entry was committed; 0 if there is none. */
  long lastCommitTerm() {
    return guarded.get(() -> lastCommitOfTerm.isEmpty() ? 0 : lastCommitOfTerm.lastKey());
  }

  /** Returns the number of leaders that were elected after the last one that has committed. */
  int leadersWithoutCommit() {
    return guarded.get(() -> leaders.tailMap(lastCommitTerm(), false).size());
  }

  /** Returns the leader of a term, if there has been one so far. */
  Optional<String> leaderOf(long term) {
    return guarded.get(() -> Optional.ofNullable(leaders.get(term)).map(Leader::name));
  }

  /** Returns the leader of the latest term that has had one. */
  Optional<String> latestLeader() {
    return guarded.get(
        () -> Optional.ofNullable(leaders.lastEntry()).map(e -> e.getValue().name()));
  }

  /** Returns the highest index that a leader has committed; -1 if there is none. */
  long committedIndex() {
    return guarded.get(() -> committed.isEmpty() ? -1 : committed.lastKey());
  }

  /** Returns the highest index that any log has had. */
  long highestIndex() {
    return guarded.get(() -> highestIndex);
  }

  /** Returns true for a voter of the last committed configuration, or of a later one in any log. */
  boolean mayBeVoter(String member) {
    return guarded.get(
        () -> {
          Position from = lastCommittedConfiguration();
          return from == null
              || configurations.tailMap(from).values().stream()
                  .anyMatch(
                      voters ->
                          voters.current().contains(member) || voters.previous().contains(member));
        });
  }

  /** Returns the voters of the last committed configuration; none before the first commit. */
  Set<String> committedVoters() {
    return guarded.get(
        () ->
            Optional.ofNullable(committed.lastEntry())
                .map(last -> configurations.floorEntry(last.getValue()))
                .map(Map.Entry::getValue)
                .map(voters -> voters.previous().isEmpty() ? voters.current() : voters.previous())
                .orElse(Set.of()));
  }
}
