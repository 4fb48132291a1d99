package io.metastore.raft.membership;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.net.Urls;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberCommand;
import io.metastore.raft.options.ClusterOptions;
import io.metastore.raft.options.PeerUrls;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Leader's checks of a change of the members before it is proposed (behaviour 80 of the contract;
 * etcd {@code server/etcdserver/server.go} and {@code api/membership/cluster.go}).
 *
 * <p>A member is <i>healthy</i> if it proves so after the request has arrived: it accepts a later
 * heartbeat, and has the entries that were committed by then. Earlier messages prove nothing,
 * because the member may have crashed since.
 *
 * <p>Thread-safe.
 */
final class MemberChecks {
  /** Time that members get to prove their health, unless the election timeout is longer. */
  private static final Duration PROOF_TIME = Duration.ofSeconds(2);

  /** Part of the leader's log that a learner needs before its promotion. */
  private static final double READY = 0.9;

  /** Size of all members with their names and URLs. Each list of the members carries them. */
  private static final int TABLE_BYTES_MAX = 256 << 10;

  /**
   * Check of the members' health for one change.
   *
   * @param committedIndex commit index when the check began
   * @param endNanos time at which a member without a proof counts as down
   */
  record HealthCheck(long beganNanos, long committedIndex, long endNanos) {
    boolean isOver() {
      return System.nanoTime() - endNanos >= 0;
    }
  }

  private final ClusterLog log;
  private final LongSupplier committedIndex;
  private final long self;
  private final ClusterOptions options;
  private final long proofNanos;

  /**
   * Creates the checks of a member.
   *
   * @param committedIndex returns the index of the last committed entry
   * @param self id of this member
   * @param options has the limit for learners, and whether changes that could cost the majority are
   *     refused
   */
  MemberChecks(
      ClusterLog log,
      LongSupplier committedIndex,
      long self,
      ClusterOptions options,
      Duration electionTimeout) {
    this.committedIndex = committedIndex;
    this.log = log;
    this.self = self;
    this.options = options;
    this.proofNanos = Math.max(PROOF_TIME.toNanos(), electionTimeout.toNanos());
  }

  /** Returns the maximum number of learners. It is checked when a change is applied. */
  int learnersMax() {
    return options.learnersMax();
  }

  /** Begins a check that ends early enough for a refusal to arrive before a deadline. */
  HealthCheck begin(long deadlineNanos) {
    long now = System.nanoTime();
    return new HealthCheck(
        now, committedIndex.getAsLong(), now + Math.min(proofNanos, (deadlineNanos - now) / 2));
  }

  /** Begins a round in which new voters can show that they have caught up. */
  HealthCheck beginRound() {
    return begin(System.nanoTime() + 2 * proofNanos);
  }

  /**
   * Returns true if a voter of the table may get its vote in the configuration. The voter must
   * answer, and must have caught up within one round (Ongaro's dissertation, section 4.2.1).
   *
   * <p>An answer is enough in two cases. A voter with a name was a learner, and has passed the
   * check of its promotion. And beside an even number of voters, one more does not enlarge the
   * quorum: two of three are easier to find than two of two.
   */
  boolean mayVote(Member voter, HealthCheck round) {
    boolean answerSuffices = !voter.getName().isEmpty() || log.voters().size() % 2 == 0;
    return answerSuffices
        ? log.answeredSince(round.beganNanos()).contains(voter.getID())
        : answering(round, 1).contains(voter.getID());
  }

  /**
   * Parses the peer URLs of a request.
   *
   * @throws MetastoreException if there is none, or one is invalid
   */
  static List<URI> urls(List<String> texts) {
    List<URI> urls = new ArrayList<>();
    for (String text : texts) {
      try {
        URI url = URI.create(text);
        if (PeerUrls.isValid(url) && (Urls.isSocketFile(url) || url.getPath().isEmpty())) {
          urls.add(url);
        }
      } catch (IllegalArgumentException e) {
        throw MetastoreException.of(ErrorCode.MEMBER_BAD_URLS);
      }
    }
    if (urls.isEmpty() || urls.size() < texts.size()) {
      throw MetastoreException.of(ErrorCode.MEMBER_BAD_URLS);
    }
    return urls;
  }

  /**
   * Checks a change on the leader.
   *
   * @param members present members of the cluster
   * @return true if the change is accepted; false if that depends on answers that may still come
   * @throws MetastoreException if the change is refused
   */
  boolean accepts(List<Member> members, MemberCommand change, HealthCheck health) {
    checkTable(members, change);
    boolean safe = isSafe(members, change, health);
    if (!safe && health.isOver()) {
      throw MetastoreException.of(
          change.hasPromote() ? ErrorCode.LEARNER_NOT_READY : ErrorCode.UNHEALTHY);
    }
    return safe;
  }

  /** Makes the checks that need no answer of a member. */
  private void checkTable(List<Member> members, MemberCommand change) {
    boolean strict = options.strictReconfiguration();
    switch (change.getChangeCase()) {
      case ADD -> {
        requireRoom(members, change.getAdd());
        if (!log.hasPeerPort()) {
          // A second member could not connect to this one.
          throw MetastoreException.of(ErrorCode.MEMBER_NOT_ENOUGH_STARTED);
        }
        if (strict && !change.getAdd().getIsLearner()) {
          requireMajority(members, 0, 1);
        }
      }
      case REMOVE -> {
        Member gone = known(members, change.getRemove());
        if (members.stream().allMatch(member -> member.getIsLearner() || member.equals(gone))) {
          // No voter would be left.
          throw MetastoreException.of(ErrorCode.MEMBER_NOT_ENOUGH_STARTED);
        }
        if (strict && !gone.getIsLearner()) {
          requireMajority(members, gone.getID(), 0);
        }
      }
      case PROMOTE -> {
        Member learner = known(members, change.getPromote());
        if (!learner.getIsLearner()) {
          throw MetastoreException.of(ErrorCode.MEMBER_NOT_LEARNER);
        }
        if (learner.getMetastoreReplica()) {
          throw MetastoreException.of(ErrorCode.MEMBER_IS_REPLICA);
        }
        if (log.configuration().find(learner.getID()).isEmpty()) {
          throw MetastoreException.of(ErrorCode.LEARNER_NOT_READY);
        }
        if (strict) {
          requireMajority(members, learner.getID(), 1);
        }
      }
      case UPDATE -> requireRoom(members, change.getUpdate());
      case BOOTSTRAP, PUBLISH -> {}
      // The last member of a cluster writes SOLE into its log itself; see UpgradeFacade for
      // VERSION.
      case SOLE, VERSION, PEER_KEY, KEY_HOLDER, SEAL, CHANGE_NOT_SET ->
          throw MetastoreException.of(ErrorCode.NOT_CAPABLE);
    }
  }

  private static void requireRoom(List<Member> members, Member changed) {
    long others =
        members.stream()
            .filter(member -> member.getID() != changed.getID())
            .mapToLong(Member::getSerializedSize)
            .sum();
    if (others + changed.getSerializedSize() > TABLE_BYTES_MAX) {
      throw MetastoreException.of(ErrorCode.REQUEST_TOO_LARGE);
    }
  }

  private static Member known(List<Member> members, long id) {
    return members.stream()
        .filter(member -> member.getID() == id)
        .findFirst()
        .orElseThrow(() -> MetastoreException.of(ErrorCode.MEMBER_NOT_FOUND));
  }

  /**
   * Requires that after the change a majority of the voters has been started at least once.
   *
   * @param without id of a member that does not count as a voter yet, or no longer; 0 for none
   * @param added number of voters that are added
   */
  private static void requireMajority(List<Member> members, long without, int added) {
    List<Member> voters =
        members.stream()
            .filter(member -> !member.getIsLearner() && member.getID() != without)
            .toList();
    long started = voters.stream().filter(member -> !member.getName().isEmpty()).count();
    // A promoted learner is running, unlike a member that is added.
    boolean promoted = without != 0 && added > 0;
    int voterCount = voters.size() + added;
    if (started == 1 && voterCount == 2) {
      // As in etcd, a cluster of one may get a second member.
      return;
    }
    if (voterCount == 0 || started + (promoted ? added : 0) < voterCount / 2 + 1) {
      throw MetastoreException.of(ErrorCode.MEMBER_NOT_ENOUGH_STARTED);
    }
  }

  /** Returns true if the members that the change relies on have proved their health. */
  private boolean isSafe(List<Member> members, MemberCommand change, HealthCheck health) {
    if (change.hasPromote()) {
      // The majority that commits the promotion is, with the learner, a majority afterwards.
      return answering(health, READY).contains(change.getPromote());
    }
    ClusterLog.Configuration now = log.configuration();
    // An operator who turns the check off counts the listed voters, but a new one cannot help yet.
    boolean strict =
        options.strictReconfiguration()
            || (change.hasRemove() && members.stream().anyMatch(now::lacksVoteOf));
    // Only a replica or an instance has a name before its start. No quorum waits for either.
    if (!strict
        || change.getAdd().getMetastoreReplica()
        || (change.getAdd().getIsLearner() && !change.getAdd().getName().isEmpty())) {
      return true;
    }
    List<Long> voters = members.stream().filter(m -> !m.getIsLearner()).map(Member::getID).toList();
    if (change.hasAdd()) {
      // A learner counts as a further voter, too. A cluster of one may always grow.
      return voters.size() == 1 || 2 * healthy(voters, health) > voters.size() + 1;
    }
    // No majority depends on a learner, or on a member that has no vote yet.
    if (change.hasRemove() && now.isVoter(change.getRemove())) {
      List<Long> staying = voters.stream().filter(id -> id != change.getRemove()).toList();
      return 2 * healthy(staying, health) > staying.size();
    }
    return true;
  }

  private long healthy(List<Long> voters, HealthCheck health) {
    List<Long> followers = answering(health, 1);
    return voters.stream()
        .filter(log.configuration()::isVoter)
        .filter(id -> id == self || followers.contains(id))
        .count();
  }

  /** Returns the followers that have answered, and have a share of the committed entries. */
  private List<Long> answering(HealthCheck health, double share) {
    Map<Long, Long> match = log.followers().matchIndex();
    return log.answeredSince(health.beganNanos()).stream()
        .filter(id -> match.getOrDefault(id, -1L) >= health.committedIndex() * share)
        .toList();
  }
}
