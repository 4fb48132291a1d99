package io.metastore.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Free space below which a running member has puts refused (ADR 12). A disk belongs to no single
 * member, so every backup in this process leaves the reserves of all its members alone.
 *
 * <p>Thread-safe.
 */
public final class DiskReserve implements AutoCloseable {
  private static final Set<DiskReserve> OPEN = ConcurrentHashMap.newKeySet();

  /** Device of all folders that do not tell theirs. */
  private static final long UNKNOWN_DEVICE = -1;

  private final long device;
  private volatile long bytes;

  private DiskReserve(long device) {
    this.device = device;
  }

  /** Opens an empty reserve on the disk with a folder. */
  public static DiskReserve open(Path folder) {
    DiskReserve reserve = new DiskReserve(deviceOf(folder));
    OPEN.add(reserve);
    return reserve;
  }

  /** Sets the size of the reserve, and ends backups if their room is needed for it. */
  public void keep(long reserveBytes) {
    bytes = reserveBytes;
    DiskLoan.giveWayOn(device);
  }

  /** Returns the number of the file system with a folder. */
  static long deviceOf(Path folder) {
    try {
      return (Long) Files.getAttribute(folder, "unix:dev");
    } catch (IOException | UnsupportedOperationException e) {
      return UNKNOWN_DEVICE;
    }
  }

  /** Returns the largest reserve on a file system; 0 if no member of this process uses it. */
  static long bytesOn(long device) {
    return OPEN.stream()
        .filter(reserve -> reserve.device == device)
        .mapToLong(reserve -> reserve.bytes)
        .max()
        .orElse(0);
  }

  @Override
  public void close() {
    OPEN.remove(this);
  }
}
