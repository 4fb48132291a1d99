package io.metastore.api;

import io.metastore.api.net.HostPort;
import java.net.URI;
import java.util.List;
import java.util.Objects;

/**
 * Way in which a member with an empty directory gets into its cluster. A member that has its data
 * simply restarts. Immutable.
 *
 * <p>In each way, a member that has lost its data is taken back under its name and peer URL. It
 * votes only when the others have told it what it may have promised before.
 */
public sealed interface Bootstrap {
  /** The default: the listed members found the cluster once all of them run. No member is added. */
  record Found() implements Bootstrap {}

  /**
   * The member joins if one of the listed members is in a running cluster. Otherwise the listed
   * members found the cluster, once all of them run and none has data. So every instance of a
   * program can have the same options for life.
   */
  record FoundOrJoin() implements Bootstrap {}

  /**
   * The member joins a running cluster as a learner, and never founds one.
   *
   * @param members peer URLs of one or more members of the cluster
   * @param promoted true if the learner gets its vote as soon as it has caught up
   * @param replica true if the learner is a {@linkplain #asReplica replica}
   */
  record Join(List<URI> members, boolean promoted, boolean replica) implements Bootstrap {
    /**
     * Copies the list.
     *
     * @throws IllegalArgumentException if it is empty, if a URL lacks its host or port, or if a
     *     replica is to be promoted
     */
    public Join {
      members = List.copyOf(Objects.requireNonNull(members, "members"));
      if (members.isEmpty()) {
        throw new IllegalArgumentException("members: the peer URL of at least one is needed");
      }
      for (URI url : members) {
        if (HostPort.in(url).isEmpty()) {
          throw new IllegalArgumentException(
              "members: " + url + " is not of the form http://host:port or https://host:port");
        }
      }
      if (promoted && replica) {
        throw new IllegalArgumentException("promoted: a replica is never promoted");
      }
    }

    /**
     * Returns the bootstrap of a replica: a local copy of the store that never votes. It answers
     * reads and watches itself, and sends writes to the leader. The cluster never waits for it.
     *
     * <p>The member must be opened as a replica at each start. It stays in the list of members
     * until it is removed.
     *
     * @param voters peer URLs of one or more voters of the cluster
     */
    public static Join asReplica(List<URI> voters) {
      return new Join(voters, false, true);
    }
  }
}
