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
final class FileRun implements EntryCursor {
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
  private boolean valueRead = true;

  FileRun(FileChannel file, long start, long end, int bufferBytes) {
    this.file = file;
    this.position = start;
    this.end = end;
    this.buffer = ByteBuffer.allocate(bufferBytes).flip();
  }

  @Override
  public boolean next() throws IOException {
    if (!valueRead) {
      skip(storedBytes);
    }
    if (position == end && !buffer.hasRemaining()) {
      return false;
    }
    fill(header);
    ByteBuffer lengths = ByteBuffer.wrap(header);
    key = new byte[lengths.getInt()];
    valueBytes = lengths.getInt();
    storedBytes = lengths.getInt();
    fill(key);
    valueRead = false;
    return true;
  }

  @Override
  public byte[] key() {
    return key;
  }

  @Override
  public int valueBytes() {
    return valueBytes;
  }

  @Override
  public byte[] value() throws IOException {
    byte[] value = new byte[storedBytes];
    fill(value);
    valueRead = true;
    return value;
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
