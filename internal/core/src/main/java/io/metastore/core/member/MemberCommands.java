package io.metastore.core.member;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberCommand;
import io.metastore.core.message.MemberListResponse;
import io.metastore.core.mvcc.MvccWriter;
import io.metastore.core.mvcc.OverlayView;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Commands on the members of the cluster. Each responds with all members (behaviours 78 to 80 of
 * the contract; etcd {@code server/etcdserver/api/membership/cluster.go},
 * ValidateConfigurationChange).
 *
 * <p>Belongs to the apply thread. The headers of the responses are empty, because those of etcd
 * have no revision.
 */
public final class MemberCommands {
  private MemberCommands() {}

  /**
   * Applies a change of the members.
   *
   * @param index log index of the command
   * @throws MetastoreException if the change is not possible with the present members
   */
  public static MemberListResponse.Builder apply(
      MvccWriter writer, MemberCommand command, long index) {
    OverlayView view = writer.view();
    switch (command.getChangeCase()) {
      case BOOTSTRAP -> {
        if (MemberTable.list(view).isEmpty()) {
          command.getBootstrap().getMembersList().forEach(member -> MemberTable.put(view, member));
        }
      }
      case ADD -> {
        checkAdd(view, command);
        MemberTable.put(view, command.getAdd());
      }
      case REMOVE -> {
        requireMember(view, command.getRemove());
        MemberTable.remove(view, command.getRemove());
      }
      case UPDATE -> {
        Member update = command.getUpdate();
        Member known = requireMember(view, update.getID());
        requireUnusedUrls(view, update);
        MemberTable.put(
            view,
            known.toBuilder().clearPeerURLs().addAllPeerURLs(update.getPeerURLsList()).build());
      }
      case PROMOTE -> {
        Member learner = requireMember(view, command.getPromote());
        if (!learner.getIsLearner()) {
          throw MetastoreException.of(ErrorCode.MEMBER_NOT_LEARNER);
        }
        if (learner.getMetastoreReplica()) {
          throw MetastoreException.of(ErrorCode.MEMBER_IS_REPLICA);
        }
        MemberTable.put(view, learner.toBuilder().setIsLearner(false).build());
      }
      case PUBLISH -> {
        Member published = command.getPublish();
        Member known = requireMember(view, published.getID());
        // A learner may become a replica at its first start.
        boolean becomesReplica =
            published.getMetastoreReplica() && known.getIsLearner() && known.getName().isEmpty();
        MemberTable.put(
            view,
            known.toBuilder()
                .setName(published.getName())
                .setMetastoreReplica(known.getMetastoreReplica() || becomesReplica)
                .clearClientURLs()
                .addAllClientURLs(published.getClientURLsList())
                .build());
      }
      case SOLE -> {
        Member sole = requireMember(view, command.getSole());
        MemberTable.list(view).stream()
            .filter(member -> member.getID() != sole.getID())
            .forEach(member -> MemberTable.remove(view, member.getID()));
        MemberTable.put(view, sole.toBuilder().setIsLearner(false).clearMetastoreReplica().build());
      }
      case VERSION -> StoredVersion.raise(view, command.getVersion());
      case PEER_KEY -> PeerKeyTable.change(view, command.getPeerKey());
      case KEY_HOLDER -> {
        requireMember(view, command.getKeyHolder().getMember());
        PeerKeyTable.put(view, command.getKeyHolder());
      }
      case SEAL -> StoredSeal.change(writer, command.getSeal(), index);
      case CHANGE_NOT_SET ->
          throw new IllegalStateException(
              "a change of the members that this release does not know");
    }
    return MemberListResponse.newBuilder().addAllMembers(MemberTable.list(view));
  }

  private static void checkAdd(OverlayView view, MemberCommand command) {
    Member added = command.getAdd();
    List<Member> members = MemberTable.list(view);
    if (members.isEmpty()) {
      // The cluster's first entry, which contains its members, is not applied yet.
      throw MetastoreException.of(ErrorCode.UNHEALTHY);
    }
    if (MemberTable.isRemoved(view, added.getID())
        || MemberTable.find(view, added.getID()).isPresent()) {
      throw MetastoreException.of(ErrorCode.MEMBER_EXIST);
    }
    requireUnusedUrls(view, added);
    long learners = members.stream().filter(MemberTable::awaitsPromotion).count();
    if (MemberTable.awaitsPromotion(added) && learners >= command.getLearnersMax()) {
      throw MetastoreException.of(ErrorCode.TOO_MANY_LEARNERS);
    }
  }

  private static Member requireMember(OverlayView view, long id) {
    return MemberTable.find(view, id)
        .orElseThrow(() -> MetastoreException.of(ErrorCode.MEMBER_NOT_FOUND));
  }

  private static void requireUnusedUrls(OverlayView view, Member member) {
    Set<String> used = new TreeSet<>();
    MemberTable.list(view).stream()
        .filter(other -> other.getID() != member.getID())
        .forEach(other -> used.addAll(other.getPeerURLsList()));
    if (member.getPeerURLsList().stream().anyMatch(used::contains)) {
      throw MetastoreException.of(ErrorCode.PEER_URL_EXIST);
    }
  }
}
