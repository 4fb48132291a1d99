package io.metastore.raft.peerkey;

import io.metastore.api.storage.StorageView;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.member.MemberTable;
import io.metastore.core.member.PeerKeyTable;
import io.metastore.core.member.StoredVersion;
import io.metastore.core.message.KeyHolder;
import io.metastore.core.message.Member;
import io.metastore.core.message.PeerKeyRecord;
import io.metastore.core.version.ClusterVersion;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * What a member's store says about the peer key.
 *
 * @param supported true if the cluster version has peer keys
 * @param authenticates true if authentication is on
 * @param holders has each of the members, by id
 */
record KeyTable(
    boolean supported,
    boolean authenticates,
    PeerKeyRecord key,
    List<Member> members,
    Map<Long, KeyHolder> holders) {

  static KeyTable read(PublishedViews views) {
    return views.query(view -> read(view, views.auth().enabled()));
  }

  private static KeyTable read(StorageView view, boolean authenticates) {
    List<Member> members = MemberTable.list(view);
    return new KeyTable(
        StoredVersion.of(view).getNumber() >= ClusterVersion.V8.number(),
        authenticates,
        PeerKeyTable.record(view),
        members,
        members.stream()
            .collect(Collectors.toMap(Member::getID, m -> PeerKeyTable.holder(view, m.getID()))));
  }

  /** Returns true if the clients of any member need a credential. */
  boolean guardsClients() {
    return authenticates || holders.values().stream().anyMatch(KeyHolder::getGuardsClients);
  }

  boolean hasKey() {
    return !key.getFingerprint().isEmpty();
  }

  /** Returns true if a member has reported that it has the cluster's key. */
  boolean isHolder(long member) {
    KeyHolder holder = holders.get(member);
    return hasKey() && holder != null && holder.getFingerprint().equals(key.getFingerprint());
  }
}
