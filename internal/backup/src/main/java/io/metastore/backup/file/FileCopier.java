package io.metastore.backup.file;

import io.metastore.api.destination.ColdFileException;
import io.metastore.backup.BackupException;
import io.metastore.backup.checkpoint.CheckpointFolder;
import io.metastore.backup.location.Location;
import io.metastore.core.message.CheckpointEntry;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/** Copier of the files of a checkpoint, which checks them on the way. Belongs to one thread. */
public final class FileCopier {
  /** Beginning of the names of the files that the snapshots of a series share. */
  public static final String SHARED = "file-";

  private final byte[] buffer = new byte[256 << 10];

  /** Receiver of files. */
  @FunctionalInterface
  public interface Receiver {
    /** Returns a stream for a file of the checkpoint, which the caller closes. */
    OutputStream open(String name) throws IOException;
  }

  /** Returns the name of a file in a series. It depends only on the contents. */
  public static String sharedName(CheckpointEntry entry) {
    return SHARED + HexFormat.of().formatHex(entry.getSha256().toByteArray());
  }

  /** Copies a file of a checkpoint to a stream, and returns its CRC-32C. */
  public int send(CheckpointFolder folder, CheckpointEntry entry, OutputStream out)
      throws IOException {
    Location file = Location.ofFile(folder.resolve(entry.getName()));
    try (InputStream in = file.read()) {
      return copy(file, in, entry, out);
    }
  }

  /** Reads the next file of a backup, and the checksum after it. */
  void readAppended(Location backup, InputStream in, CheckpointEntry entry, Receiver receiver)
      throws IOException {
    try (OutputStream out = receiver.open(entry.getName())) {
      if (!Arrays.equals(encoded(copy(backup, in, entry, out)), in.readNBytes(Integer.BYTES))) {
        throw damaged(backup, entry);
      }
    }
  }

  /**
   * Reads a file of a series.
   *
   * @throws BackupException if it is damaged, missing or in cold storage
   */
  public void readShared(Location file, CheckpointEntry entry, Receiver receiver)
      throws IOException {
    try (InputStream in = openShared(file);
        OutputStream out = receiver.open(entry.getName())) {
      if (copy(file, in, entry, out) != entry.getCrc() || in.read() >= 0) {
        throw damaged(file, entry);
      }
    }
  }

  private static InputStream openShared(Location file) throws IOException {
    try {
      return file.read();
    } catch (NoSuchFileException e) {
      throw new BackupException(
          file + " is missing; a snapshot needs the other files of its series", e);
    } catch (ColdFileException e) {
      throw new BackupException(String.valueOf(e.getMessage()), e);
    }
  }

  static byte[] encoded(int checksum) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(checksum).array();
  }

  private int copy(Location source, InputStream in, CheckpointEntry entry, OutputStream out)
      throws IOException {
    CRC32C checksum = new CRC32C();
    for (long left = entry.getBytes(); left > 0; ) {
      int read = in.readNBytes(buffer, 0, (int) Math.min(left, buffer.length));
      if (read == 0) {
        throw new BackupException(
            source
                + " ends within "
                + entry.getName()
                + ": it is incomplete or damaged; use another backup");
      }
      checksum.update(buffer, 0, read);
      out.write(buffer, 0, read);
      left -= read;
    }
    return (int) checksum.getValue();
  }

  private static BackupException damaged(Location source, CheckpointEntry entry) {
    return new BackupException(
        source + " is damaged: " + entry.getName() + " has a wrong checksum; use another backup");
  }
}
