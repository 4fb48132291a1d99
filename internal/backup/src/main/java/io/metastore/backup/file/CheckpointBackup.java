package io.metastore.backup.file;

import io.metastore.api.file.FileTrees;
import io.metastore.backup.DiskLoan;
import io.metastore.backup.checkpoint.CheckpointFolder;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.CheckpointEntry;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Checkpoint that is ready to be saved. Closing it removes its folder.
 *
 * @param header state of the store in the checkpoint, with the engine and the list of files
 * @param loan removes the folder early if a member needs the room; the backup then fails
 */
public record CheckpointBackup(BackupHeader header, CheckpointFolder folder, DiskLoan loan)
    implements Closeable {
  /** Takes over a folder. */
  public CheckpointBackup(BackupHeader header, CheckpointFolder folder) {
    this(header, folder, DiskLoan.open(folder.path(), () -> FileTrees.delete(folder.path())));
  }

  /** Returns the size of the checkpoint's files. */
  public long bytes() {
    return header.getFilesList().stream().mapToLong(CheckpointEntry::getBytes).sum();
  }

  /** Returns the number of bytes that {@link #writeTo} writes. */
  public long fileBytes() throws IOException {
    var manifest = new ByteArrayOutputStream();
    BackupFile.writeManifest(header, manifest);
    return manifest.size() + bytes() + (long) Integer.BYTES * header.getFilesCount();
  }

  /**
   * Writes the backup as one file to a stream, which stays open.
   *
   * @param check called before each file of the checkpoint; throws to end the copy
   */
  public void writeTo(OutputStream out, Runnable check) throws IOException {
    BackupFile.writeManifest(header, out);
    FileCopier contents = new FileCopier();
    for (CheckpointEntry entry : header.getFilesList()) {
      check.run();
      out.write(FileCopier.encoded(contents.send(folder, entry, out)));
    }
  }

  @Override
  public void close() throws IOException {
    loan.close();
  }
}
