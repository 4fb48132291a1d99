package io.metastore.backup.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * Stream that counts the bytes that are read from it, and copies them to an output. Closing it has
 * no effect. Belongs to one thread.
 */
public final class CopyingStream extends InputStream {
  private final InputStream in;
  private final OutputStream copy;
  private long bytes;

  /** Creates a stream that reads from another one. */
  public CopyingStream(InputStream in, OutputStream copy) {
    this.in = in;
    this.copy = copy;
  }

  /** Returns a stream without a copy. */
  static CopyingStream counting(InputStream in) {
    return new CopyingStream(in, OutputStream.nullOutputStream());
  }

  /** Returns the number of bytes that were read. */
  long bytes() {
    return bytes;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] to, int offset, int length) throws IOException {
    int read = in.read(to, offset, length);
    if (read > 0) {
      copy.write(to, offset, read);
      bytes += read;
    }
    return read;
  }
}
