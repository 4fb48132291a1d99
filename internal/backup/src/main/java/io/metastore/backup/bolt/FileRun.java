package io.metastore.backup.bolt;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * Run of an {@link EntrySorter}: sorted entries in a part of its file. An entry consists of the
 * lengths of the key, the value and what is stored for the value, four bytes each, the key and
 * those stored bytes.
 *
 * <p>Several runs read one file, each with a buffer of its own. Belongs to one thread.
 */
final class FileRun {
  private static final int HEADER_BYTES = 3 * Integer.BYTES;

  private final FileChannel file;
  private final long end;
  private final ByteBuffer buffer;
  private final byte[] header = new byte[HEADER_BYTES];
  // Position in the file after the buffer's contents.
  private long position;
  private byte[] key = {};
  private int valueBytes;
  private int storedBytes;

  /** Opens a run at its first entry. No run is empty. */
  FileRun(FileChannel file, long start, long end, int bufferBytes) throws IOException {
    this.file = file;
    this.position = start;
    this.end = end;
    this.buffer = ByteBuffer.allocate(bufferBytes).flip();
    var _ = next();
  }

  /** Reads the next key, after the current entry was taken. Returns false if there is none. */
  boolean next() throws IOException {
    if (position == end && !buffer.hasRemaining()) {
      return false;
    }
    fill(header);
    ByteBuffer lengths = ByteBuffer.wrap(header);
    key = new byte[lengths.getInt()];
    valueBytes = lengths.getInt();
    storedBytes = lengths.getInt();
    fill(key);
    return true;
  }

  byte[] key() {
    return key;
  }

  /** Returns the current entry. Its value is read only now, so a merge holds one at a time. */
  Element take(boolean withValue) throws IOException {
    if (!withValue) {
      skip(storedBytes);
      return Element.sized(key, valueBytes);
    }
    byte[] value = new byte[storedBytes];
    fill(value);
    return new Element(0, key, valueBytes, value);
  }

  private void fill(byte[] to) throws IOException {
    int done = 0;
    while (done < to.length) {
      if (!buffer.hasRemaining()) {
        load();
      }
      int part = Math.min(to.length - done, buffer.remaining());
      buffer.get(to, done, part);
      done += part;
    }
  }

  private void load() throws IOException {
    buffer.clear().limit((int) Math.min(buffer.capacity(), end - position));
    int read = file.read(buffer, position);
    if (read <= 0) {
      throw new EOFException("a temporary file was truncated at byte " + position);
    }
    position += read;
    buffer.flip();
  }

  private void skip(int bytes) {
    int buffered = Math.min(bytes, buffer.remaining());
    buffer.position(buffer.position() + buffered);
    position += bytes - buffered;
  }
}
