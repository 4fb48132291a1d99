package io.metastore.core.backup;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;

/**
 * Guard of the free room on a disk that a backup may share with a member. The backup ends before
 * the disk is full, because a member stops then. Belongs to one thread at a time.
 */
public final class DiskRoom {
  /** Room that is left to others; on a small disk, a tenth of it. */
  private static final long LEFT_BYTES = 1L << 30;

  private static final int PART_OF_SMALL_DISK = 10;

  /** Bytes between two looks at the disk. */
  private static final long LOOK_BYTES = 32L << 20;

  private final Path directory;
  private long written;
  private long nextLook;

  /** Creates a guard of the disk with a directory. */
  public DiskRoom(Path directory) {
    this.directory = directory;
  }

  /**
   * Called before bytes are written.
   *
   * @throws IOException if they would leave too little room
   */
  public void take(int bytes) throws IOException {
    written += bytes;
    if (written > nextLook) {
      nextLook = written + LOOK_BYTES;
      // Not Files.getFileStore, which fails in some containers. The total is 0 if it is unknown,
      // and for some mounted buckets.
      long total = directory.toFile().getTotalSpace();
      long room = directory.toFile().getUsableSpace();
      if (total > 0 && room < bytes + Math.min(LEFT_BYTES, total / PART_OF_SMALL_DISK)) {
        throw new IOException(
            "no space left for a backup in "
                + directory
                + ": the last "
                + room
                + " bytes are for the members on this disk");
      }
    }
  }

  /** Returns a stream that takes the room for what is written to another one. */
  public OutputStream guard(OutputStream out) {
    return new FilterOutputStream(out) {
      @Override
      public void write(int one) throws IOException {
        take(1);
        out.write(one);
      }

      @Override
      public void write(byte[] from, int offset, int length) throws IOException {
        take(length);
        out.write(from, offset, length);
      }
    };
  }
}
