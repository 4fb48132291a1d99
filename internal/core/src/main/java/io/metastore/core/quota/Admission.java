package io.metastore.core.quota;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.AlarmType;
import io.metastore.core.mvcc.StoreState;

/**
 * Rules for raised alarms, mirrors and seals. NOSPACE forbids commands that need space; CORRUPT
 * forbids everything except commands on alarms and logins. A mirror takes changes from its source
 * only. A sealed cluster takes none.
 */
public final class Admission {
  /** Kind of a command, which decides the restrictions that refuse it. */
  public enum Kind {
    /** Change of keys, leases or users. CORRUPT refuses it, and so do a mirror and a seal. */
    CONTENTS,
    /** Command from a mirror's source. CORRUPT refuses it, and so does a seal. */
    MIRRORED,
    /** Command for the cluster itself. CORRUPT refuses it. */
    CLUSTER,
    /** Command that is needed in order to disarm an alarm, or to stop. Nothing refuses it. */
    RECOVERY
  }

  private Admission() {}

  /**
   * Checks a command. The result is the same on every member.
   *
   * @param alarms restrictions, encoded as in {@link StoreState#alarms}
   * @param cost estimated size of the command in bytes; 0 if it is accepted even without space
   * @throws MetastoreException if a restriction forbids the command
   */
  public static void check(int alarms, Kind kind, long cost) {
    if (kind == Kind.RECOVERY) {
      return;
    }
    if (Alarms.isRaised(alarms, AlarmType.CORRUPT)) {
      throw MetastoreException.of(ErrorCode.CORRUPT);
    }
    if ((alarms & StoreState.SEALED) != 0 && kind != Kind.CLUSTER) {
      throw MetastoreException.of(ErrorCode.NO_LEADER);
    }
    if ((alarms & StoreState.MIRROR) != 0 && kind == Kind.CONTENTS) {
      throw MetastoreException.of(ErrorCode.MIRROR);
    }
    if (Alarms.isRaised(alarms, AlarmType.NOSPACE) && cost > 0) {
      throw MetastoreException.of(ErrorCode.NO_SPACE);
    }
  }

  /** Returns true if no restriction forbids a change of the contents that needs no space. */
  public static boolean allowsContents(StoreState state) {
    return !state.isMirror()
        && !state.isSealed()
        && !Alarms.isRaised(state.alarms(), AlarmType.CORRUPT);
  }

  /**
   * Checks a read.
   *
   * @throws MetastoreException if the data may be corrupt, or a part is missing
   */
  public static void checkRead(StoreState state) {
    if (Alarms.isRaised(state.alarms(), AlarmType.CORRUPT)) {
      throw MetastoreException.of(ErrorCode.CORRUPT);
    }
    if (state.isPartial()) {
      throw MetastoreException.of(ErrorCode.MIRROR_INCOMPLETE);
    }
  }
}
