package io.metastore.raft.autopilot;

import io.metastore.core.message.InstanceState;
import io.metastore.core.message.LastEntry;
import java.time.Duration;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Rules for the code that orders a recovery from the data of this instance.
 *
 * <p>A code stands for one outage, and ends when this instance hears of a leader. While the
 * instance is stopped or paused it hears nothing, and the others may elect a leader, write and stop
 * again. So a code outlasts such a gap only if the gap is short, and every listed address answers
 * both before and after it. A change of the list by the operator stands in for the answers before.
 *
 * <p>Reads no clock and no file. Belongs to one thread; any thread may read the {@link #code}.
 */
final class RecoveryOffer {
  static final Duration GAP_MAX = Duration.ofMinutes(10);

  static final Comparator<LastEntry> LOG_ORDER =
      Comparator.comparingLong(LastEntry::getTerm).thenComparingLong(LastEntry::getIndex);

  private final Duration patience;
  private final LongSupplier random;
  // Empty while there is none, like the next one.
  private volatile String code = "";
  private String codeBeforeGap = "";
  private boolean sawAll;
  private Duration leaderless = Duration.ZERO;

  /**
   * Creates the rules.
   *
   * @param patience time without a leader after which there is a code
   */
  RecoveryOffer(Duration patience, LongSupplier random) {
    this.patience = patience;
    this.random = random;
  }

  /** Returns the valid code; empty if there is none. */
  String code() {
    return code;
  }

  /** Returns true if every listed address has answered one survey since the code was issued. */
  boolean sawAll() {
    return sawAll;
  }

  /** Records that this instance or another one has a leader. */
  void withdraw() {
    resume("", Duration.ZERO);
  }

  /** Records a time in which this instance did not run, and the code that it had before. */
  void resume(String earlierCode, Duration gap) {
    codeBeforeGap = gap.abs().compareTo(GAP_MAX) <= 0 ? earlierCode : "";
    code = "";
    sawAll = false;
    leaderless = Duration.ZERO;
  }

  /** Records more time without a leader, and the survey at its end. */
  void extend(Duration passed, Survey found) {
    leaderless = leaderless.plus(passed);
    if (code.isEmpty() && leaderless.compareTo(patience) > 0) {
      code =
          !codeBeforeGap.isEmpty() && found.missing().isEmpty()
              ? codeBeforeGap
              : "r" + HexFormat.of().toHexDigits(random.getAsLong());
    }
    sawAll |= !code.isEmpty() && found.missing().isEmpty();
  }

  /**
   * Returns true if an instance must recover the cluster. It must have the latest log, and each
   * other member must have waited for a leader in vain.
   *
   * @param all the instance and those that it has just heard
   */
  static boolean isOrdered(InstanceState self, List<InstanceState> all) {
    List<InstanceState> members =
        all.stream().filter(one -> one.getCluster() == self.getCluster() && one.hasLast()).toList();
    return members.stream().allMatch(one -> one.getFixedList() || !one.getIssuedCode().isEmpty())
        && latest(members).filter(one -> one.getMember() == self.getMember()).isPresent()
        && all.stream().anyMatch(one -> one.getOrderedCode().equals(self.getIssuedCode()));
  }

  /** Returns what an operator can do for instances that have no leader. */
  static String advice(List<InstanceState> all) {
    String wait = "the cluster has no leader, and waits for its voters to return with their disks";
    if (all.stream().allMatch(InstanceState::getNewcomer)) {
      return wait + ". If they stay away, the instances restore the archive";
    }
    Optional<InstanceState> issuer = latest(all).filter(one -> !one.getIssuedCode().isEmpty());
    if (issuer.isEmpty()) {
      return wait
          + latest(all)
              .filter(InstanceState::getFixedList)
              .map(one -> ". For a recovery, start " + one.getName() + " with automatic membership")
              .orElse("");
    }
    if (issuer.get().getLast().getIndex() <= 0) {
      return wait
          + ". No running instance has received any data. If the voters are lost for good, stop all instances, empty their directories, and restore a backup";
    }
    String valid = issuer.get().getIssuedCode();
    boolean outdated =
        all.stream()
            .map(InstanceState::getOrderedCode)
            .anyMatch(ordered -> !ordered.isEmpty() && !ordered.equals(valid));
    return "%s. %sIf most voters are lost for good, take them out of DNS and the list of addresses, and start any instance with the recovery code %s. The cluster then goes on with the data of instance %s, which may lack the latest writes"
        .formatted(
            wait,
            outdated ? "The code in the settings is not valid for this outage. " : "",
            valid,
            issuer.get().getName());
  }

  /** Returns the running member with the latest log. */
  static Optional<InstanceState> latest(List<InstanceState> all) {
    return all.stream()
        .filter(InstanceState::hasLast)
        .max(
            Comparator.comparing(InstanceState::getLast, LOG_ORDER)
                .thenComparing(InstanceState::getName)
                .thenComparingLong(InstanceState::getMember));
  }
}
