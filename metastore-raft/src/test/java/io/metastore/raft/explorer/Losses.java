package io.metastore.raft.explorer;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Limits within which MetaStore promises to survive lost and rolled-back directories, and wrong
 * stores.
 *
 * <ul>
 *   <li>Members that have lost data and have not caught up are a minority, or one of two voters.
 *   <li>The others have met the member before. Else its next start looks like its first.
 *   <li>After the copy to which it goes back, the member has started and met all others.
 *   <li>A member that was once the only voter does not go back. Its copy would need nobody's vote.
 *   <li>A wrong store is the only damage until it is rebuilt, and the others have a majority.
 *   <li>No voter or learner loses its directory after a move. Its options no longer give its id.
 * </ul>
 *
 * <p>A replica may lose its directory at any time, unless a store is wrong.
 *
 * <p>Thread-safe.
 */
final class Losses {

  private final Stage stage;
  private final Cluster cluster;
  private final Guarded guarded = new Guarded();

  // All guarded. A member has caught up when it has applied an entry after its index here.
  private final Map<Member, Long> losses = new HashMap<>();
  // For a member with a wrong store, the number of its last run before that.
  private final Map<Member, Integer> wrongStores = new HashMap<>();
  private final Set<Member> moved = new HashSet<>();
  private boolean foundersHaveMet;

  Losses(Stage stage, Cluster cluster) {
    this.stage = stage;
    this.cluster = cluster;
  }

  /** Returns true, and counts the loss, if a member may lose its directory now. */
  boolean lose(Member member) {
    return guarded.get(
        () -> {
          if (member.isReplica()) {
            return !hasWrongStore() && !moved.contains(member);
          }
          foundersHaveMet |=
              !hasOddFounder()
                  && cluster.founders().stream().allMatch(one -> isKnown(one, cluster.founders()));
          Set<Member> lost = lost();
          lost.add(member);
          boolean allowed =
              foundersHaveMet
                  && moved.isEmpty()
                  && !hasWrongStore()
                  && isKnown(member, cluster.present())
                  && survives(lost.size(), voters().size());
          if (allowed) {
            losses.put(member, Long.MAX_VALUE);
          }
          return allowed;
        });
  }

  /** Returns true, and counts the damage, if a member's store may be marked as wrong now. */
  boolean diverge(Member member) {
    return guarded.get(
        () -> {
          Set<Member> voters = voters();
          boolean allowed =
              member.run().filter(run -> run.appliedIndex() >= 0).isPresent()
                  && !member.isRemovalAsked()
                  && (voters.size() >= 3 || !voters.contains(member))
                  && !hasOddFounder()
                  && lost().isEmpty()
                  && !hasWrongStore();
          if (allowed) {
            wrongStores.put(member, member.runs());
          }
          return allowed;
        });
  }

  /**
   * Returns true, and counts the move, if a member may move now. A voter stays, for members that
   * are joining.
   */
  boolean move(Member member) {
    return guarded.get(
        () -> {
          boolean allowed =
              !hasOddFounder()
                  && lost().isEmpty()
                  && voters().stream()
                      .anyMatch(voter -> !voter.equals(member) && !moved.contains(voter));
          if (allowed) {
            moved.add(member);
          }
          return allowed;
        });
  }

  /** Returns true if a founder has the wrong backup. It is no help to the others' majority. */
  private boolean hasOddFounder() {
    return stage.plan.origin() == Plan.Origin.TWO_BACKUPS;
  }

  private boolean hasWrongStore() {
    wrongStores.entrySet().removeIf(wrong -> wrong.getKey().isRebuiltAfter(wrong.getValue()));
    return !wrongStores.isEmpty();
  }

  /** Called when the data is gone, before the member starts again. */
  void replaced(Member member) {
    if (!member.isReplica()) {
      guarded.run(() -> losses.put(member, stage.logs.highestIndex()));
    }
  }

  /** Returns the newest copy of a member's directory that all others can tell from the present. */
  Optional<Member.Copy> copyFor(Member member) {
    if (stage.logs.isAnyQuorum(Set.of(member.name()))) {
      return Optional.empty();
    }
    return member.copies().reversed().stream()
        .filter(
            copy ->
                cluster.present().stream()
                    .allMatch(
                        other -> other.equals(member) || other.hasMet(member, copy.run() + 1)))
        .findFirst();
  }

  /** Returns true, and counts the member out, if its removal may be requested now. */
  boolean remove(Member member) {
    return guarded.get(
        () -> {
          Set<Member> voters = voters();
          voters.remove(member);
          boolean allowed =
              !hasWrongStore()
                  && (!hasOddFounder() || voters.size() >= 3)
                  && survives(lost().size(), voters.size());
          if (allowed) {
            member.askRemoval();
          }
          return allowed;
        });
  }

  private static boolean survives(int lost, int voters) {
    return 2 * lost < voters || (lost == 1 && voters == 2);
  }

  private static boolean isKnown(Member member, List<Member> others) {
    return others.stream().allMatch(other -> other.equals(member) || other.knows(member));
  }

  /** Returns the members that are voters whatever becomes of the changes that are under way. */
  private Set<Member> voters() {
    Set<String> committed = stage.logs.committedVoters();
    return cluster.members().stream()
        .filter(member -> committed.contains(member.name()) && !member.isRemovalAsked())
        .collect(Collectors.toCollection(HashSet::new));
  }

  private Set<Member> lost() {
    losses
        .entrySet()
        .removeIf(
            loss ->
                loss.getKey()
                    .run()
                    .filter(run -> run.appliedIndex() > loss.getValue())
                    .isPresent());
    return new HashSet<>(losses.keySet());
  }
}
