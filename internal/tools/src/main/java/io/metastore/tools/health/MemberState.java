package io.metastore.tools.health;

import io.metastore.core.message.ClusterReport.Entry;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberReport;
import io.metastore.core.message.StatusResponse;
import io.metastore.protocol.Obstacle;
import io.metastore.protocol.StatusTexts;
import org.jspecify.annotations.Nullable;

/**
 * All that is known of one member (ADR 100). Its figures are from one answer.
 *
 * @param committed the highest committed index that a member had reported by then
 * @param urlFailure null unless a command has called the member in vain
 */
public record MemberState(
    Entry entry, Contact contact, long committed, @Nullable UrlFailure urlFailure) {
  /** Whom a member answers. */
  public enum Contact {
    /** The reporting member. In etcd, which has none, the command. */
    UP,
    /** Only the command, and a second sign shows a partition. */
    CUT_OFF,
    /** Only the command. It may just have been too busy for the report. */
    UNCHECKED,
    /** Not the command, and no member has asked it. It may be well. */
    UNKNOWN,
    /** Nobody. */
    DOWN
  }

  /**
   * Why a command has no answer from a client URL.
   *
   * @param named true if the user has named the URL as an endpoint
   */
  public record UrlFailure(String reason, Obstacle obstacle, boolean named) {}

  /** Returns true if a member with this status cannot serve for lack of its leader. */
  public static boolean lacksLeader(StatusResponse status) {
    return status.getLeader() == 0 || status.getErrorsList().contains(StatusTexts.LAGGING);
  }

  /** Returns the name of a member, or its id if it has never started. */
  public static String nameOf(Member member) {
    return member.getName().isEmpty() ? Long.toHexString(member.getID()) : member.getName();
  }

  public String name() {
    return nameOf(member());
  }

  public Member member() {
    return entry.getMember();
  }

  /** Returns the member's report, which is empty if it has made none. */
  public MemberReport report() {
    return entry.getReport();
  }

  public StatusResponse status() {
    return report().getStatus();
  }

  public boolean answers() {
    return contact != Contact.DOWN && contact != Contact.UNKNOWN;
  }

  public boolean votes() {
    return !member().getIsLearner();
  }

  public boolean isReplica() {
    return member().getMetastoreReplica();
  }

  /** An embedded member without a client port has no URLs, and reports no version. */
  boolean isServer() {
    return member().getClientURLsCount() > 0 || !report().getVersion().isEmpty();
  }

  /** Returns the number of committed log entries that the member has not applied. */
  public long lag() {
    return Math.max(0, committed - status().getRaftAppliedIndex());
  }
}
