package io.metastore.app.logging;

import io.metastore.api.file.UnixFile;
import io.metastore.app.config.value.LogRotation;
import io.metastore.raft.directory.ForeignLinks;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/**
 * Log file that is rotated as by etcd's library lumberjack: a full {@code etcd.log} becomes {@code
 * etcd-2026-11-22T10-15-30.123.log}. None of Logback's policies has such names, or limits both the
 * number and the age of the files. One thread at a time writes, and another one may remove old
 * files.
 */
final class RotatingFile extends OutputStream {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH-mm-ss.SSS", Locale.ROOT);
  private static final String TIME_PATTERN = "-\\d{4}-\\d\\d-\\d\\dT\\d\\d-\\d\\d-\\d\\d\\.\\d{3}";

  private final Path path;
  private final String stem;
  private final String extension;
  private final LogRotation rules;
  private final Clock clock;
  private final Semaphore rotations = new Semaphore(1);

  RotatingFile(Path file, LogRotation rules, InstantSource time) throws IOException {
    createFolder(file.toAbsolutePath().resolveSibling(""));
    append(file).close();
    path = file.toRealPath();
    String name = String.valueOf(path.getFileName());
    stem = name.replaceFirst("\\.[^.]*$", "");
    extension = name.substring(stem.length());
    this.rules = rules;
    clock = time.withZone(rules.localTime() ? ZoneId.systemDefault() : ZoneOffset.UTC);
  }

  /** A failure shows when the file is opened. */
  private static void createFolder(Path folder) throws IOException {
    if (Files.notExists(folder)) {
      createFolder(folder.resolveSibling(""));
      if (folder.toFile().mkdir()) {
        UnixFile.leaveToOwner(folder);
      }
    }
  }

  /** Opens a log file. One that root creates goes to the owner of its folder. */
  static OutputStream append(Path file) throws IOException {
    ForeignLinks.refuse(file);
    if (Files.notExists(file)) {
      new FileOutputStream(file.toFile(), true).close();
      UnixFile.leaveToOwner(file);
    }
    // Not a channel, which fails on an interrupted thread.
    return new FileOutputStream(file.toFile(), true);
  }

  @Override
  public void write(int single) {
    write(new byte[] {(byte) single}, 0, 1);
  }

  /** Throws nothing, because Logback would never write again, for example after a full disk. */
  @Override
  public void write(byte[] bytes, int offset, int length) {
    File file = path.toFile();
    try {
      // A file that cannot be renamed grows on.
      if (file.length() + length > rules.bytesMax()) {
        Path old = path.resolveSibling(nameAt(LocalDateTime.now(clock)));
        if (Files.notExists(old) && file.renameTo(old.toFile())) {
          rotations.release();
          createLike(old, path);
        }
      }
      try (OutputStream out = append(path)) {
        out.write(bytes, offset, length);
      }
    } catch (IOException e) {
      System.err.println("cannot write the log: " + e);
    }
  }

  private String nameAt(LocalDateTime time) {
    return stem + "-" + TIME.format(time) + extension;
  }

  private static void createLike(Path model, Path file) throws IOException {
    append(file).close();
    if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.setPosixFilePermissions(file, Files.getPosixFilePermissions(model));
    }
  }

  /** Deletes and compresses old files, at the start and after each rotation, until an interrupt. */
  void run() throws IOException, InterruptedException {
    while (true) {
      rotations.acquire();
      tidy();
    }
  }

  void tidy() throws IOException {
    String rotated = Pattern.quote(stem) + TIME_PATTERN + Pattern.quote(extension);
    NavigableSet<String> names = new TreeSet<>();
    try (Stream<Path> files = Files.list(path.resolveSibling(""))) {
      files
          .map(file -> String.valueOf(file.getFileName()).replaceFirst("\\.gz$", ""))
          .filter(name -> name.matches(rotated))
          .forEach(names::add);
    }
    String oldest =
        rules.daysMax() > 0 ? nameAt(LocalDateTime.now(clock).minusDays(rules.daysMax())) : "";
    // The oldest first, which makes room for the compression.
    for (String name = names.pollFirst(); name != null; name = names.pollFirst()) {
      Path plain = path.resolveSibling(name);
      Path packed = path.resolveSibling(name + ".gz");
      if (name.compareTo(oldest) < 0
          || (rules.filesMax() > 0 && names.size() >= rules.filesMax())) {
        Files.deleteIfExists(plain);
        Files.deleteIfExists(packed);
      } else if (rules.compress() && Files.exists(plain)) {
        createLike(plain, packed);
        try (OutputStream file = Files.newOutputStream(packed);
            OutputStream out = new GZIPOutputStream(file)) {
          Files.copy(plain, out);
        }
        Files.delete(plain);
      }
    }
  }
}
