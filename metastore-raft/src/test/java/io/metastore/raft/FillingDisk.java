package io.metastore.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;

/**
 * Folder with room for a number of writes, after which each further one fails as on a full disk. A
 * library counts them, which a process loads before libc. Not thread-safe.
 */
final class FillingDisk {
  /** The file of the room contains its number and its size. */
  private static final String SOURCE =
      """
      #define _GNU_SOURCE
      #include <dlfcn.h>
      #include <errno.h>
      #include <fcntl.h>
      #include <pthread.h>
      #include <stdio.h>
      #include <stdlib.h>
      #include <string.h>
      #include <sys/stat.h>
      #include <sys/uio.h>
      #include <unistd.h>

      static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

      static int full(const char *path) {
        const char *folder = getenv("FILLING_FOLDER"), *room = getenv("FILLING_ROOM");
        if (!folder || strncmp(path, folder, strlen(folder))) return 0;
        int in = open(room, O_RDONLY | O_CLOEXEC);
        if (in < 0) return 0;
        char text[64] = "";
        ssize_t length = read(in, text, sizeof text - 1);
        close(in);
        long number, size;
        if (length <= 0 || sscanf(text, "%ld %ld", &number, &size) != 2) return 0;
        static long last, left;
        pthread_mutex_lock(&lock);
        if (number != last) last = number, left = size;
        int none = left <= 0;
        if (!none) left--;
        pthread_mutex_unlock(&lock);
        if (none) errno = ENOSPC;
        return none;
      }

      static int full_file(int fd) {
        char link[64], path[4096];
        snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
        ssize_t length = readlink(link, path, sizeof path - 1);
        if (length <= 0) return 0;
        path[length] = 0;
        return full(path);
      }

      #define FILLING(result, name, parameters, arguments, is_full) \\
        result name parameters { \\
          static result (*real) parameters; \\
          if (!real) real = dlsym(RTLD_NEXT, #name); \\
          return is_full ? -1 : real arguments; \\
        }

      FILLING(ssize_t, write, (int fd, const void *b, size_t n), (fd, b, n), full_file(fd))
      FILLING(ssize_t, pwrite, (int fd, const void *b, size_t n, off_t o), (fd, b, n, o), full_file(fd))
      FILLING(ssize_t, pwrite64, (int fd, const void *b, size_t n, off64_t o), (fd, b, n, o), full_file(fd))
      FILLING(ssize_t, writev, (int fd, const struct iovec *v, int n), (fd, v, n), full_file(fd))
      FILLING(int, mkdir, (const char *path, mode_t mode), (path, mode), full(path))
      FILLING(int, rename, (const char *from, const char *to), (from, to), full(to))
      """;

  private final Path folder;
  private final Path room;
  private int rooms;

  /** Uses the folder and the library of this process. */
  FillingDisk() {
    folder = Path.of(System.getenv("FILLING_FOLDER"));
    room = Path.of(System.getenv("FILLING_ROOM"));
  }

  /**
   * Makes the library. Returns the environment of a process that uses it.
   *
   * @param temp an existing folder
   */
  static Map<String, String> environment(Path temp) throws IOException, InterruptedException {
    Path source = Files.writeString(temp.resolve("filling.c"), SOURCE);
    Path library = temp.resolve("filling.so");
    Process gcc =
        new ProcessBuilder("gcc", "-shared", "-fPIC", "-o", library.toString(), source.toString())
            .inheritIO()
            .start();
    if (gcc.waitFor() != 0) {
      throw new IllegalStateException("gcc failed on " + source);
    }
    return Map.of(
        "LD_PRELOAD", library.toString(),
        "FILLING_FOLDER", Files.createDirectories(temp.resolve("disk")).toString(),
        "FILLING_ROOM", temp.resolve("room").toString());
  }

  Path folder() {
    return folder;
  }

  /** Sets the number of writes after which the disk is full. */
  void limit(int writes) throws IOException {
    rooms++;
    // At once, because it is read at any time.
    Path next = Files.writeString(room.resolveSibling("room.next"), rooms + " " + writes);
    var _ = Files.move(next, room, StandardCopyOption.ATOMIC_MOVE);
  }

  boolean isFull() {
    try {
      Files.delete(Files.writeString(folder.resolve("probe"), "x"));
      return false;
    } catch (IOException e) {
      return true;
    }
  }

  /** Makes room for everything. */
  void free() throws IOException {
    Files.deleteIfExists(room);
  }
}
