package io.metastore.store.memory;

import io.metastore.api.file.DurableFiles;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writer of a {@linkplain CheckpointFormat checkpoint file}. Not thread-safe. */
final class CheckpointWriter {
  private static final byte[] NO_NAME = new byte[0];

  private final FileOutputStream out;
  private ByteBuffer block = ByteBuffer.allocate(CheckpointFormat.BLOCK_BYTES);
  private byte[] name = NO_NAME;
  private int blockEntries;
  private int blocks;

  private CheckpointWriter(FileOutputStream out) {
    this.out = out;
  }

  /**
   * Replaces {@code file} atomically: after a crash it is the old file or the new one, and once
   * this method has returned it is the new one. A failed write leaves the old file.
   */
  static void write(Contents contents, Path file) throws IOException {
    Path unfinished = LockedDirectory.temporaryFile(file);
    boolean renamed = false;
    // A stream, not a channel: an interrupt of the calling thread would close a channel.
    try {
      try (FileOutputStream out = new FileOutputStream(unfinished.toFile())) {
        new CheckpointWriter(out).write(contents);
        out.getFD().sync();
      }
      DurableFiles.rename(unfinished, file);
      renamed = true;
    } finally {
      if (!renamed) {
        Files.deleteIfExists(unfinished);
      }
    }
    DurableFiles.syncName(file);
  }

  private void write(Contents contents) throws IOException {
    block.putLong(CheckpointFormat.MAGIC);
    flush();
    for (Keyspace keyspace : Keyspace.values()) {
      Tree tree = contents.tree(keyspace);
      if (tree.entries() == 0) {
        // A release that does not know a keyspace refuses a file that names it.
        continue;
      }
      begin(keyspace.name().getBytes(StandardCharsets.US_ASCII));
      TreeCursor cursor = new TreeCursor(tree, KeyRange.all(), ScanDirection.FORWARD);
      while (cursor.next()) {
        add(cursor.key(), cursor.value());
      }
      end();
    }
    begin(NO_NAME);
    block.putLong(contents.entries());
    end();
  }

  private void begin(byte[] keyspaceName) {
    name = keyspaceName;
    blockEntries = 0;
    block.position(CheckpointFormat.BLOCK_HEADER_BYTES);
    block.put((byte) name.length).put(name).putInt(0);
  }

  private void add(byte[] key, byte[] value) throws IOException {
    long needed = (long) CheckpointFormat.ENTRY_HEADER_BYTES + key.length + value.length;
    if (needed > block.remaining()) {
      end();
      begin(name);
      reserve(needed);
    }
    block.putInt(key.length).putInt(value.length).put(key).put(value);
    blockEntries++;
  }

  private void reserve(long needed) throws IOException {
    if (needed > block.remaining()) {
      long capacity = block.position() + needed;
      if (capacity > Integer.MAX_VALUE - 8) {
        throw new IOException(
            "an entry of " + needed + " bytes is too large for a checkpoint file");
      }
      block = ByteBuffer.allocate((int) capacity).put(block.flip());
    }
  }

  private void end() throws IOException {
    int body = CheckpointFormat.BLOCK_HEADER_BYTES;
    int length = block.position() - body;
    block.putInt(body + 1 + name.length, blockEntries);
    block.putInt(0, length);
    block.putInt(4, CheckpointFormat.checksum(blocks++, block.array(), body, length));
    flush();
  }

  private void flush() throws IOException {
    out.write(block.array(), 0, block.position());
    if (block.capacity() > CheckpointFormat.BLOCK_BYTES) {
      block = ByteBuffer.allocate(CheckpointFormat.BLOCK_BYTES);
    }
    block.clear();
  }
}
