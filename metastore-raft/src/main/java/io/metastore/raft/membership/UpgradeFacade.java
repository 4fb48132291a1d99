package io.metastore.raft.membership;

import io.metastore.api.error.MetastoreException;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.consensus.Reply;
import io.metastore.core.member.MemberTable;
import io.metastore.core.member.StoredVersion;
import io.metastore.core.member.Upgrades;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberCommand;
import io.metastore.core.message.MemberSupport;
import io.metastore.core.message.PeerNothing;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.UpgradeStatus;
import io.metastore.core.message.VersionRecord;
import io.metastore.core.message.VersionSupport;
import io.metastore.core.version.ClusterVersion;
import io.metastore.raft.peer.PeerClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** {@link Upgrades} of one member, which asks the others itself. Thread-safe; nothing blocks. */
final class UpgradeFacade implements Upgrades {
  /** Time after which a member counts as silent. */
  private static final Duration ANSWER_MAX = Duration.ofSeconds(2);

  private final long self;
  private final Consensus consensus;
  private final PublishedViews views;
  private final PeerClient peers;

  UpgradeFacade(long self, Consensus consensus, PublishedViews views, PeerClient peers) {
    this.self = self;
    this.consensus = consensus;
    this.views = views;
    this.peers = peers;
  }

  /** Returns the version as far as this member has applied the log. */
  VersionRecord stored() {
    return views.query(StoredVersion::of);
  }

  @Override
  public int version() {
    return stored().getNumber();
  }

  @Override
  public boolean isFounded() {
    return !views.query(MemberTable::list).isEmpty();
  }

  @Override
  public CompletableFuture<UpgradeStatus> status(Duration timeout) {
    return consensus
        .readBarrier()
        .await(timeout)
        .thenCompose(passed -> ask(views.query(MemberTable::list)))
        .thenApply(
            members ->
                UpgradeStatus.newBuilder()
                    .setVersion(version())
                    .setTarget(members.stream().mapToInt(MemberSupport::getMax).min().orElse(0))
                    .addAllMembers(members)
                    .build());
  }

  @Override
  public CompletableFuture<UpgradeStatus> finalizeUpgrade(Duration timeout) {
    return status(timeout)
        .thenCompose(
            before ->
                ClusterVersion.of(before.getTarget())
                    .filter(target -> target.number() > before.getVersion())
                    .map(target -> raise(target, timeout))
                    .orElseGet(() -> CompletableFuture.completedFuture(null))
                    .thenApply(raised -> before.toBuilder().setVersion(version()).build()));
  }

  /**
   * Gives a new cluster the newest version that its founders support. One that does not run yet
   * counts as being of this release. A version that an earlier attempt has chosen stays.
   */
  CompletableFuture<Void> found(List<Member> founders, Duration timeout) {
    if (version() > ClusterVersion.OLDEST.number()) {
      return CompletableFuture.completedFuture(null);
    }
    return ask(founders)
        .thenCompose(
            members ->
                ClusterVersion.of(
                        members.stream()
                            .mapToInt(MemberSupport::getMax)
                            .filter(max -> max != 0)
                            .min()
                            .orElse(0))
                    .filter(target -> target.number() > version())
                    .map(target -> raise(target, timeout))
                    .orElseGet(() -> CompletableFuture.completedFuture(null)));
  }

  private CompletableFuture<Void> raise(ClusterVersion target, Duration timeout) {
    MemberCommand command = MemberCommand.newBuilder().setVersion(target.record()).build();
    return consensus
        .log()
        .propose(Proposal.newBuilder().setMember(command).build(), timeout)
        .thenAccept(
            reply -> {
              if (reply instanceof Reply.Refused refused) {
                throw MetastoreException.of(refused.code());
              }
            });
  }

  private static boolean isReplica(List<Member> members, long id) {
    return members.stream()
        .anyMatch(member -> member.getID() == id && member.getMetastoreReplica());
  }

  /** Returns what the members support. It leaves out silent replicas, which may never return. */
  private CompletableFuture<List<MemberSupport>> ask(List<Member> members) {
    List<CompletableFuture<MemberSupport>> answers = members.stream().map(this::ask).toList();
    return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
        .thenApply(
            all ->
                answers.stream()
                    .map(CompletableFuture::join)
                    .filter(
                        support -> support.getMax() != 0 || !isReplica(members, support.getId()))
                    .toList());
  }

  private CompletableFuture<MemberSupport> ask(Member member) {
    PeerRequest.Builder question =
        PeerRequest.newBuilder().setVersions(PeerNothing.getDefaultInstance());
    CompletableFuture<VersionSupport> support =
        member.getID() == self
            ? CompletableFuture.completedFuture(ClusterVersion.support(stored()))
            : peers
                .ask(member.getID(), question, ANSWER_MAX)
                .thenApply(PeerResponse::getSupport)
                .exceptionally(silent -> VersionSupport.getDefaultInstance());
    return support.thenApply(
        range ->
            MemberSupport.newBuilder()
                .setId(member.getID())
                .setName(member.getName())
                .setMin(range.getMin())
                .setMax(range.getMax())
                .build());
  }
}
