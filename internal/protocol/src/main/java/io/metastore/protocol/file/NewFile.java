package io.metastore.protocol.file;

import io.metastore.api.file.ClosedFolders;
import io.metastore.api.file.DurableFiles;
import io.metastore.api.file.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/**
 * File that gets its name when it is complete and on the disk. Before, it has a temporary name in
 * the same folder, and is removed when this is closed or the process ends by a signal other than
 * SIGKILL.
 */
public final class NewFile implements Closeable {
  /** End of the temporary names. */
  public static final String ENDING = ".part";

  private final Path target;
  private final boolean replaces;
  private final Path temporary;

  private NewFile(Path target, boolean replaces, Path temporary) {
    this.target = target;
    this.replaces = replaces;
    this.temporary = temporary;
  }

  /**
   * Begins a file.
   *
   * @param replaces true if there may be a file with this name already
   * @throws FileAlreadyExistsException if there is one and it must stay
   */
  public static NewFile begin(Path target, boolean replaces) throws IOException {
    requireFree(target, replaces);
    Path absolute = target.toAbsolutePath();
    // The random part keeps two commands with the same target apart.
    Path temporary =
        PrivateFiles.createTemporary(
            Objects.requireNonNull(absolute.getParent()), absolute.getFileName() + ".", ENDING);
    temporary.toFile().deleteOnExit();
    return new NewFile(target, replaces, temporary);
  }

  private static void requireFree(Path target, boolean replaces) throws IOException {
    if (Files.exists(target) && (!replaces || !Files.isRegularFile(target))) {
      throw new FileAlreadyExistsException(target.toString());
    }
  }

  /** Returns the file under its temporary name. */
  public Path temporary() {
    return temporary;
  }

  /** Returns the folder of the file. */
  public Path folder() {
    return Objects.requireNonNull(temporary.getParent(), "a temporary file is in a folder");
  }

  /** Opens the file for writing, empty. */
  public OutputStream write() throws IOException {
    return new SteadyStream(
        FileChannel.open(
            temporary, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING));
  }

  /** Gives the file its name, durably. */
  public void complete() throws IOException {
    ClosedFolders.shareWithGroup(temporary);
    DurableFiles.syncContent(temporary);
    requireFree(target, replaces);
    DurableFiles.replace(temporary, target);
  }

  /** Removes the file unless it is complete. */
  @Override
  public void close() throws IOException {
    Files.deleteIfExists(temporary);
  }
}
