package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.core.message.InstanceState;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Pure function that says when the automatic restore replaces a cluster of which some members still
 * run. They can elect no leader, and their data keep the new instances from restoring the archive.
 * So the member with the latest log recovers the cluster, as if it had got its code. Immutable.
 *
 * <p>The evidence is that of any automatic restore: the missing voters are at none of the cluster's
 * addresses. The caller also checks that nobody writes the archive.
 *
 * @param self state of a running member
 * @param voters ids of the voters in its configuration
 * @param replaced is true for the id of a cluster that its own has replaced
 */
record Takeover(
    InstanceState self,
    List<Long> voters,
    LongPredicate replaced,
    AutoCluster settings,
    Survey found) {
  boolean isDue() {
    List<InstanceState> all = Stream.concat(Stream.of(self), found.states()).toList();
    List<InstanceState> members =
        all.stream()
            .filter(one -> Survey.hasData(one) && !replaced.test(one.getCluster()))
            .toList();
    long present =
        members.stream().map(InstanceState::getMember).distinct().filter(voters::contains).count();
    return found.missing().isEmpty()
        && found.unclear().isEmpty()
        && 2 * present <= voters.size()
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
