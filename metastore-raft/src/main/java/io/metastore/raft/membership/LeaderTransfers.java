package io.metastore.raft.membership;

import io.metastore.api.error.MetastoreException;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.log.Followers;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Hands this member's leadership to another voter. Thread-safe; the methods block. */
final class LeaderTransfers {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderTransfers.class);

  /**
   * Longest wait for a transfer of leadership. Clients' writes wait as well. A transfer may still
   * succeed later.
   */
  static final Duration TRANSFER_MAX = Duration.ofSeconds(3);

  private final ClusterLog log;
  private final Duration electionTimeout;
  // Voters that did not take the leadership when it was offered to them, for example because their
  // disks stall.
  private final Set<Long> unwilling = ConcurrentHashMap.newKeySet();

  LeaderTransfers(ClusterLog log, Duration electionTimeout) {
    this.log = log;
    this.electionTimeout = electionTimeout;
  }

  /** Returns true if a member is another voter that has answered within an election timeout. */
  boolean isActiveVoter(long member) {
    return log.configuration().isVoter(member) && log.followers().isActive(member, electionTimeout);
  }

  /**
   * Offers the leadership to one voter. Returns false if the voter does not lead in time.
   *
   * @param because the reason, for the log
   */
  boolean to(long voter, Deadline deadline, String because) throws InterruptedException {
    boolean leads = offer(voter, deadline);
    LogLine.info(LOG)
        .asEvent()
        .addKeyValue("to", MemberIds.hex(voter))
        .addKeyValue("because", because)
        .log(leads ? "leadership handed over" : "leadership offered, but not taken in time");
    return leads;
  }

  private boolean offer(long voter, Deadline deadline) throws InterruptedException {
    try {
      // No transfer begins while the configuration changes.
      deadline.until(() -> log.configuration().settled());
      long millis = Math.min(deadline.left().toMillis(), TRANSFER_MAX.toMillis());
      return millis > 0 && deadline.await(log.transfer(voter, Duration.ofMillis(millis)));
    } catch (MetastoreException e) {
      LOG.debug("the leadership was not transferred in time", e);
      return false;
    }
  }

  /** Offers the leadership to one voter after the other, until one leads or the time has passed. */
  void toAny(Deadline deadline, String because) throws InterruptedException {
    toAny(deadline, voter -> true, because);
  }

  /** Does the same among some of the voters. */
  void toAny(Deadline deadline, Predicate<Long> eligible, String because)
      throws InterruptedException {
    for (long voter : successors().stream().filter(eligible).toList()) {
      if (deadline.left().toMillis() == 0 || to(voter, deadline, because)) {
        return;
      }
      unwilling.add(voter);
    }
  }

  /**
   * Returns the voters that have answered within an election timeout. The voter with the longest
   * log comes first. A voter that has refused the leadership comes after all others.
   */
  private List<Long> successors() {
    Followers followers = log.followers();
    ClusterLog.Configuration now = log.configuration();
    Map<Long, Long> able = new TreeMap<>(followers.matchIndex());
    able.keySet().removeIf(id -> !followers.isActive(id, electionTimeout) || !now.isVoter(id));
    if (unwilling.containsAll(able.keySet())) {
      unwilling.clear();
    }
    Set<Long> last = Set.copyOf(unwilling);
    return able.entrySet().stream()
        .sorted(Map.Entry.<Long, Long>comparingByValue().reversed())
        .map(Map.Entry::getKey)
        .sorted(Comparator.comparing(last::contains))
        .toList();
  }
}
