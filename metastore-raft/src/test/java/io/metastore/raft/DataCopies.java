package io.metastore.raft;

import io.metastore.api.file.FileTrees;
import io.metastore.raft.directory.LogMark;
import io.metastore.testkit.Await;
import io.metastore.testkit.storage.TestThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Copies of a running node's directory, which are like the files after a crash. */
final class DataCopies {
  private DataCopies() {}

  /**
   * Copies a node's directory file by file. Copies the log's mark first, because after a crash it
   * is never ahead of the log.
   */
  static void copy(Path from, Path to) throws IOException {
    Files.copy(from, to);
    List<Path> entries;
    try (Stream<Path> listed = Files.list(from)) {
      entries = listed.sorted(Comparator.comparing(entry -> !entry.endsWith("log-mark"))).toList();
    }
    for (Path entry : entries) {
      Path target = to.resolve(entry.getFileName().toString());
      if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
        copy(entry, target);
      } else {
        copyFile(entry, target);
      }
    }
  }

  /** Copies the directory of a node that may be removing files, as after a snapshot. */
  static void copyChanging(Path from, Path to) {
    Await.answer(
        "a copy of " + from,
        () -> {
          try {
            FileTrees.delete(to);
            copy(from, to);
            return to;
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  private static void copyFile(Path from, Path to) throws IOException {
    try {
      Files.copy(from, to);
    } catch (NoSuchFileException e) {
      // A running node renames such a file at any time.
      if (!from.toString().endsWith(".tmp")) {
        throw e;
      }
    }
  }

  /** Waits until the mark of a node's log covers all entries that are committed now. */
  static void awaitMark(Node node, Path directory) throws InterruptedException {
    long index = node.consensus().committedIndex();
    TestThreads.await("the log's mark is at " + index, () -> mark(directory) >= index);
  }

  /** Returns the index in the mark of a node's log. */
  static long mark(Path directory) {
    try {
      return LogMark.open(directory.resolve("log-mark")).index();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the record of a node's incarnation. */
  static Path incarnation(Path dataDirectory) throws IOException {
    try (Stream<Path> files = Files.walk(dataDirectory.resolve("log"))) {
      return files.filter(file -> file.endsWith("incarnation")).findFirst().orElseThrow();
    }
  }

  /** Returns the newest open segment of a node's log. */
  static Path newestSegment(Path dataDirectory) throws IOException {
    try (Stream<Path> files = Files.walk(dataDirectory.resolve("log"))) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("log_inprogress_"))
          .max(Comparator.comparing(Path::toString))
          .orElseThrow();
    }
  }

  /** Returns the offset at which the records end and the preallocated zeros begin. */
  static int endOfRecords(byte[] segment) {
    // After a header of 8 bytes, each record has its size as a varint, its data, and a checksum of
    // 4
    // bytes.
    int at = 8;
    while (at < segment.length && segment[at] != 0) {
      int size = 0;
      int shift = 0;
      do {
        size |= (segment[at] & 0x7F) << shift;
        shift += 7;
      } while (segment[at++] < 0);
      at += size + 4;
    }
    return at;
  }
}
