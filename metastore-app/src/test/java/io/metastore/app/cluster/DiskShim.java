package io.metastore.app.cluster;

import io.metastore.app.SharedLibrary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Optional;

/**
 * Library that a member's process loads before libc. While a file exists, writes and fsyncs below
 * the paths that begin with its content do not return. Not thread-safe.
 */
final class DiskShim {
  private static final String SOURCE =
      """
      #define _GNU_SOURCE
      #include <dlfcn.h>
      #include <fcntl.h>
      #include <stdio.h>
      #include <stdlib.h>
      #include <string.h>
      #include <sys/uio.h>
      #include <unistd.h>

      static int stalls(int fd) {
        const char *marker = getenv("STALLED_PATH_FILE");
        int in = marker ? open(marker, O_RDONLY | O_CLOEXEC) : -1;
        if (in < 0) return 0;
        char prefix[4096], link[64], path[4096];
        ssize_t prefix_length = read(in, prefix, sizeof prefix);
        close(in);
        snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
        ssize_t length = readlink(link, path, sizeof path);
        return prefix_length > 0 && length >= prefix_length && !memcmp(path, prefix, prefix_length);
      }

      #define STALLING(result, name, parameters, arguments) \\
        result name parameters { \\
          static result (*real) parameters; \\
          if (!real) real = dlsym(RTLD_NEXT, #name); \\
          while (stalls(fd)) usleep(5000); \\
          return real arguments; \\
        }

      STALLING(ssize_t, write, (int fd, const void *b, size_t n), (fd, b, n))
      STALLING(ssize_t, pwrite, (int fd, const void *b, size_t n, off_t o), (fd, b, n, o))
      STALLING(ssize_t, pwrite64, (int fd, const void *b, size_t n, off64_t o), (fd, b, n, o))
      STALLING(ssize_t, writev, (int fd, const struct iovec *v, int n), (fd, v, n))
      STALLING(int, fsync, (int fd), (fd))
      STALLING(int, fdatasync, (int fd), (fd))
      """;

  private final Path marker;
  private final Path library;

  private DiskShim(Path marker, Path library) {
    this.marker = marker;
    this.library = library;
  }

  /** Returns the reason why the library cannot be made here; empty if it can. */
  static Optional<String> impossible() {
    return SharedLibrary.canCompile()
        ? Optional.empty()
        : Optional.of("a disk that stalls needs a C compiler (Debian: apt install gcc libc6-dev)");
  }

  /** Makes the library in a folder, which need not exist. */
  static DiskShim build(Path folder) throws IOException, InterruptedException {
    return new DiskShim(folder.resolve("stalled"), SharedLibrary.compile(folder, "stall", SOURCE));
  }

  /** Returns the environment of a process that uses the library. */
  Map<String, String> environment() {
    return Map.of("LD_PRELOAD", library.toString(), "STALLED_PATH_FILE", marker.toString());
  }

  /** Lets all writes wait whose path begins with a text. */
  void stall(String prefix) throws IOException {
    // At once, because it may be read at any time.
    Path next = marker.resolveSibling("stalled.next");
    Files.writeString(next, prefix);
    Files.move(next, marker, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Lets all writes continue. */
  void release() throws IOException {
    Files.deleteIfExists(marker);
  }
}
