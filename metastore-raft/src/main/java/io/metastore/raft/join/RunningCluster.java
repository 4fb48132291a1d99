package io.metastore.raft.join;

import io.metastore.core.message.Member;
import io.metastore.raft.options.PeerUrls;
import java.util.List;

/**
 * Description of a running cluster by one of its members.
 *
 * @param id cluster id, unsigned
 * @param partial true if the member has no leader, and lists only those that it needs for one
 */
public record RunningCluster(long id, List<Member> members, boolean partial) {
  public RunningCluster {
    members = List.copyOf(members);
  }

  boolean has(long id) {
    return members.stream().anyMatch(member -> member.getID() == id);
  }

  List<Member> at(String address) {
    return members.stream().filter(member -> PeerUrls.address(member).equals(address)).toList();
  }
}
