package io.metastore.backup;

import io.metastore.protocol.file.SteadyStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Temporary file beside the data of a running member. It has no name after it is created, so that
 * nothing is left of it, whatever happens to the process. It leaves {@link DiskRoom} to the member.
 * A slow reader may keep it for long, so it is discarded if the member needs its room later. Reads
 * and writes then fail with a {@link java.nio.channels.ClosedChannelException}.
 *
 * <p>It is written to its end first, and read afterwards. Belongs to one thread at a time.
 */
public final class TemporaryFile extends OutputStream {
  private final DiskLoan loan;
  private final DiskRoom room;
  private final FileChannel file;
  private final SteadyStream stream;
  private long size;

  private TemporaryFile(Path directory, FileChannel file) {
    this.room = new DiskRoom(directory);
    this.loan = DiskLoan.open(directory, file);
    this.file = file;
    this.stream = new SteadyStream(file);
  }

  /** Creates an empty file in a directory, which exists. */
  public static TemporaryFile in(Path directory) throws IOException {
    return new TemporaryFile(
        directory,
        FileChannel.open(
            Files.createTempFile(directory, "backup", null),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE));
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  /**
   * Appends bytes.
   *
   * @throws IOException if the disk fails, or would have too little room for others
   */
  @Override
  public void write(byte[] from, int offset, int length) throws IOException {
    room.take(length);
    stream.write(from, offset, length);
    size += length;
  }

  /** Returns the number of bytes in the file. */
  public long size() {
    return size;
  }

  /** Returns the file for reading at any position. */
  public FileChannel channel() {
    return file;
  }

  @Override
  public void close() throws IOException {
    loan.close();
  }
}
