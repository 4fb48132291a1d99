package io.metastore.app.cluster;

import java.util.List;
import java.util.stream.IntStream;

/** All kinds of faults, in families of similar ones. Stateless. */
final class FaultKinds {
  static final List<List<FaultRun.Trouble>> FAMILIES =
      List.of(
          List.of(
              MemberFault.KILL_LEADER,
              MemberFault.KILL_FOLLOWER,
              MemberFault.RESTART_LEADER,
              MemberFault.FAR_BEHIND),
          List.of(PipelineFault.KILL_BUSY_LEADER, PipelineFault.PAUSE_BUSY_LEADER),
          List.of(
              MemberFault.KILL_ALL,
              MemberFault.TORN_RECORD,
              DiskFault.FULL_DISK,
              DiskFault.READ_ONLY_DIRECTORY,
              LineFault.KILL_AT_LINE),
          List.of(
              MemberFault.PAUSE_LEADER,
              MemberFault.PAUSE_FOLLOWER,
              MemberFault.PAUSE_ALL,
              ClockFault.CLOCK_JUMPS),
          List.of(
              MemberFault.CUT_LEADER,
              MemberFault.SILENCE_LEADER,
              MemberFault.SILENCE_FOLLOWER,
              MemberFault.CUT_ONE_WAY,
              MemberFault.DELAY,
              ClientFault.CUT_CLIENTS,
              ClientFault.SILENCE_CLIENTS),
          List.of(NetworkFault.values()),
          StallFault.all(),
          List.of(
              MembershipFault.COME_AND_GO,
              MembershipFault.LEADER_REMOVED,
              MembershipFault.REPLACED,
              MembershipFault.TWO_OF_FIVE_LOST));

  /** Faults that take too long for a developer's build. */
  static final List<FaultRun.Trouble> LONG =
      List.of(MembershipFault.TWO_OF_FIVE_LOST, MemberFault.FAR_BEHIND, LineFault.KILL_AT_LINE);

  private FaultKinds() {}

  /**
   * Returns one fault of each family. Consecutive rotations go through each family in turn.
   *
   * @param opposite true to be half of each family ahead, so that two tests share the work
   */
  static List<FaultRun.Trouble> of(long rotation, boolean opposite) {
    return FAMILIES.stream()
        .map(
            family ->
                family.get(
                    Math.floorMod(rotation + (opposite ? family.size() / 2 : 0), family.size())))
        .toList();
  }

  /** Returns one fault of every second family. Two consecutive rotations have all families. */
  static List<FaultRun.Trouble> halfOf(long rotation) {
    List<FaultRun.Trouble> all = of(Math.floorDiv(rotation, 2), false);
    return IntStream.range(0, all.size())
        .filter(family -> family % 2 == Math.floorMod(rotation, 2))
        .mapToObj(all::get)
        .toList();
  }
}
