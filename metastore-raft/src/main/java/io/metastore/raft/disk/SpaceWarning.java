package io.metastore.raft.disk;

import io.metastore.protocol.Diagnosis;
import io.metastore.protocol.logging.LogLine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warning of a disk that is running out of space, repeated while it lasts. Belongs to one task. */
public final class SpaceWarning {
  private static final Logger LOG = LoggerFactory.getLogger(SpaceWarning.class);

  static final Duration INTERVAL = Duration.ofMinutes(10);

  private final String name;
  private long dueNanos;

  /** Creates the warning of the member with this name. */
  public SpaceWarning(String name, long nowNanos) {
    this.name = name;
    this.dueNanos = nowNanos;
  }

  /** Logs the warning if it is due, and returns true then. */
  public boolean update(List<DiskSpace> disks, long nowNanos) {
    Optional<DiskSpace> low =
        disks.stream().filter(disk -> disk.freeBytes() < disk.warningBytes()).findFirst();
    if (low.isEmpty() || nowNanos - dueNanos < 0) {
      return false;
    }
    dueNanos = nowNanos + INTERVAL.toNanos();
    describe(LogLine.warn(LOG).asEvent().addKeyValue("name", name), low.get())
        .log(
            "the disk is running out of space, puts are refused below the reserve. "
                + Diagnosis.MAKE_ROOM);
    return true;
  }

  static LogLine describe(LogLine line, DiskSpace disk) {
    return line.addKeyValue("path", disk.path())
        .addKeyValue("free-mb", disk.freeBytes() >> 20)
        .addKeyValue("reserve-mb", disk.reserveBytes() >> 20)
        .addKeyValue("size-mb", disk.totalBytes() >> 20);
  }
}
