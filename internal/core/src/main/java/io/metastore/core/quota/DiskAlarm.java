package io.metastore.core.quota;

import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.AlarmType;
import io.metastore.protocol.DiskAlarmIds;

/**
 * NOSPACE alarm for a member's disk. It is an ordinary alarm, which every release applies alike,
 * but for an id that no member has ({@link DiskAlarmIds}). So it can end by itself while an alarm
 * of the quota or of an operator stays.
 */
public final class DiskAlarm {
  private DiskAlarm() {}

  /** Returns the alarm for the disk of a member. */
  public static AlarmMember of(long memberId) {
    return AlarmMember.newBuilder()
        .setAlarm(AlarmType.NOSPACE)
        .setMemberID(DiskAlarmIds.of(memberId))
        .build();
  }

  /** Returns true if an alarm is for the disk of some member. */
  public static boolean matches(AlarmMember alarm) {
    return alarm.equals(of(alarm.getMemberID()));
  }
}
