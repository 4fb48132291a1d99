package io.metastore.app.extremes;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.app.SharedLibrary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Library that makes a member's races frequent. Now and then a thread that has woken another thread
 * pauses, as if the kernel had given its processor to the woken one.
 */
final class Preemption {
  private static final String SOURCE =
      """
      #define _GNU_SOURCE
      #include <dlfcn.h>
      #include <errno.h>
      #include <pthread.h>
      #include <stdlib.h>
      #include <time.h>
      #include <unistd.h>

      enum { PERIODS_PER_SECOND = 8, OFTEN = 3, SELDOM = 64, PAUSE_MICROS = 5000 };

      // A race may need several pauses in a row, so a thread is slow for a whole period.
      static void give_way(void) {
        static __thread unsigned seed, period, slow;
        int error = errno;
        struct timespec now;
        clock_gettime(CLOCK_MONOTONIC, &now);
        unsigned current = (now.tv_sec + now.tv_nsec / 1e9) * PERIODS_PER_SECOND;
        if (current != period) {
          period = current;
          seed += now.tv_nsec;
          slow = rand_r(&seed) % (access("preempt-often", F_OK) ? SELDOM : OFTEN) == 0;
        }
        if (slow) usleep(PAUSE_MICROS);
        errno = error;
      }

      // The JVM unparks a thread with this function, of which x86-64 also has an obsolete version.
      int pthread_cond_signal(pthread_cond_t *condition) {
        static int (*real)(pthread_cond_t *);
        if (!real) real = dlvsym(RTLD_NEXT, __func__, "GLIBC_2.3.2") ?: dlsym(RTLD_NEXT, __func__);
        int result = real(condition);
        give_way();
        return result;
      }

      // Eight bytes to an eventfd wake an event loop.
      ssize_t write(int fd, const void *bytes, size_t length) {
        static ssize_t (*real)(int, const void *, size_t);
        if (!real) real = dlsym(RTLD_NEXT, __func__);
        ssize_t result = real(fd, bytes, length);
        if (length == 8) give_way();
        return result;
      }
      """;

  private Preemption() {}

  /** Makes the library in a folder, and returns the environment of a process that uses it. */
  static Map<String, String> environment(Path folder) throws IOException, InterruptedException {
    assumeTrue(SharedLibrary.canCompile(), "needs a C compiler (apt install gcc libc6-dev)");
    return Map.of("LD_PRELOAD", SharedLibrary.compile(folder, "preemption", SOURCE).toString());
  }

  /** Makes the pauses frequent or rare in the process that runs in a folder. */
  static void setFrequent(Path folder, boolean frequent) throws IOException {
    Path marker = folder.resolve("preempt-often");
    if (frequent) {
      Files.writeString(marker, "");
    } else {
      Files.deleteIfExists(marker);
    }
  }
}
