package io.metastore.backup;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;

/**
 * Guard of the free room on a disk that a backup may share with a member. The backup ends a margin
 * above the member's {@link DiskReserve}, so that it causes no alarm. One thread at a time takes
 * room.
 */
public final class DiskRoom {
  /** Room for the writes that go on during a backup; on a small disk, a tenth of it. */
  private static final long MARGIN_BYTES = 1L << 30;

  private static final int PART_OF_SMALL_DISK = 10;

  /** All backups that run at once take only a small part of the margin between their looks. */
  private static final int LOOKS_PER_MARGIN = 32;

  private final Path directory;
  private final long device;
  // 0 if the size of the disk is unknown, as for some mounted buckets.
  private final long marginBytes;
  private long written;
  private long nextLook;

  /** Creates a guard of the disk with a directory, which exists. */
  public DiskRoom(Path directory) {
    this.directory = directory;
    device = DiskReserve.deviceOf(directory);
    // Not Files.getFileStore, which fails in some containers.
    marginBytes = Math.min(MARGIN_BYTES, directory.toFile().getTotalSpace() / PART_OF_SMALL_DISK);
  }

  /**
   * Called before bytes are written.
   *
   * @throws NoRoomException if they would leave too little room
   */
  public void take(long bytes) throws NoRoomException {
    written += bytes;
    if (marginBytes > 0 && written > nextLook) {
      nextLook = written + marginBytes / LOOKS_PER_MARGIN;
      if (lackingBytes(bytes) > 0) {
        throw new NoRoomException(refusal(), written);
      }
    }
  }

  /** Returns how much must be freed before some bytes fit; 0 if they fit, or that is unknown. */
  public long lackingBytes(long bytes) {
    return marginBytes == 0 ? 0 : Math.max(0, bytes + marginBytes - bytesAboveReserve());
  }

  /** Returns the number of bytes that could be taken now. */
  public long freeBytes() {
    return Math.max(0, bytesAboveReserve() - marginBytes);
  }

  /** Returns true if a member of this process uses the disk. */
  public boolean isShared() {
    return DiskReserve.bytesOn(device) > 0;
  }

  /** Returns true if the room is on a file system, and others have used up half of the margin. */
  boolean isNeededOn(long fileSystem) {
    return device == fileSystem && bytesAboveReserve() < marginBytes / 2;
  }

  private long bytesAboveReserve() {
    return directory.toFile().getUsableSpace() - DiskReserve.bytesOn(device);
  }

  /** Returns the reason why a backup ends, in words. */
  String refusal() {
    return "no space left for a backup in "
        + directory
        + ": the last "
        + (DiskReserve.bytesOn(device) + marginBytes)
        + " bytes are reserved for the members on this disk";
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
