package io.metastore.backup.checkpoint;

import io.metastore.backup.BackupException;
import io.metastore.core.message.SnapshotFile;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Folder with the files of a checkpoint. Their names have slashes on every platform. Immutable. */
public record CheckpointFolder(Path path) {
  /** Lists the files, sorted by name. */
  public List<SnapshotFile> files() throws IOException {
    List<SnapshotFile> files = new ArrayList<>();
    try (Stream<Path> walk = Files.walk(path)) {
      for (Path file : walk.filter(Files::isRegularFile).sorted().toList()) {
        String name = path.relativize(file).toString().replace(File.separatorChar, '/');
        files.add(SnapshotFile.newBuilder().setName(name).setBytes(Files.size(file)).build());
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return files;
  }

  /**
   * Returns the file with a name that comes from outside.
   *
   * @throws BackupException if the name is not one of a file in this folder
   */
  public Path resolve(String name) throws BackupException {
    Path root = path.toAbsolutePath().normalize();
    String refusal = "a checkpoint cannot have a file named " + name;
    try {
      Path file = root.resolve(name).normalize();
      if (!file.startsWith(root) || file.equals(root)) {
        throw new BackupException(refusal);
      }
      return file;
    } catch (InvalidPathException e) {
      throw new BackupException(refusal, e);
    }
  }

  /** Creates a file and its folders. The caller forces it to the disk. */
  public FileChannel create(String name) throws IOException {
    Path file = resolve(name);
    Files.createDirectories(Objects.requireNonNull(file.getParent()));
    return FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
  }

  /** Reads a piece of a file. The piece is shorter than wanted only at the end of the file. */
  public ByteBuffer read(String name, long offset, int bytes) throws IOException {
    ByteBuffer piece = ByteBuffer.allocate(bytes);
    try (FileChannel file = FileChannel.open(resolve(name), StandardOpenOption.READ)) {
      int read = 0;
      while (piece.hasRemaining() && read >= 0) {
        read = file.read(piece, offset + piece.position());
      }
    }
    return piece.flip();
  }

  /** Writes a piece of a file that {@link #create} has made. The caller forces it to the disk. */
  public void write(String name, long offset, ByteBuffer piece) throws IOException {
    try (FileChannel file = FileChannel.open(resolve(name), StandardOpenOption.WRITE)) {
      long at = offset;
      while (piece.hasRemaining()) {
        at += file.write(piece, at);
      }
    }
  }
}
