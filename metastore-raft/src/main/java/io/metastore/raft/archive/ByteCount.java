package io.metastore.raft.archive;

import java.io.IOException;
import java.io.OutputStream;

/** Stream that measures a snapshot, and keeps nothing of it. */
final class ByteCount extends OutputStream {
  private long bytes;

  private ByteCount() {}

  /** Returns the size of the snapshot that a writer writes. */
  static long of(SnapshotFiles.Writer snapshot) throws IOException {
    try (ByteCount count = new ByteCount()) {
      snapshot.writeTo(count);
      return count.bytes;
    }
  }

  @Override
  public void write(int one) {
    bytes++;
  }

  @Override
  public void write(byte[] from, int offset, int length) {
    bytes += length;
  }
}
