package io.metastore.raft.autopilot;

import io.metastore.raft.autopilot.MemberPolicy.Fitness;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Times for which members have been of no use to the leader. Belongs to one task. */
final class Outages {
  /** A new member gets this many times longer for its first answer, as it must open its store. */
  private static final int ARRIVAL_FACTOR = 4;

  private record Downtime(Duration length, boolean arriving) {}

  private final Duration silenceMin;
  private final Duration replaceAfter;
  private final Map<Long, Downtime> byMember = new HashMap<>();

  Outages(Duration silenceMin, Duration replaceAfter) {
    this.silenceMin = silenceMin;
    this.replaceAfter = replaceAfter;
  }

  /**
   * Adds time to the outage of a member, and returns its condition.
   *
   * @param called false for a new member that the leader does not call yet
   */
  Fitness extend(long member, Duration passed, boolean called) {
    Downtime before = byMember.getOrDefault(member, new Downtime(Duration.ZERO, !called));
    boolean arriving = before.arriving();
    Duration length = before.length().plus(passed);
    byMember.put(member, new Downtime(length, arriving));
    if (length.compareTo(replaceAfter.multipliedBy(arriving ? ARRIVAL_FACTOR : 1)) > 0) {
      return Fitness.GONE;
    }
    // A new leader has not heard anybody yet.
    return arriving || length.compareTo(silenceMin) < 0 ? Fitness.BEHIND : Fitness.SILENT;
  }

  void end(long member) {
    byMember.remove(member);
  }

  /** Forgets all other members. */
  void retain(List<Long> members) {
    byMember.keySet().retainAll(members);
  }
}
