package io.metastore.raft.membership;

import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.Member;
import io.metastore.core.task.TaskScope;
import io.metastore.core.task.Ticks;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.log.Followers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Task that makes the log's configuration match the table of members. The leader changes the
 * configuration by one member at a time until the two agree. A new member is added only after it
 * has announced itself, because Ratis does not commit a configuration before a new member has
 * caught up.
 *
 * <p>A leader does not remove itself: it transfers leadership, and the next leader does. A leader
 * also transfers it if most voters cannot connect to it, because they cannot serve clients.
 *
 * <p>Thread-safe; one task runs {@link #run}.
 */
final class Reconfigurer {
  private static final Logger LOG = LoggerFactory.getLogger(Reconfigurer.class);

  private static final Duration LOOK_INTERVAL = Duration.ofMillis(200);

  /** Pause while the configuration matches the table. A change of the table ends it. */
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(1);

  /**
   * Longest wait for a transfer of leadership. Clients' writes wait as well. A transfer may still
   * succeed later.
   */
  private static final Duration TRANSFER_MAX = Duration.ofSeconds(3);

  /** Time for which the announcement of a new member is valid. */
  private static final Duration ANNOUNCEMENT_MAX = Duration.ofSeconds(5);

  /** Time for a removal to reach the table. If it fails, the member is added after this time. */
  private static final Duration REMOVAL_MAX = Duration.ofSeconds(10);

  private final ClusterLog log;
  private final long self;
  private final Supplier<List<Member>> table;
  private final Duration electionTimeout;
  // Times of the last announcements, by member.
  private final Map<Long, Long> announcedNanos = new ConcurrentHashMap<>();
  // Voters that did not take the leadership when it was offered to them, for example because their
  // disks stall.
  private final Set<Long> unwilling = ConcurrentHashMap.newKeySet();
  // Times at which removals were last prepared, by member.
  private final Map<Long, Long> leavingNanos = new ConcurrentHashMap<>();
  // Members of the configuration that the task is asking for. Written before it reads those times.
  private volatile List<Member> requested = List.of();
  private final Semaphore wake = new Semaphore(0);

  /**
   * Creates a reconfigurer without starting it.
   *
   * @param self id of this member
   * @param table returns the members as the newest view has them
   */
  Reconfigurer(ClusterLog log, long self, Supplier<List<Member>> table, Duration electionTimeout) {
    this.log = log;
    this.self = self;
    this.table = table;
    this.electionTimeout = electionTimeout;
  }

  /** Records that a member runs and wants to join. */
  void joins(long member) {
    announcedNanos.put(member, System.nanoTime());
    wake();
  }

  /** Ends the present pause, because something has changed. */
  void wake() {
    wake.release();
  }

  /** Runs until interrupted. */
  void run() throws InterruptedException {
    boolean idle = false;
    while (true) {
      Duration pause = idle ? IDLE_INTERVAL : LOOK_INTERVAL;
      if (wake.tryAcquire(Ticks.untilNext(pause), TimeUnit.NANOSECONDS)) {
        wake.drainPermits();
      }
      if (log.isLeaderReady()) {
        step();
        yieldIfUnreachable();
      }
      idle = isIdle();
    }
  }

  private void yieldIfUnreachable() throws InterruptedException {
    if (log.isUnreachable()) {
      LogLine.warn(LOG)
          .addKeyValue("member-id", MemberIds.hex(self))
          .log("most voters cannot connect to this leader's peer URL, transferring the leadership");
      var unused = transferToBest(TRANSFER_MAX);
      // Writes wait during a transfer, so one that fails must not be repeated at once.
      TaskScope.pause(TRANSFER_MAX.multipliedBy(2).toNanos());
    }
  }

  // Also a follower looks, because it must go on with a change as soon as it leads.
  private boolean isIdle() {
    try {
      return settled();
    } catch (MetastoreException e) {
      // The store is closed, because the node stops.
      return true;
    }
  }

  /** Returns true if the configuration is committed and matches the table. */
  boolean settled() {
    ClusterLog.Configuration now = log.configuration();
    return now.settled() && roles(now.members()).equals(roles(wanted(now, table.get())));
  }

  /** Returns true if the configuration is committed and lacks a member. */
  boolean isWithout(long member) {
    ClusterLog.Configuration now = log.configuration();
    return now.settled() && now.find(member).isEmpty();
  }

  /**
   * Returns false while the removal of a voter must wait. The cluster could otherwise need the vote
   * of a removed member for ever, in two ways.
   *
   * <p>Ratis cannot give up an addition that has begun. It changes the configuration when the new
   * member has caught up, even if that member was removed and stopped meanwhile.
   *
   * <p>The checks of a removal count the voters of the table. After a timeout or an election, the
   * configuration may still lack an earlier removal or promotion, which this one could overtake.
   */
  boolean prepareRemoval(long member) {
    List<Long> voters =
        table.get().stream().filter(m -> !m.getIsLearner()).map(Member::getID).toList();
    if (!voters.contains(member)) {
      return true;
    }
    leavingNanos.put(member, System.nanoTime());
    boolean beingAdded =
        requested.stream().anyMatch(other -> other.getID() == member)
            || log.followers().silentMillis().containsKey(member);
    ClusterLog.Configuration now = log.configuration();
    if (now.find(member).isEmpty()) {
      return !beingAdded;
    }
    return now.members().stream()
        .map(Member::getID)
        .allMatch(id -> id == member || now.isVoter(id) == voters.contains(id));
  }

  private void step() throws InterruptedException {
    ClusterLog.Configuration now = log.configuration();
    List<Member> members = table.get();
    if (members.isEmpty() || now.changing()) {
      return;
    }
    List<Member> wanted = wanted(now, members);
    if (roles(now.members()).equals(roles(wanted))) {
      return;
    }
    boolean stays = wanted.stream().anyMatch(member -> member.getID() == self);
    if (!stays && wanted.stream().anyMatch(m -> !m.getIsLearner() && now.isVoter(m.getID()))) {
      // This does not wait for the result: a second request during a transfer has no effect.
      var unused = transferToBest(TRANSFER_MAX);
      return;
    }
    List<Member> step = firstStep(now, wanted);
    if (!step.stream().allMatch(Member::getIsLearner)) {
      requested = step;
      if (wanted(now, step).equals(step)) {
        change(now, step);
      }
      requested = List.of();
    }
  }

  /**
   * Returns the members in the table, without new ones that leave or have not announced themselves.
   */
  private List<Member> wanted(ClusterLog.Configuration now, List<Member> members) {
    return members.stream()
        .filter(member -> now.find(member.getID()).isPresent() || hasJoined(member.getID()))
        .toList();
  }

  private boolean hasJoined(long member) {
    return isWithin(announcedNanos.get(member), ANNOUNCEMENT_MAX)
        && !isWithin(leavingNanos.get(member), REMOVAL_MAX);
  }

  private static boolean isWithin(@Nullable Long nanos, Duration time) {
    return nanos != null && System.nanoTime() - nanos < time.toNanos();
  }

  /**
   * Returns the configuration with one difference: a member that leaves or changes its role, or
   * else a new member. Every majority before such a step overlaps with every majority after it.
   * That is required for safety, because a leader that Ratis elects during a step uses the new
   * configuration alone. New replicas are in no majority, so they come together, and first.
   */
  private static List<Member> firstStep(ClusterLog.Configuration now, List<Member> wanted) {
    List<Member> step = new ArrayList<>();
    boolean changed = false;
    for (Member member : now.members()) {
      Optional<Member> next =
          wanted.stream().filter(other -> other.getID() == member.getID()).findFirst();
      boolean same =
          next.filter(other -> other.getIsLearner() == member.getIsLearner()).isPresent();
      if (same || !changed) {
        next.ifPresent(step::add);
      } else {
        step.add(member);
      }
      changed |= !same;
    }
    if (!changed) {
      List<Member> added =
          wanted.stream().filter(member -> now.find(member.getID()).isEmpty()).toList();
      List<Member> replicas = added.stream().filter(Member::getMetastoreReplica).toList();
      step.addAll(replicas.isEmpty() ? added.stream().limit(1).toList() : replicas);
    }
    return step;
  }

  private void change(ClusterLog.Configuration now, List<Member> step) throws InterruptedException {
    LogLine.info(LOG)
        .addKeyValue("from", roles(now.members()))
        .addKeyValue("to", roles(step))
        .log("configuration changes");
    try {
      log.change(now, step);
    } catch (IOException e) {
      LogLine.info(LOG)
          .addKeyValue("because", e.getMessage())
          .log("configuration not changed, trying again");
    }
  }

  /** See {@link ClusterLog#transfer}. Gives up after {@link #TRANSFER_MAX} at the latest. */
  CompletableFuture<Boolean> transfer(long transferee, Duration timeout) {
    return log.transfer(transferee, timeout.compareTo(TRANSFER_MAX) < 0 ? timeout : TRANSFER_MAX);
  }

  /**
   * Transfers leadership to the voter that has most of the log, among those that answered within an
   * election timeout. A voter that does not take it is asked again after all others.
   *
   * @return false if there is no such voter, or it did not become the leader in time
   */
  CompletableFuture<Boolean> transferToBest(Duration timeout) {
    List<Long> successors = successors();
    return successors.isEmpty()
        ? CompletableFuture.completedFuture(false)
        : offer(successors.getFirst(), timeout);
  }

  /** Like {@link #transferToBest}, but asks one voter after the other while there is time. */
  CompletableFuture<Boolean> transferToAny(Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    CompletableFuture<Boolean> taken = CompletableFuture.completedFuture(false);
    for (long voter : successors()) {
      taken =
          taken.thenCompose(
              moved -> {
                Duration left = Duration.ofNanos(deadline - System.nanoTime());
                return moved || left.toMillis() <= 0
                    ? CompletableFuture.completedFuture(moved)
                    : offer(voter, left);
              });
    }
    return taken;
  }

  /** Returns the voters that can take the leadership, the best one first. */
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

  private CompletableFuture<Boolean> offer(long voter, Duration timeout) {
    CompletableFuture<Boolean> taken = transfer(voter, timeout);
    CompletableFuture<Void> unused =
        taken.thenAccept(
            moved -> {
              if (!moved) {
                unwilling.add(voter);
              }
            });
    return taken;
  }

  /** Returns the role of each member. Configurations are compared by roles, not by addresses. */
  private static Map<String, String> roles(List<Member> members) {
    Map<String, String> roles = new TreeMap<>();
    members.forEach(
        member ->
            roles.put(MemberIds.hex(member.getID()), member.getIsLearner() ? "learner" : "voter"));
    return roles;
  }
}
