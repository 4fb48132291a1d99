package io.metastore.api;

import java.util.List;

/**
 * State of the member that answers. Ids are unsigned 64-bit numbers. Immutable.
 *
 * @param member identity of the member
 * @param revision the store's current revision
 * @param raft position of the member in the replicated log
 * @param sizes size of the member's store
 * @param errors problems of the member as text: raised alarms, a missing leader
 */
public record Status(Member member, long revision, Raft raft, Sizes sizes, List<String> errors) {
  /** Copies the list. */
  public Status {
    errors = List.copyOf(errors);
  }

  /**
   * Identity of a member.
   *
   * @param id id of the member
   * @param clusterId id of its cluster
   * @param version version of the etcd API that the member supports
   * @param learner true for a member without a vote
   */
  public record Member(long id, long clusterId, String version, boolean learner) {}

  /**
   * Position of a member in the Raft log.
   *
   * @param leaderId id of the leader as far as the member knows, 0 for none
   * @param term current term
   * @param committedIndex highest committed index
   * @param appliedIndex highest applied index
   */
  public record Raft(long leaderId, long term, long committedIndex, long appliedIndex) {}

  /**
   * Size of a store in bytes.
   *
   * @param totalBytes size of the store
   * @param inUseBytes the part of {@code totalBytes} that holds data
   */
  public record Sizes(long totalBytes, long inUseBytes) {}
}
