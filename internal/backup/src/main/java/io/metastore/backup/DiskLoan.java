package io.metastore.backup;

import io.metastore.protocol.logging.LogLine;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Disk space that a backup holds by a temporary file, a checkpoint or a view. The loan is closed
 * when the free space falls near a member's {@link DiskReserve}. A loan that begins there stays, so
 * that a full member can be saved.
 *
 * <p>Thread-safe.
 */
public final class DiskLoan implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(DiskLoan.class);
  private static final Set<DiskLoan> OPEN = ConcurrentHashMap.newKeySet();

  private final DiskRoom room;
  private final Closeable holder;
  private final ReentrantLock closing = new ReentrantLock();

  private DiskLoan(DiskRoom room, Closeable holder) {
    this.room = room;
    this.holder = holder;
  }

  /**
   * Opens a loan on the disk with a directory.
   *
   * @param holder closed with the loan, on any thread and perhaps twice
   */
  public static DiskLoan open(Path directory, Closeable holder) {
    DiskLoan loan = new DiskLoan(new DiskRoom(directory), holder);
    if (!loan.room.isNeededOn(DiskReserve.deviceOf(directory))) {
      OPEN.add(loan);
    }
    return loan;
  }

  /** Closes loans on a file system for as long as their room is needed. */
  static void giveWayOn(long device) {
    for (DiskLoan loan : List.copyOf(OPEN)) {
      if (loan.room.isNeededOn(device) && OPEN.remove(loan)) {
        LogLine.warn(LOG)
            .addKeyValue("because", loan.room.refusal())
            .log("a backup is aborted to free disk space for puts");
        try {
          loan.close();
        } catch (IOException e) {
          LOG.warn("files of a backup cannot be removed", e);
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    OPEN.remove(this);
    closing.lock();
    try {
      holder.close();
    } finally {
      closing.unlock();
    }
  }
}
