package io.metastore.tools.health;

import io.metastore.protocol.Diagnosis;

/**
 * Problem of a cluster or of one member.
 *
 * @param member the id of that member; 0 for the cluster
 * @param label a few words for the member's row
 */
public record Finding(Severity severity, long member, String label, Diagnosis diagnosis) {
  /** Weight of a finding, the greatest first. */
  public enum Severity {
    /** The cluster refuses reads or writes. */
    OUTAGE,
    /** Some clients or the safety of the data suffer now. */
    CRITICAL,
    /** Something has failed, but no client suffers yet. */
    WARNING,
    /** Nothing has failed, and a sound cluster may have this for good. */
    PRECAUTION
  }

  /** Returns a finding about no particular member. */
  public static Finding of(Severity severity, Diagnosis diagnosis) {
    return new Finding(severity, 0, "", diagnosis);
  }

  /** Returns true if clients or the safety of the data suffer now. */
  public boolean isCritical() {
    return severity.compareTo(Severity.CRITICAL) <= 0;
  }
}
