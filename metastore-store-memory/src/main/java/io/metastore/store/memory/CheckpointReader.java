package io.metastore.store.memory;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageException;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reader and verifier of a {@linkplain CheckpointFormat checkpoint file}. Not thread-safe. */
final class CheckpointReader {
  /** Advice for a member of a cluster, whose peers have the lost data, and for a single server. */
  static final String DAMAGE_ADVICE =
      "; replace this member by an empty one, which its peers fill, or restore a backup";

  private static final Pattern RELEASE = Pattern.compile("release=(\\p{Graph}+)\n");
  private static final int RELEASE_BYTES_MAX = 128;

  /** Number of the edit that fills the trees. No commit has it, so none changes them in place. */
  private static final long LOADING_EDIT = -1;

  private static final Map<String, Keyspace> KEYSPACES = new HashMap<>();

  static {
    for (Keyspace keyspace : Keyspace.values()) {
      KEYSPACES.put(keyspace.name(), keyspace);
    }
  }

  private final Path file;
  private final DataInputStream in;
  private final long fileBytes;
  private final boolean keepsEntries;
  private final Map<Keyspace, byte[]> lastKeys = new EnumMap<>(Keyspace.class);
  private final ContentsEdit contents = new ContentsEdit(Contents.empty(), LOADING_EDIT);
  private byte[] buffer = new byte[CheckpointFormat.BLOCK_BYTES];
  private int blocks;
  private long entries;

  private CheckpointReader(Path file, FileInputStream in, boolean keepsEntries) throws IOException {
    this.keepsEntries = keepsEntries;
    this.file = file;
    // No buffer below: the file is read in whole blocks.
    this.in = new DataInputStream(in);
    // Not by the stream's channel: an interrupt of the calling thread would close it.
    this.fileBytes = Files.size(file);
  }

  /**
   * Reads a whole checkpoint file.
   *
   * @throws StorageException when the file cannot be read or is damaged
   */
  static Contents read(Path file) {
    return open(file, true);
  }

  /** Checks a file like {@link #read(Path)}, without the memory for its contents. */
  static void verify(Path file) {
    var _ = open(file, false);
  }

  private static Contents open(Path file, boolean keepsEntries) {
    try (FileInputStream in = new FileInputStream(file.toFile())) {
      return new CheckpointReader(file, in, keepsEntries).readAll();
    } catch (EOFException | BufferUnderflowException e) {
      throw damaged(file, "the file is truncated", e);
    } catch (IOException e) {
      throw new StorageException("cannot read " + file + " (" + e + "); check the disk", e);
    }
  }

  private Contents readAll() throws IOException {
    long magic = in.readLong();
    if (magic > CheckpointFormat.MAGIC && magic <= (CheckpointFormat.MAGIC | 0xFF)) {
      Matcher release =
          RELEASE.matcher(new String(in.readNBytes(RELEASE_BYTES_MAX), StandardCharsets.US_ASCII));
      throw StorageException.newerFormat(
          file + " has format " + (magic & 0xFF), release.lookingAt() ? release.group(1) : "");
    }
    if (magic != CheckpointFormat.MAGIC) {
      throw damaged(file, "it is not a checkpoint file", null);
    }
    while (readBlock()) {
      blocks++;
    }
    if (in.read() >= 0) {
      throw damaged(file, "it has data after its end block", null);
    }
    return new Contents(contents.done().trees(), 0);
  }

  // Returns false at the end block.
  private boolean readBlock() throws IOException {
    int length = in.readInt();
    int checksum = in.readInt();
    // Checked first: a damaged length could ask for more memory than there is.
    if (length < 0 || length > fileBytes) {
      throw damaged(file, "block " + blocks + " has an impossible length", null);
    }
    if (length > buffer.length) {
      buffer = new byte[length];
    }
    in.readFully(buffer, 0, length);
    if (CheckpointFormat.checksum(blocks, buffer, 0, length) != checksum) {
      throw damaged(file, "the checksum of block " + blocks + " does not match", null);
    }
    ByteBuffer body = ByteBuffer.wrap(buffer, 0, length);
    byte[] name = bytes(body, body.get());
    int blockEntries = body.getInt();
    if (name.length == 0) {
      checkCount(body.getLong());
      return false;
    }
    if (keepsEntries) {
      readEntries(keyspace(name), body, blockEntries);
    }
    entries += blockEntries;
    return true;
  }

  private void readEntries(Keyspace keyspace, ByteBuffer body, int count) {
    for (int i = 0; i < count; i++) {
      int keyBytes = body.getInt();
      int valueBytes = body.getInt();
      byte[] key = bytes(body, keyBytes);
      contents.put(keyspace, key, bytes(body, valueBytes));
      byte[] last = lastKeys.put(keyspace, key);
      if (last != null && Arrays.compareUnsigned(last, key) >= 0) {
        throw damaged(file, "the keys of block " + blocks + " are out of order", null);
      }
    }
    if (body.hasRemaining()) {
      throw damaged(file, "block " + blocks + " has data after its entries", null);
    }
  }

  private Keyspace keyspace(byte[] name) {
    String text = new String(name, StandardCharsets.US_ASCII);
    Keyspace keyspace = KEYSPACES.get(text);
    if (keyspace == null) {
      throw StorageException.newerFormat(file + " has keyspace " + text, "");
    }
    return keyspace;
  }

  private void checkCount(long expected) {
    if (expected != entries) {
      throw damaged(file, "it has " + entries + " entries, not " + expected, null);
    }
  }

  private static byte[] bytes(ByteBuffer from, int length) {
    if (length < 0 || length > from.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[length];
    from.get(bytes);
    return bytes;
  }

  private static StorageException damaged(Path file, String what, @Nullable Throwable cause) {
    String message = file + " is damaged: " + what + DAMAGE_ADVICE;
    return StorageException.damage(message, cause);
  }
}
