package io.metastore.raft.directory;

import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.List;

/**
 * Ids of members and clusters, computed as in etcd from URLs and tokens (behaviour 78 of the
 * contract; etcd {@code server/etcdserver/api/membership/member.go}).
 */
public final class MemberIds {
  private MemberIds() {}

  /** Returns the id of a member of a new cluster. It is unsigned, and never 0 in practice. */
  public static long memberId(List<URI> peerUrls, String clusterToken) {
    StringBuilder text = new StringBuilder();
    peerUrls.stream().map(URI::toString).sorted().forEach(text::append);
    return firstLong(sha1(text.append(clusterToken).toString().getBytes(StandardCharsets.UTF_8)));
  }

  /**
   * Returns the id of a member that is added to a running cluster.
   *
   * @param unixSeconds present time, so that the same URLs give a new id each time
   */
  public static long addedMemberId(List<URI> peerUrls, long unixSeconds) {
    return memberId(peerUrls, Long.toString(unixSeconds));
  }

  /** Returns the id of a cluster with these first members. */
  public static long clusterId(Collection<Long> memberIds) {
    ByteBuffer ids = ByteBuffer.allocate(memberIds.size() * Long.BYTES);
    memberIds.stream().sorted(Long::compareUnsigned).forEach(ids::putLong);
    return firstLong(sha1(ids.array()));
  }

  /**
   * Returns the id of a cluster that begins with the contents of a backup. It depends on the backup
   * too, so that members with different contents are strangers to each other.
   */
  public static long restoredClusterId(Collection<Long> memberIds, long backup) {
    return firstLong(
        sha1(
            ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(clusterId(memberIds))
                .putLong(backup)
                .array()));
  }

  /**
   * Returns the id of a cluster whose log begins after a position in the log of another one. It
   * depends on the position too: Raft takes a founder with a later position for one that has more
   * of the same log, although the contents may be equal and the logs have nothing in common.
   *
   * @param contents hash of the contents with which the founders begin
   * @param index log index of the last entry in these contents
   * @param term term of that entry
   */
  public static long restoredClusterId(
      Collection<Long> memberIds, long contents, long index, long term) {
    return firstLong(
        sha1(
            ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(restoredClusterId(memberIds, contents))
                .putLong(index)
                .putLong(term)
                .array()));
  }

  /** Formats an id like etcdctl and the logs. */
  public static String hex(long id) {
    return Long.toHexString(id);
  }

  private static long firstLong(byte[] digest) {
    return ByteBuffer.wrap(digest).getLong();
  }

  private static byte[] sha1(byte[] bytes) {
    try {
      // For compatibility with etcd's ids, not for security.
      return MessageDigest.getInstance("SHA-1").digest(bytes);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-1", e);
    }
  }
}
