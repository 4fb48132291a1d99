package io.metastore.backup.etcd;

import io.metastore.api.file.ClosedFolders;
import io.metastore.api.file.DurableFiles;
import io.metastore.api.file.UnixFile;
import io.metastore.backup.BackupException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Text file in the place of etcd's {@code member/snap/db}. Start scripts take it as the sign that a
 * member has data. etcd and its tools fail on it, so none of them gives an old or an empty store.
 * Stateless.
 */
public final class DatabasePlaceholder {
  /** Folder of the data directory that has etcd's files after an adoption. */
  public static final String FORMER_FILES = "etcd-before-takeover";

  // A placeholder is recognised by this text, so it never changes.
  private static final byte[] TEXT =
      """
      This is not a database. MetaStore keeps this member's data beside the folder "member".
      For a backup, run: metastore snapshot save
      """
          .getBytes(StandardCharsets.US_ASCII);

  // The script to-etcd.sh of older releases takes a folder with the other text for one without
  // data. So this text must not begin like that one. It never changes either.
  private static final byte[] TEXT_WITH_DATA =
      """
      This file is a placeholder. MetaStore keeps this member's data elsewhere in the folder "member".
      For a backup, copy the whole folder of a stopped member, or run: metastore snapshot save
      """
          .getBytes(StandardCharsets.US_ASCII);

  /** Place of the database within the folder {@code member}. */
  private static final String IN_FOLDER = "snap/db";

  private DatabasePlaceholder() {}

  /** Returns true if a data directory has the placeholder for data beside {@code member}. */
  public static boolean isIn(Path directory) {
    return has(directory.resolve(EtcdDirectory.DATABASE), TEXT);
  }

  /**
   * Returns true if a folder such as {@code member} has the placeholder for data in that folder.
   */
  public static boolean isWithData(Path folder) {
    return has(folder.resolve(IN_FOLDER), TEXT_WITH_DATA);
  }

  static boolean isOne(Path file) {
    return has(file, TEXT) || has(file, TEXT_WITH_DATA);
  }

  private static boolean has(Path file, byte[] text) {
    try {
      return Files.size(file) == text.length && Arrays.equals(Files.readAllBytes(file), text);
    } catch (IOException e) {
      return false; // a file that cannot be read may be a database
    }
  }

  /**
   * Gives the directory of a member a placeholder, unless etcd has files there that were not taken
   * over. Those that were move to {@link #FORMER_FILES}. After a crash, another call completes
   * this.
   */
  public static void write(Path directory) throws IOException {
    boolean occupied = EtcdDirectory.isOne(directory);
    if (occupied && !AdoptionMark.holds(directory)) {
      return;
    }
    if (!isIn(directory)) {
      replaceDatabase(directory, directory, TEXT, occupied);
    }
    AdoptionMark.delete(directory);
  }

  /**
   * Does the same as {@link #write} for a member whose data are in the folder {@code member}. All
   * files stay within that folder.
   */
  public static void writeWithData(Path directory) throws IOException {
    boolean occupied = EtcdDirectory.hasDatabase(directory);
    if (occupied && !AdoptionMark.holds(directory)) {
      return;
    }
    Path member = directory.resolve("member");
    if (!isWithData(member)) {
      replaceDatabase(directory, member, TEXT_WITH_DATA, occupied);
    }
    AdoptionMark.delete(directory);
  }

  private static void replaceDatabase(Path directory, Path home, byte[] text, boolean occupied)
      throws IOException {
    Path database = directory.resolve(EtcdDirectory.DATABASE);
    // Written first, so that a full disk changes nothing.
    Path prepared = home.resolve("member-placeholder.tmp");
    DurableFiles.write(prepared, text);
    if (occupied) {
      moveAside(directory, home);
    }
    Path folder = ClosedFolders.create(database.resolveSibling(""));
    DurableFiles.replace(prepared, database);
    DurableFiles.syncName(folder);
    DurableFiles.syncDirectory(directory);
    UnixFile.leaveToOwner(folder);
    UnixFile.leaveToOwner(database);
  }

  /**
   * The database and its mark keep their old names too, so a crash leaves the sign of data.
   *
   * @param home directory with the member's own files
   */
  private static void moveAside(Path directory, Path home) throws IOException {
    Path member = directory.resolve("member");
    Path database = directory.resolve(EtcdDirectory.DATABASE);
    Path former = home.resolve(FORMER_FILES);
    for (int i = 2; isOther(former.resolve(IN_FOLDER), database); i++) {
      former = home.resolve(FORMER_FILES + "-" + i);
    }
    Path kept = ClosedFolders.create(former.resolve("snap")).resolve("db");
    Path snap = member.resolve("snap");
    try (Stream<Path> outer = Files.list(member);
        Stream<Path> inner = Files.list(snap)) {
      for (Path entry : Stream.concat(outer, inner).toList()) {
        Path target = former.resolve(member.relativize(entry));
        if (entry.endsWith(AdoptionMark.FILE)) {
          DurableFiles.write(target, Files.readAllBytes(entry));
        } else if (home.equals(member) && !entry.startsWith(snap)) {
          if (entry.endsWith("wal")) {
            moveWal(entry, target);
          }
        } else if (!entry.equals(snap) && !entry.equals(database)) {
          DurableFiles.rename(entry, target);
        }
      }
    }
    try {
      if (Files.notExists(kept)) {
        Files.createLink(kept, database);
      }
    } catch (FileSystemException | UnsupportedOperationException e) {
      DurableFiles.rename(database, kept); // a file system without hard links
    }
    for (Path name : List.of(kept, former.resolve("snap"), former, snap)) {
      DurableFiles.syncName(name);
    }
  }

  /** Moves only etcd's files, because the folder may be the member's {@code --wal-dir}. */
  private static void moveWal(Path wal, Path target) throws IOException {
    for (Path file : EtcdDirectory.walFiles(wal)) {
      Files.move(
          file,
          ClosedFolders.create(target).resolve(file.getFileName()),
          StandardCopyOption.REPLACE_EXISTING);
    }
    // That fails if the folder has other files, or is a disk of its own.
    var _ = !Files.isSymbolicLink(wal) && wal.toFile().delete();
  }

  private static boolean isOther(Path file, Path database) throws IOException {
    return Files.exists(file) && !Files.isSameFile(file, database);
  }

  /** Removes the placeholder for the member's files in a directory, if there is one. */
  public static void delete(Path directory) throws IOException {
    if (isIn(directory)) {
      AdoptionMark.delete(directory);
      Files.delete(directory.resolve(EtcdDirectory.DATABASE));
    }
    if (isWithData(directory)) {
      Files.delete(directory.resolve(IN_FOLDER));
    }
  }

  /**
   * Checks a file or a data directory that is to be read as a backup.
   *
   * @throws BackupException if it has a placeholder, or a database that was adopted and has not
   *     moved yet
   */
  public static void refuseAsBackup(Path source) throws IOException {
    Path file = Files.isDirectory(source) ? source.resolve(EtcdDirectory.DATABASE) : source;
    String remedy =
        "For the current data, run metastore snapshot save, with --data-dir if the member is stopped";
    if (isOne(file)) {
      throw new BackupException(
          file + " is a placeholder of MetaStore, and has no data. " + remedy);
    }
    Path real = Files.isRegularFile(file) ? file.toRealPath() : file;
    if (real.endsWith(EtcdDirectory.DATABASE)
        && AdoptionMark.exists(real.resolve("../../..").normalize())) {
      throw new BackupException(
          file
              + " lacks all writes since MetaStore adopted it. "
              + remedy
              + ". For the old data, restore a copy of this file with --skip-hash-check");
    }
  }
}
