package io.metastore.api.destination;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.List;

/**
 * Place that keeps the files of backups, such as a directory or a prefix in a bucket. It holds
 * nothing that must be closed.
 *
 * <p>A name is relative to the target, and has a slash after each folder. Its other characters are
 * ASCII letters, digits and {@code .-_%+*}. Writing a file creates its folder.
 *
 * <p>Thread-safe. Each method may block, but ends soon after an interrupt. A failure is an {@link
 * IOException} whose message names the target and the cause. Neither a message nor {@link
 * Object#toString}, which returns the address without options, contains a secret.
 */
public interface BackupTarget {
  /**
   * File or folder in a listing.
   *
   * @param name the last part of the name, without a slash
   * @param bytes size of a file
   * @param modified time at which a file was written, by the target's clock
   */
  record Entry(String name, boolean isFolder, long bytes, Instant modified) {}

  /** File that is being written. Closing it before it is complete discards it. Not thread-safe. */
  abstract class Upload extends OutputStream {
    /** Called by implementations. */
    protected Upload() {}

    /** Makes the file durable under its name. It replaces an earlier file with that name. */
    public abstract void complete() throws IOException;
  }

  /**
   * Returns what is directly in a folder, in any order. A folder that does not exist is empty. If
   * the directory or bucket of the target itself is missing, that is a failure.
   *
   * @param folder a name without a slash at its end; empty for the target itself
   */
  List<Entry> list(String folder) throws IOException;

  /**
   * Returns those entries of {@link #list(String)} whose names have a prefix. Members call this
   * often, so a remote target should not fetch the other entries.
   */
  default List<Entry> list(String folder, String prefix) throws IOException {
    return list(folder).stream().filter(entry -> entry.name().startsWith(prefix)).toList();
  }

  /**
   * Opens a file. The caller may close the stream early, which must not read the rest.
   *
   * @throws java.nio.file.NoSuchFileException if the target can be read, and lacks the file
   * @throws ColdFileException if the file is in cold storage
   */
  InputStream read(String name) throws IOException;

  /** Begins a file, which may have any size. */
  Upload write(String name) throws IOException;

  /**
   * Creates a small file, whole and durably, unless a file has its name. Of several callers on any
   * machines, at most one succeeds. The automatic restore needs this. The default fails.
   *
   * @return false if the file exists. An earlier attempt of the same call may have created it
   */
  default boolean create(String name, byte[] content) throws IOException {
    throw new IOException(this + " cannot create a file only if it is absent");
  }

  /** Removes a file or an empty folder, if it exists. */
  void delete(String name) throws IOException;
}
