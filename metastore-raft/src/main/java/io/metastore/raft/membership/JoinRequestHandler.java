package io.metastore.raft.membership;

import static io.metastore.raft.join.ClusterProbe.STEP_MAX;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.member.MemberTable;
import io.metastore.core.message.Enrolment;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberCommand;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.message.VersionRecord;
import io.metastore.core.message.VersionSupport;
import io.metastore.core.task.TaskScope;
import io.metastore.core.version.ClusterVersion;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.join.ClusterProbe;
import io.metastore.raft.join.EnrolmentSignature;
import io.metastore.raft.options.ClusterEntry;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.PeerUrls;
import io.metastore.raft.transport.PeerAddress;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the join request of a node without data (ADR 61). The node becomes the member that has
 * its peer URL, or is added as a learner. No voter is removed or changed.
 *
 * <pre>
 *   member with the node's URL  the node is accepted if
 *   has a name                  the name is the node's, and that member does not answer there
 *   has no name yet             the node answers there
 *   none                        the node answers there, its name is free, and it may add itself
 * </pre>
 *
 * <p>A replica differs (ADR 73). It replaces each stopped replica that has only its name or only
 * its URL. It also takes the place of a learner that was added with its URL and has not started.
 *
 * <p>An instance of automatic membership brings its own id, and is always a new member (ADR 80).
 *
 * <p>Thread-safe. Each answer is made by a task of its own, so {@link #answer} does not block.
 */
final class JoinRequestHandler {
  private static final Logger LOG = LoggerFactory.getLogger(JoinRequestHandler.class);

  private static final int UNANSWERED_MAX = 16;

  /**
   * Small, because members change one at a time, and a new voter must not wait for many replicas.
   */
  private static final int UNANSWERED_REPLICAS_MAX = 4;

  private static final String ADD_FIRST = "add this member first, by addLearner or `member add`";

  private final NodeOptions options;
  private final NewMemberHandler newMembers;
  private final BooleanSupplier authenticates;
  private final IntSupplier version;
  private final ClusterProbe probe;
  private final TaskScope scope;
  private final Semaphore roomOfLearners = new Semaphore(UNANSWERED_MAX);
  private final Semaphore roomOfReplicas = new Semaphore(UNANSWERED_REPLICAS_MAX);

  /**
   * Creates the handler.
   *
   * @param authenticates returns true while clients need a credential, and no peer key is required
   * @param version returns the cluster version
   */
  JoinRequestHandler(
      NodeOptions options,
      NewMemberHandler newMembers,
      BooleanSupplier authenticates,
      IntSupplier version,
      ClusterProbe probe,
      TaskScope scope) {
    this.options = options;
    this.newMembers = newMembers;
    this.authenticates = authenticates;
    this.version = version;
    this.probe = probe;
    this.scope = scope;
  }

  CompletableFuture<PeerResponse.Builder> answer(PeerRequest request) {
    VersionSupport support = ClusterVersion.support(VersionRecord.getDefaultInstance());
    return begin(request, request.getEnrol().getReplica() ? roomOfReplicas : roomOfLearners)
        .thenApply(answer -> answer.setSupport(support));
  }

  private CompletableFuture<PeerResponse.Builder> begin(PeerRequest request, Semaphore room) {
    if (!EnrolmentSignature.shows(request.getEnrol(), options.cluster().token())) {
      return CompletableFuture.completedFuture(refusal(EnrolmentSignature.WRONG));
    }
    if (newMembers.list().table().isEmpty()) {
      return CompletableFuture.completedFuture(unknown("it is in no running cluster yet"));
    }
    if (!room.tryAcquire()) {
      return CompletableFuture.completedFuture(unknown("too many nodes join at once"));
    }
    CompletableFuture<PeerResponse.Builder> answer = new CompletableFuture<>();
    try {
      scope.fork("enrolment", () -> answer(request, answer, room));
    } catch (IllegalStateException stopping) {
      answer.complete(unknown("it stops"));
    }
    return answer;
  }

  private void answer(
      PeerRequest request, CompletableFuture<PeerResponse.Builder> answer, Semaphore room)
      throws InterruptedException {
    try {
      answer.complete(decide(request));
    } catch (RuntimeException e) {
      // No request of a stranger may stop this member.
      answer.completeExceptionally(e);
    } finally {
      answer.complete(unknown("it stops"));
      room.release();
    }
  }

  private PeerResponse.Builder decide(PeerRequest request) throws InterruptedException {
    Enrolment node = request.getEnrol();
    String address = PeerUrls.address(MemberChecks.urls(node.getPeerUrlsList()));
    if (node.getListener() != 0) {
      try {
        var _ = probe.greet(new PeerAddress(node.getListener(), address), STEP_MAX);
      } catch (IOException e) {
        String reason =
            "it cannot reach this member at its peer URL %s (%s); check the URL, the address that the member listens on, and the firewall"
                .formatted(node.getPeerUrls(0), e.getMessage());
        return e instanceof InterruptedIOException ? retryLater(reason) : refusal(reason);
      }
    }
    try {
      PeerResponse.Builder list = await(newMembers.members(STEP_MAX));
      return place(node, address, list.getMembersList(), list.getPartial());
    } catch (ExecutionException | TimeoutException e) {
      return unknown("it has no leader");
    }
  }

  /** Finds the node's entry among the members, or the changes that make one. */
  private PeerResponse.Builder place(
      Enrolment node, String address, List<Member> members, boolean partial)
      throws InterruptedException {
    Member.Builder entry = Member.newBuilder().setIsLearner(true);
    if (node.getInstance() && node.getListener() != 0) {
      long id = node.getListener();
      String url = node.getPeerUrls(0);
      // A stopped member may have the URL; see PeerUrlUpdate.
      boolean taken = members.stream().anyMatch(member -> member.getPeerURLsList().contains(url));
      entry.setID(id).setName(node.getName());
      entry.addPeerURLs(taken ? url + "#" + MemberIds.hex(id) : url);
      // If it was added and removed meanwhile, it learns that after its start, and takes a new id.
      boolean listed = members.stream().anyMatch(member -> member.getID() == id);
      return listed || newMembers.list().isRemovedFromTable(id)
          ? accepted(entry.build())
          : enrol(node, entry.build(), /* invited= */ false, List.of());
    }
    boolean replica = node.getReplica();
    for (Member member : members) {
      boolean sameReplica = member.getMetastoreReplica() && member.getName().equals(node.getName());
      if (PeerUrls.address(member).equals(address) && (!replica || (sameReplica && !partial))) {
        return existing(node, member);
      }
    }
    if (partial) {
      return unknown("it has no leader");
    }
    if (replica && version.getAsInt() < ClusterVersion.V5.number()) {
      return refusal(
          "its cluster version has no replicas; upgrade all members, and run `metastore upgrade finalize`");
    }
    List<String> urls = node.getPeerUrlsList();
    long seconds = System.currentTimeMillis() / 1000;
    entry.setID(MemberIds.addedMemberId(MemberChecks.urls(urls), seconds)).addAllPeerURLs(urls);
    // Another learner has no name until it has started.
    entry.setMetastoreReplica(replica).setName(replica ? node.getName() : "");
    boolean invited = false;
    List<Member> replaced = new ArrayList<>();
    for (Member member : members) {
      boolean sameUrl = PeerUrls.address(member).equals(address);
      if (!sameUrl && !member.getName().equals(node.getName())) {
        continue;
      }
      if (!replica) {
        return refusal(
            "the name %s belongs to the member at %s; remove that one, or choose another name"
                .formatted(node.getName(), member.getPeerURLsList()));
      } else if (member.getMetastoreReplica()) {
        replaced.add(member);
      } else if (sameUrl && member.getIsLearner() && member.getName().isEmpty()) {
        entry.setID(member.getID());
        invited = true;
      } else {
        return refusal(
            "the %s belongs to member %s, which is no replica; remove that member, or choose another one"
                .formatted(sameUrl ? "peer URL" : "name", MemberIds.hex(member.getID())));
      }
    }
    return enrol(node, entry.build(), invited, replaced);
  }

  private PeerResponse.Builder existing(Enrolment node, Member entry) {
    if (entry.getName().isEmpty()) {
      return node.getListener() == 0 ? listen() : accepted(entry);
    }
    String url = node.getPeerUrls(0);
    if (!entry.getName().equals(node.getName())) {
      return refusal("the peer URL " + url + " belongs to member " + entry.getName());
    }
    // The node need not answer yet: DNS may still have the address of the one that it replaces.
    return runs(entry)
        ? refusal("member " + entry.getName() + " already runs at " + url + "; stop it first")
        : accepted(entry);
  }

  private boolean runs(Member member) {
    try {
      PeerAddress address = PeerAddress.anyMemberAt(PeerUrls.address(member));
      return probe.greet(address, STEP_MAX.dividedBy(3)).member() == member.getID();
    } catch (IOException e) {
      LOG.debug("the member that a node replaces does not run", e);
      return false;
    }
  }

  /**
   * Removes the replicas that a node replaces, and lists the node.
   *
   * @param invited true if an operator has added a learner with the entry's id
   */
  private PeerResponse.Builder enrol(
      Enrolment node, Member entry, boolean invited, List<Member> replaced)
      throws InterruptedException {
    Optional<PeerResponse.Builder> forbidden = whyNoChange();
    if (forbidden.isPresent() && (!invited || !replaced.isEmpty())) {
      return forbidden.get();
    }
    if (node.getListener() == 0) {
      return listen();
    }
    for (Member earlier : replaced) {
      if (runs(earlier)) {
        return retryLater(
            "replica " + earlier.getName() + " still runs at " + earlier.getPeerURLs(0));
      }
    }
    try {
      for (Member earlier : replaced) {
        var removal = MemberCommand.newBuilder().setRemove(earlier.getID());
        var _ = await(newMembers.facade().change(removal, STEP_MAX));
      }
      MemberCommand.Builder command = MemberCommand.newBuilder();
      command = invited ? command.setPublish(entry) : command.setAdd(entry);
      return await(newMembers.facade().change(command, STEP_MAX)).stream()
          .filter(member -> member.getID() == entry.getID())
          .findFirst()
          .map(JoinRequestHandler::accepted)
          .orElseThrow();
    } catch (ExecutionException e) {
      return retryLater(reason(e.getCause() instanceof MetastoreException why ? why : e));
    } catch (TimeoutException e) {
      return retryLater("the change of the members has timed out");
    }
  }

  /** Returns the answer to a node if this member may not change the members for it. */
  private Optional<PeerResponse.Builder> whyNoChange() {
    if (options.cluster().entry().isReplica()) {
      return Optional.of(retryLater("it is a replica, which adds no members"));
    }
    if (!options.cluster().entry().may(ClusterEntry.Right.ACCEPT_JOINS)) {
      return Optional.of(
          refusal(
              "it is a server, which lets no member add itself without --initial-cluster-state=auto; "
                  + ADD_FIRST));
    }
    // As in etcd, a change of the members then needs a credential, and the token is none.
    if (authenticates.getAsBoolean() && !options.member().demandsCertificates()) {
      return Optional.of(
          version.getAsInt() < ClusterVersion.V8.number()
              ? refusal("it has authentication, but no TLS between members; " + ADD_FIRST)
              : retryLater("its clients need a credential, and it has no peer key yet"));
    }
    return Optional.empty();
  }

  private String reason(Exception failure) {
    ErrorCode code = failure instanceof MetastoreException known ? known.code() : ErrorCode.OTHER;
    return switch (code) {
      case TOO_MANY_LEARNERS ->
          "another learner must be promoted or removed first: "
              + newMembers.list().table().stream()
                  .filter(MemberTable::awaitsPromotion)
                  .map(learner -> MemberIds.hex(learner.getID()) + " at " + learner.getPeerURLs(0))
                  .toList();
      case UNHEALTHY -> "a member is down, and must run or be removed first";
      default -> String.valueOf(failure.getMessage());
    };
  }

  private static <T> T await(CompletableFuture<T> step)
      throws InterruptedException, ExecutionException, TimeoutException {
    return step.get(STEP_MAX.toNanos(), TimeUnit.NANOSECONDS);
  }

  private static PeerResponse.Builder accepted(Member entry) {
    return PeerResponse.newBuilder().addMembers(entry);
  }

  private static PeerResponse.Builder listen() {
    return PeerResponse.newBuilder().setListen(true);
  }

  private static PeerResponse.Builder refusal(String reason) {
    return PeerResponse.newBuilder().setRefusal(reason);
  }

  /** Returns the answer that the node cannot join yet. */
  private static PeerResponse.Builder retryLater(String reason) {
    return PeerResponse.newBuilder().setObstacle(reason);
  }

  /** Returns the answer that this member cannot tell whether the node is a member. */
  static PeerResponse.Builder unknown(String reason) {
    return retryLater(reason).setPartial(true);
  }
}
