package io.metastore.raft.membership;

import io.metastore.core.apply.PublishedViews;
import io.metastore.core.member.MemberTable;
import io.metastore.core.message.Member;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Members of the cluster, as far as this member has applied the log. Thread-safe. */
final class MemberList {
  private final PublishedViews views;
  private final ClusterLog log;
  private final Supplier<List<Member>> founders;
  // The last list, by id. It has the names of leaving voters, which the configuration lacks.
  private volatile Map<Long, Member> last = Map.of();

  MemberList(PublishedViews views, ClusterLog log, Supplier<List<Member>> founders) {
    this.views = views;
    this.log = log;
    this.founders = founders;
  }

  /** Returns the table of members; empty until the first leader has written it. */
  List<Member> table() {
    return views.query(MemberTable::list);
  }

  /** Returns the table, or the founders while there is no table. */
  List<Member> tableOrFounders() {
    List<Member> table = table();
    return table.isEmpty() ? founders.get() : table;
  }

  /**
   * Returns the members for clients. A removed voter stays in this list while the cluster may need
   * its vote. So an operator may switch off every member that the list lacks.
   */
  List<Member> forClients() {
    Map<Long, Member> listed = new TreeMap<>(Long::compareUnsigned);
    tableOrFounders().forEach(member -> listed.put(member.getID(), member));
    for (Member voter : log.voters()) {
      if (!listed.containsKey(voter.getID()) && isRemovedFromTable(voter.getID())) {
        listed.put(voter.getID(), last.getOrDefault(voter.getID(), voter));
      }
    }
    last = listed;
    return List.copyOf(listed.values());
  }

  /** Returns true if a member was removed, and a configuration without it is committed. */
  boolean isRemoved(long member) {
    if (!isRemovedFromTable(member)) {
      return false;
    }
    ClusterLog.Configuration now = log.configuration();
    return now.settled() && now.find(member).isEmpty();
  }

  boolean isRemovedFromTable(long member) {
    return views.query(view -> MemberTable.isRemoved(view, member));
  }
}
