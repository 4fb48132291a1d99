package io.metastore.raft.directory;

import io.metastore.api.file.ClosedFolders;
import io.metastore.api.storage.StorageException;
import io.metastore.core.task.Signals;
import io.metastore.core.task.TaskScope;
import io.metastore.core.task.Ticks;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.options.FileErrors;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * File with the index of a committed entry that is on this member's disk. If the log ends before
 * that entry, it has lost acknowledged entries. The log alone does not show that, because it may
 * end like a shorter log.
 *
 * <p>The first index is forced to the disk before its entry is applied. Later ones are written at
 * most ten times a second and not forced, so that no proposal waits for them. A replica also calls
 * {@link #flush} for each index. After a power failure the file may therefore have an older index.
 * It cannot be torn, because it lies within one sector. A damaged file counts as missing.
 *
 * <p>Thread-safe. Closing twice is harmless.
 */
public final class LogMark implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LogMark.class);

  /** Index before the first committed entry. */
  public static final long NONE = -1;

  private static final int BYTES = 2 * Long.BYTES;
  private static final Duration INTERVAL = Duration.ofMillis(100);

  private final Path file;
  private final Semaphore due = new Signals();
  private final ReentrantLock writing = new ReentrantLock();
  // Written by the one thread that reports commits, in order.
  private volatile long committed = NONE;
  // Index in the file. Written under the lock.
  private volatile long written;

  private LogMark(Path file, long written) {
    this.file = file;
    this.written = written;
  }

  /** Reads the file, if it exists. */
  public static LogMark open(Path file) throws IOException {
    if (!Files.exists(file)) {
      return new LogMark(file, NONE);
    }
    byte[] content = Files.readAllBytes(file);
    if (content.length != BYTES
        || !Arrays.equals(content, encoded(ByteBuffer.wrap(content).getLong()))) {
      LogLine.warn(LOG).addKeyValue("file", file).log("damaged log mark ignored");
      return new LogMark(file, NONE);
    }
    return new LogMark(file, ByteBuffer.wrap(content).getLong());
  }

  private static byte[] encoded(long index) {
    ByteBuffer content = ByteBuffer.allocate(BYTES).putLong(index);
    CRC32C checksum = new CRC32C();
    checksum.update(content.array(), 0, Long.BYTES);
    return content.putLong(checksum.getValue()).array();
  }

  /** Returns the index in the file, or {@link #NONE}. */
  public long index() {
    return written;
  }

  /**
   * Called before committed entries are applied, with the index of the last one.
   *
   * @throws StorageException if the first index cannot be written
   */
  public void committed(long index) {
    committed = index;
    if (written == NONE) {
      write(true);
    } else if (index > written && due.availablePermits() == 0) {
      due.release();
    }
  }

  /** Writes new indexes, at most one in each interval, until it is interrupted. */
  public void writeLoop() throws InterruptedException {
    while (true) {
      due.acquire();
      write(false);
      TaskScope.pause(Ticks.untilNext(INTERVAL));
    }
  }

  private void write(boolean force) {
    writing.lock();
    // Not a FileChannel, which an interrupt would close.
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      // After a restart, entries that the file already covers are committed again.
      long index = Math.max(committed, written);
      out.write(encoded(index));
      if (force) {
        out.getFD().sync();
        ClosedFolders.close(file);
      }
      written = index;
    } catch (IOException e) {
      throw new StorageException(
          "cannot write " + file + " (" + FileErrors.describe(e) + "); free space on the disk", e);
    } finally {
      writing.unlock();
    }
  }

  /** Writes the last index. */
  @Override
  public void close() {
    flush();
  }

  /** Writes the last index now, so that it survives the end of the process. */
  public void flush() {
    if (committed > written) {
      write(false);
    }
  }
}
