package io.metastore.protocol;

/**
 * Ids of the NOSPACE alarms of disks: {@code d15cf011} and the last eight hexadecimal digits of the
 * member's id.
 */
public final class DiskAlarmIds {
  private static final int PREFIX = 0xd15cf011;

  private DiskAlarmIds() {}

  /** Returns the id of the alarm for the disk of a member. */
  public static long of(long memberId) {
    return (long) PREFIX << Integer.SIZE | Integer.toUnsignedLong((int) memberId);
  }
}
