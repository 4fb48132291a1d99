package io.metastore.api;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Consumer;

/**
 * Operations on a cluster: members, leadership, snapshots, alarms, quotas, users and roles. {@link
 * Metastore#admin()} returns it. The methods work on any member, in this JVM or on servers,
 * MetaStore's or etcd's.
 *
 * <p>Thread-safe. Methods block, and have the timeout and the errors of their {@link Metastore}.
 * With authentication, a client needs the role {@code root} for changes, and that role or {@link
 * ClusterOperation#SNAPSHOT} for a snapshot; a program's calls to its own embedded member need no
 * user. Ids are unsigned 64-bit numbers.
 */
public interface Administration {
  /** Returns the members, with every change that was acknowledged before the call. */
  List<ClusterMember> members();

  /**
   * Adds a voter that has not started yet. An embedded member that {@linkplain
   * EmbeddedSetup#joining joins} adds itself, and needs neither this nor {@link #addLearner}.
   *
   * @param peerUrls URLs at which the other members will reach it
   * @throws IllegalArgumentException if there is no URL, or one lacks its scheme, host or port
   * @throws RefusedException with {@link ErrorCode#PEER_URL_EXIST} if a member has such a URL
   */
  ClusterMember addMember(List<URI> peerUrls);

  /**
   * Adds a member without a vote, like {@link #addMember}.
   *
   * @throws RefusedException with {@link ErrorCode#TOO_MANY_LEARNERS} if another learner must be
   *     promoted or removed first
   */
  ClusterMember addLearner(List<URI> peerUrls);

  /**
   * Gives a learner its vote.
   *
   * @throws io.metastore.api.error.UnavailableException with {@link ErrorCode#LEARNER_NOT_READY}
   *     until the learner has caught up
   * @throws RefusedException with {@link ErrorCode#MEMBER_IS_REPLICA} for a replica
   */
  void promoteMember(long id);

  /**
   * Replaces the peer URLs of a member. Call it before the member moves.
   *
   * @throws IllegalArgumentException if there is no URL, or one lacks its scheme, host or port
   */
  void updateMember(long id, List<URI> peerUrls);

  /**
   * Removes a member, which then stops. Its data directory is of no further use.
   *
   * @throws RefusedException with {@link ErrorCode#MEMBER_NOT_FOUND} if there is no such member
   */
  void removeMember(long id);

  /**
   * Asks all members for their state, at the same time. Needs no leader. A client reaches a member
   * by its client URLs or by one of the store's endpoints. A replica has at most seven seconds to
   * answer.
   *
   * @return a report for each member that the answering one knows
   */
  SequencedMap<ClusterMember, StatusReport> memberStatuses();

  /**
   * Asks all {@linkplain Metastore#endpoints() endpoints} for their state, at the same time. Needs
   * no leader, and returns even if no endpoint answers.
   */
  SequencedMap<URI, StatusReport> endpointStatuses();

  /**
   * Makes a voter the leader, and returns when it leads. A client must reach the present leader, by
   * its client URLs or by one of the store's endpoints.
   *
   * @throws RefusedException with {@link ErrorCode#BAD_LEADER_TRANSFEREE} if it is no voter
   */
  void moveLeader(long id);

  /**
   * Calls a listener with the present leader, and then after each change. The calls come one at a
   * time, on a thread of their own, and may block. An exception of the listener is logged. A
   * leadership that lasts less than half a second may be missed.
   *
   * <p>A leader learns late that it was deposed. Use an {@link Election} for work that only one
   * program may do.
   *
   * @return ends the calls when it is closed; closing the store ends them too
   */
  Listening onLeaderChange(Consumer<LeaderChange> listener);

  /** Registration of a listener. */
  interface Listening extends AutoCloseable {
    /**
     * Ends the calls. Interrupts a running one, and waits up to five seconds for it. The listener
     * may call this.
     */
    @Override
    void close();
  }

  /** Returns the raised alarms. */
  List<Alarm> alarms();

  /**
   * Disarms an alarm. Returns false if it was not raised, or no longer when the call was retried.
   */
  boolean disarm(Alarm alarm);

  /**
   * Sets the quota of a prefix, or replaces both of its limits. A put that would exceed a limit
   * then throws a {@link RefusedException} with {@link ErrorCode#QUOTA_EXCEEDED}, and its whole
   * transaction has no effect. A key counts for every quota whose prefix it has. A limit may be
   * below the present use. Repeating the call is harmless.
   *
   * @return the quota with its use, whose count may not be {@linkplain QuotaUse#complete complete}
   * @throws RefusedException with {@link ErrorCode#QUOTA_INVALID} if the quota has no limit, its
   *     prefix has more than 256 bytes, or the cluster has 2000 other quotas; with {@link
   *     ErrorCode#NOT_CAPABLE} on etcd's servers, and below the {@linkplain #clusterVersion cluster
   *     version} 8
   */
  QuotaUse setQuota(PrefixQuota quota);

  /**
   * Returns the quotas in the order of their prefixes, with every write that was acknowledged
   * before the call. A user gets the quotas under which it may read or write a key.
   *
   * @throws RefusedException with {@link ErrorCode#NOT_CAPABLE} from servers that have no quotas,
   *     such as etcd's
   */
  List<QuotaUse> quotas();

  /**
   * Removes the quota of exactly this prefix. Returns false if it had none, or no longer when the
   * call was retried.
   *
   * @throws RefusedException with {@link ErrorCode#NOT_CAPABLE}, like {@link #setQuota}
   */
  boolean removeQuota(Bytes prefix);

  /** Removes the quota of exactly this prefix, like {@link #removeQuota(Bytes)}. */
  default boolean removeQuota(String prefix) {
    return removeQuota(Bytes.of(prefix));
  }

  /**
   * Saves a snapshot with every write that was acknowledged before the call. The file gets its name
   * when it is complete and on the disk. The timeout does not limit the transfer. An etcd server
   * sends its own format, which can be restored too.
   *
   * @throws java.nio.file.FileAlreadyExistsException if the file exists; it is not replaced
   * @throws IOException if the file cannot be written, or the snapshot arrives incomplete
   */
  void saveSnapshot(Path file) throws IOException;

  /**
   * Returns the cluster version, which determines the commands and formats that the members use.
   *
   * @throws RefusedException on etcd's servers
   */
  int clusterVersion();

  /**
   * Raises the cluster version to the newest one that the members support, and returns it. No
   * member can go back to a release without that version afterwards. Repeating the call is
   * harmless.
   *
   * @throws RefusedException on etcd's servers, or if a member runs an older release or does not
   *     answer. The message names that member. A replica that does not answer is ignored
   */
  int finalizeUpgrade();

  /**
   * Returns the metrics of the member in this JVM, in Prometheus' text format. They are those of a
   * server, without the JVM's. Needs neither a leader nor a port for clients.
   *
   * @throws RefusedException with {@link ErrorCode#NOT_CAPABLE} for a store on servers
   */
  String metrics();

  /** Returns the users and roles. */
  AccessControl access();
}
