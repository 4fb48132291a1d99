package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.api.file.DurableFiles;
import io.metastore.app.SharedLibrary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Library that holds a process just before a chosen step on its disk, so that the power is cut
 * exactly there. A step is a call with its path, such as {@code rename data/identity.tmp}. The
 * calls are sync, rename, link, unlink and mkdir. Not thread-safe.
 */
final class PowerTrap {
  private static final String SOURCE =
      """
      #define _GNU_SOURCE
      #include <dlfcn.h>
      #include <fnmatch.h>
      #include <pthread.h>
      #include <stdio.h>
      #include <stdlib.h>
      #include <string.h>
      #include <unistd.h>

      static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
      static FILE *patterns;
      static char pattern[256];

      static int next_pattern(void) { return fscanf(patterns, " %255[^,],", pattern) == 1; }

      static void record(const char *line) {
        FILE *steps = fopen(getenv("TRAP_STEPS"), "ae");
        fprintf(steps, "%s\\n", line);
        fclose(steps);
      }

      static void step(const char *call, const char *path) {
        const char *disk = getenv("TRAP_DISK");
        if (strncmp(path, disk, strlen(disk))) return;
        path += strlen(disk);
        char line[4200];
        snprintf(line, sizeof line, "%s %s", call, *path ? path + 1 : ".");
        pthread_mutex_lock(&lock);
        record(line);
        if (!patterns && (patterns = fopen(getenv("TRAP_PATTERNS"), "re"))) next_pattern();
        if (patterns && !fnmatch(pattern, line, 0) && !next_pattern()) {
          record("held");
          for (;;) pause(); // with the lock, so that no other thread takes a step
        }
        pthread_mutex_unlock(&lock);
      }

      static void sync_step(int fd) {
        char link[64], path[4096] = "";
        snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
        if (readlink(link, path, sizeof path - 1) > 0) step("sync", path);
      }

      #define TRAPPED(name, parameters, arguments, before) \\
        int name parameters { \\
          int (*real) parameters = dlsym(RTLD_NEXT, #name); \\
          before; \\
          return real arguments; \\
        }

      TRAPPED(fsync, (int fd), (fd), sync_step(fd))
      TRAPPED(fdatasync, (int fd), (fd), sync_step(fd))
      TRAPPED(rename, (const char *a, const char *b), (a, b), step("rename", a))
      TRAPPED(link, (const char *a, const char *b), (a, b), step("link", b))
      TRAPPED(unlink, (const char *a), (a), step("unlink", a))
      TRAPPED(mkdir, (const char *a, mode_t mode), (a, mode), step("mkdir", a))
      """;

  private final Path patterns;
  private final Path steps;
  private final Path library;

  /** Makes the library in an existing folder. Skips the test without a C compiler. */
  PowerTrap(Path folder) throws IOException, InterruptedException {
    assumeTrue(SharedLibrary.canCompile(), "needs a C compiler (apt install gcc libc6-dev)");
    patterns = folder.resolve("patterns");
    steps = Files.createFile(folder.resolve("steps"));
    library = SharedLibrary.compile(folder, "trap", SOURCE);
  }

  /** Returns the environment of a process that uses the library. */
  Map<String, String> environment(LoopDisk disk) {
    return Map.of(
        "LD_PRELOAD",
        library.toString(),
        "TRAP_DISK",
        disk.inside("").toString(),
        "TRAP_PATTERNS",
        patterns.toString(),
        "TRAP_STEPS",
        steps.toString());
  }

  /**
   * Sets the trap, once.
   *
   * @param point shell patterns, with commas between them, which steps must match in this order.
   *     The step that matches the last one does not happen
   */
  void set(String point) throws IOException {
    // At once, because it may be read at any time.
    DurableFiles.rename(
        Files.writeString(patterns.resolveSibling("patterns.next"), point), patterns);
  }

  /** Returns true if a process has reached the point. */
  boolean holds() throws IOException {
    return Files.readString(steps).endsWith("\nheld\n");
  }

  /** Returns the steps so far. */
  List<String> steps() throws IOException {
    return Files.readAllLines(steps);
  }
}
