package io.metastore.raft.membership;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.net.Urls;
import io.metastore.core.member.ClusterVersion;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberCommand;
import io.metastore.raft.log.Followers;
import io.metastore.raft.options.ClusterOptions;
import io.metastore.raft.options.PeerUrls;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Leader's checks of a change of the members before it is proposed (behaviour 80 of the contract;
 * etcd {@code server/etcdserver/server.go} and {@code api/membership/cluster.go}).
 *
 * <p>Thread-safe.
 */
final class MemberChecks {
  /**
   * Longest silence of a healthy member, as in etcd. Two election timeouts count instead if they
   * are longer.
   */
  private static final Duration HEALTHY_MIN = Duration.ofSeconds(5);

  /** Part of the leader's log that a learner needs before its promotion. */
  private static final double READY = 0.9;

  private final ClusterLog log;
  private final LongSupplier committedIndex;
  private final IntSupplier version;
  private final long self;
  private final ClusterOptions options;
  private final Duration electionTimeout;
  private final Duration healthy;

  /**
   * Creates the checks of a member.
   *
   * @param committedIndex returns the index of the last committed entry
   * @param version returns the cluster version
   * @param self id of this member
   * @param options has the limit for learners, and whether changes that could cost the majority are
   *     refused
   */
  MemberChecks(
      ClusterLog log,
      LongSupplier committedIndex,
      IntSupplier version,
      long self,
      ClusterOptions options,
      Duration electionTimeout) {
    this.committedIndex = committedIndex;
    this.version = version;
    this.log = log;
    this.self = self;
    this.options = options;
    this.electionTimeout = electionTimeout;
    Duration elections = electionTimeout.multipliedBy(2);
    this.healthy = elections.compareTo(HEALTHY_MIN) > 0 ? elections : HEALTHY_MIN;
  }

  /** Returns the maximum number of learners. It is checked when a change is applied. */
  int learnersMax() {
    return options.learnersMax();
  }

  /**
   * Returns true if this leader knows enough for its checks: since its election each other member
   * has answered, or an election timeout has passed.
   */
  boolean isInformed() {
    long leadingMillis = log.roleMillis();
    return leadingMillis > electionTimeout.toMillis()
        || log.followers().silentMillis().values().stream()
            .allMatch(silent -> silent <= leadingMillis);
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
   * @throws MetastoreException if the change is refused
   */
  void check(List<Member> members, MemberCommand change) {
    boolean strict = options.strictReconfiguration();
    Followers followers = log.followers();
    switch (change.getChangeCase()) {
      case ADD -> {
        if (!log.hasPeerPort()) {
          // A second member could not connect to this one.
          throw MetastoreException.of(ErrorCode.MEMBER_NOT_ENOUGH_STARTED);
        }
        if (strict && !change.getAdd().getIsLearner()) {
          requireMajority(members, 0, 1);
        }
        if (strict) {
          requireHealth(members, followers);
        }
      }
      case REMOVE -> {
        Member gone = known(members, change.getRemove());
        if (members.stream().allMatch(member -> member.getIsLearner() || member.equals(gone))) {
          // No voter would be left.
          throw MetastoreException.of(ErrorCode.MEMBER_NOT_ENOUGH_STARTED);
        }
        if (strict && !gone.getIsLearner()) {
          checkRemoval(members, gone, followers);
        }
      }
      case PROMOTE -> {
        Member learner = known(members, change.getPromote());
        if (!learner.getIsLearner()) {
          throw MetastoreException.of(ErrorCode.MEMBER_NOT_LEARNER);
        }
        checkReady(learner, followers);
        if (strict) {
          requireMajority(members, learner.getID(), 1);
        }
      }
      case BOOTSTRAP, UPDATE, PUBLISH -> {}
      // The last member of a cluster writes SOLE into its log itself; see UpgradeFacade for
      // VERSION.
      case SOLE, VERSION, CHANGE_NOT_SET -> throw MetastoreException.of(ErrorCode.NOT_CAPABLE);
    }
  }

  /**
   * Refuses Unix sockets while the cluster may have members of a release that stops at them. The
   * called member checks this, because the leader may be of that release.
   */
  void requireKnownSchemes(MemberCommand change) {
    Member member = change.hasAdd() ? change.getAdd() : change.getUpdate();
    if (PeerUrls.of(member).stream().anyMatch(Urls::isSocketFile)
        && version.getAsInt() < ClusterVersion.V3.number()) {
      throw MetastoreException.of(ErrorCode.MEMBER_BAD_URLS);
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

  private void checkRemoval(List<Member> members, Member gone, Followers followers) {
    requireMajority(members, gone.getID(), 0);
    if (!isActive(gone, followers)) {
      // The majority that answers does not need a member that is down.
      return;
    }
    List<Member> voters = members.stream().filter(member -> !member.getIsLearner()).toList();
    long active = voters.stream().filter(member -> isActive(member, followers)).count();
    if (active - 1 < 1 + (voters.size() - 1) / 2) {
      throw MetastoreException.of(ErrorCode.UNHEALTHY);
    }
  }

  /**
   * Requires that the voters that answer are a majority also with one more voter, as which a
   * learner counts too. A cluster of one may always grow.
   */
  private void requireHealth(List<Member> members, Followers followers) {
    List<Member> voters = members.stream().filter(member -> !member.getIsLearner()).toList();
    long active = voters.stream().filter(member -> isActive(member, followers)).count();
    if (voters.size() > 1 && active < (voters.size() + 1) / 2 + 1) {
      throw MetastoreException.of(ErrorCode.UNHEALTHY);
    }
  }

  private boolean isActive(Member member, Followers followers) {
    return member.getID() == self || followers.isActive(member.getID(), healthy);
  }

  private void checkReady(Member learner, Followers followers) {
    long last = committedIndex.getAsLong();
    Long match = followers.matchIndex().get(learner.getID());
    boolean ready =
        match != null && followers.isActive(learner.getID(), healthy) && match >= last * READY;
    if (!ready) {
      throw MetastoreException.of(ErrorCode.LEARNER_NOT_READY);
    }
  }
}
