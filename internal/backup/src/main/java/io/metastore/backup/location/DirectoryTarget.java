package io.metastore.backup.location;

import io.metastore.api.destination.BackupTarget;
import io.metastore.api.file.ClosedFolders;
import io.metastore.api.file.DurableFiles;
import io.metastore.api.file.PrivateFiles;
import io.metastore.api.file.UnixFile;
import io.metastore.backup.DiskRoom;
import io.metastore.protocol.file.SteadyStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Directory as a target of backups. It is never created, because it may be below a mount point
 * without a mount.
 *
 * <p>A file is renamed when it is complete, so that other programs never take a part of it for a
 * backup. A mounted bucket may be unable to rename. There a file has its name from the beginning,
 * and an empty marker beside it hides it from listings until it is complete.
 */
final class DirectoryTarget implements BackupTarget {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryTarget.class);
  private static final String MARKER = ".writing" + Location.UNFINISHED;

  /** Atomic rename, which a test replaces. */
  @FunctionalInterface
  interface Renamer {
    void rename(Path from, Path to) throws IOException;
  }

  private final Path directory;
  private final Renamer renamer;
  // True after a successful trial. A failure may be brief, so it is not remembered.
  private volatile boolean renames;

  DirectoryTarget(Path directory, Renamer renamer) {
    this.renamer = renamer;
    this.directory = directory;
  }

  Path resolve(String name) {
    return directory.resolve(name);
  }

  private void requireDirectory() throws IOException {
    if (!Files.isDirectory(directory)) {
      throw new FileSystemException(
          directory.toString(),
          null,
          "there is no such file or folder: create it, or mount its disk");
    }
  }

  @Override
  public List<Entry> list(String folder) throws IOException {
    return list(folder, "");
  }

  @Override
  public List<Entry> list(String folder, String prefix) throws IOException {
    Set<Path> paths;
    try (Stream<Path> listed = Files.list(resolve(folder))) {
      paths =
          listed
              .filter(path -> path.getFileName().toString().startsWith(prefix))
              .collect(Collectors.toSet());
    } catch (NoSuchFileException e) {

      requireDirectory();
      return List.of();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    List<Entry> entries = new ArrayList<>();
    for (Path path : paths) {
      try {
        if (!paths.contains(beside(path, MARKER))) {
          BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
          entries.add(
              new Entry(
                  path.getFileName().toString(),
                  file.isDirectory(),
                  file.size(),
                  file.lastModifiedTime().toInstant()));
        }
      } catch (NoSuchFileException e) {
        // It was renamed or removed meanwhile.
      }
    }
    return entries;
  }

  private static Path beside(Path file, String ending) {
    return file.resolveSibling(file.getFileName() + ending);
  }

  @Override
  public InputStream read(String name) throws IOException {
    // An interrupt ends a read of this stream, but not one of Files.newInputStream.
    return Channels.newInputStream(FileChannel.open(resolve(name)));
  }

  @Override
  public Upload write(String name) throws IOException {
    requireDirectory();
    Path file = resolve(name).toAbsolutePath();
    Path folder = Objects.requireNonNull(file.getParent());
    if (!Files.isDirectory(folder)) {
      createFolder(folder);
      syncName(folder);
    }
    if (canRename(file)) {
      return new FileUpload(temporary(file), file);
    }
    if (!Files.exists(beside(file, MARKER))) {
      Files.createFile(beside(file, MARKER));
    }
    Files.deleteIfExists(file);
    return new FileUpload(file, file);
  }

  /** A link is exclusive on network file systems too. Mounted buckets have none. */
  @Override
  public boolean create(String name, byte[] content) throws IOException {
    Path draft = temporary(Path.of(name));
    try (Upload upload = write(draft.toString())) {
      upload.write(content);
      upload.complete();
    }
    try {
      syncName(Files.createLink(resolve(name), directory.resolve(draft)));
      return true;
    } catch (FileAlreadyExistsException e) {
      return false;
    } catch (FileSystemException | UnsupportedOperationException e) {
      throw new IOException(
          directory + " cannot create a file only if it is absent, which takes hard links: " + e,
          e);
    } finally {
      Files.deleteIfExists(directory.resolve(draft));
    }
  }

  private void createFolder(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      createFolder(folder.resolveSibling(""));
      ClosedFolders.shareWithGroup(ClosedFolders.create(folder), directory);
      UnixFile.leaveToOwner(folder);
    }
  }

  private static Path temporary(Path file) {
    return beside(
        file,
        "." + Long.toUnsignedString(ThreadLocalRandom.current().nextLong()) + Location.UNFINISHED);
  }

  private boolean canRename(Path file) throws IOException {
    if (!renames) {
      Path trial = Files.createFile(temporary(file));
      Path renamed = temporary(file);
      try {
        renamer.rename(trial, renamed);
        renames = true;
      } catch (IOException e) {
        LOG.debug("{} cannot rename files", directory, e);
      }
      Files.deleteIfExists(trial);
      Files.deleteIfExists(renamed);
    }
    return renames;
  }

  private static void syncName(Path file) {
    try {
      DurableFiles.syncName(file);
    } catch (IOException e) {
      // Mounted buckets and some network file systems cannot do this.
      LOG.debug("the name {} cannot be forced to the disk", file, e);
    }
  }

  private final class FileUpload extends Upload {
    private final Path written;
    private final Path file;
    private final FileChannel channel;
    private final OutputStream out;
    private boolean complete;

    FileUpload(Path written, Path file) throws IOException {
      this.written = written;
      this.file = file;
      // Backups contain the hashes of passwords.
      channel = PrivateFiles.open(written, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
      // The directory may be on the disk of a member, which needs its room and its speed. But a
      // mounted bucket may accept no write after a sync.
      DiskRoom room = new DiskRoom(directory);
      out =
          new BufferedOutputStream(
              room.guard(
                  room.isShared() ? new SteadyStream(channel) : Channels.newOutputStream(channel)));
    }

    @Override
    public void write(int one) throws IOException {
      out.write(one);
    }

    @Override
    public void write(byte[] from, int offset, int length) throws IOException {
      out.write(from, offset, length);
    }

    @Override
    public void complete() throws IOException {
      out.flush();
      channel.force(true);
      channel.close();
      ClosedFolders.shareWithGroup(written, directory);
      UnixFile.leaveToOwner(written);
      if (!written.equals(file)) {
        renamer.rename(written, file);
      }
      Files.deleteIfExists(beside(file, MARKER));
      complete = true;
      syncName(file);
    }

    @Override
    public void close() throws IOException {
      channel.close();
      if (!complete) {
        Files.deleteIfExists(written);
        Files.deleteIfExists(beside(written, MARKER));
      }
    }
  }

  @Override
  public void delete(String name) throws IOException {
    if (name.endsWith(MARKER) && Files.exists(resolve(name))) {
      Files.deleteIfExists(resolve(name.substring(0, name.length() - MARKER.length())));
    }
    Files.deleteIfExists(resolve(name));
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof DirectoryTarget target && directory.equals(target.directory);
  }

  @Override
  public int hashCode() {
    return directory.hashCode();
  }

  @Override
  public String toString() {
    return directory.toString();
  }
}
