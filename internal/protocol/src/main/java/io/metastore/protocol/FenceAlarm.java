package io.metastore.protocol;

/** The CORRUPT alarm with which a migration makes its source refuse changes. */
public final class FenceAlarm {
  /** Id of the alarm, which is no member's: the letters "MIGRATE" as a number. */
  public static final long ID = 0x4d_49_47_52_41_54_45L;

  private FenceAlarm() {}
}
