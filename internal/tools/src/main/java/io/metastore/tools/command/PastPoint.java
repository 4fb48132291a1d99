package io.metastore.tools.command;

import io.metastore.api.Metastore;
import io.metastore.api.error.RefusedException;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.protocol.history.TypedTime;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.CommandOutput;

/** Arguments that are a revision or a time. Digits alone are a revision. Stateless. */
final class PastPoint {
  static final String LABEL = "<revision|time>";

  private PastPoint() {}

  static boolean isRevision(String text) {
    return text.strip().matches("[-+]?\\d+");
  }

  /** Returns the revision of an argument. For a time, a note says which one it is. */
  static long revision(Metastore store, CommandOutput out, String flag, String text, long minimum) {
    if (isRevision(text)) {
      return number(flag, text, minimum);
    }
    TypedTime time = time(text);
    try {
      long revision = store.revisionAt(time.instant());
      out.note(time.describe() + " is revision " + revision + ".");
      return revision;
    } catch (RefusedException e) {
      if (time.zoneAssumed()) {
        out.note("The time is " + time.describe() + ".");
      }
      throw e;
    }
  }

  /** Returns the point of an argument in a backup. A note says how a time is understood. */
  static RestorePoint inBackup(CommandOutput out, String flag, String text) {
    if (isRevision(text)) {
      // The highest number would stand for the end of the backup.
      return RestorePoint.atRevision(Math.min(number(flag, text, 1), Long.MAX_VALUE - 1));
    }
    TypedTime time = time(text);
    out.note("The time is " + time.describe() + ".");
    return RestorePoint.atTime(time.instant());
  }

  private static long number(String flag, String text, long minimum) {
    try {
      return Notation.atLeast(minimum, flag, Long.parseLong(text.strip()));
    } catch (NumberFormatException e) {
      throw CommandFailure.usage(flag + "=" + text + ": is too large for a revision");
    }
  }

  /** Parses a time, by this machine's clock and zone. */
  static TypedTime time(String text) {
    try {
      return TypedTime.parse(text);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage("'" + text + "': " + e.getMessage());
    }
  }
}
