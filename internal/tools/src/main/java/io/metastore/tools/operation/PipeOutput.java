package io.metastore.tools.operation;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Stream that gets a snapshot. Its last bytes are held back until {@link #complete}, so that no
 * reader accepts the output of a command that has failed. Belongs to one thread.
 */
public final class PipeOutput extends OutputStream {
  /** More than the hash of etcd's format, because a reader can be told to do without that hash. */
  private static final int HELD_BYTES = 64;

  private final String name;
  private final OutputStream out;
  private final boolean isFile;
  private final byte[] buffer = new byte[128 << 10];
  private int buffered;
  private long bytes;

  PipeOutput(String name, OutputStream out, boolean isFile) {
    this.name = name;
    this.out = out;
    this.isFile = isFile;
  }

  /** Returns the number of bytes that were written. */
  public long bytes() {
    return bytes;
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] from, int offset, int length) throws IOException {
    for (int done = 0; done < length; ) {
      if (buffered == buffer.length) {
        send(buffered - HELD_BYTES);
      }
      int part = Math.min(length - done, buffer.length - buffered);
      System.arraycopy(from, offset + done, buffer, buffered, part);
      buffered += part;
      done += part;
    }
    bytes += length;
  }

  private void send(int count) throws IOException {
    try {
      out.write(buffer, 0, count);
      out.flush();
    } catch (IOException e) {
      throw incomplete(e);
    }
    buffered -= count;
    System.arraycopy(buffer, count, buffer, 0, buffered);
  }

  /** Writes the end of the snapshot. If the stream is redirected to a file, syncs that file. */
  public void complete() throws IOException {
    send(buffered);
    if (isFile && out instanceof FileOutputStream file) {
      try {
        file.getChannel().force(true);
      } catch (IOException e) {
        throw incomplete(e);
      }
    }
  }

  private IOException incomplete(IOException cause) {
    return new IOException(
        name + " has not taken the whole snapshot: " + cause.getMessage(), cause);
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
