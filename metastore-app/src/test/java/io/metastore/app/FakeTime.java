package io.metastore.app;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Optional;

/** Wall clock of a process that follows a file, by Debian's faketime. */
public final class FakeTime {
  private FakeTime() {}

  public static Optional<Path> library() throws IOException {
    Path libraries = Path.of("/usr/lib");
    String tail = "faketime/libfaketimeMT.so.1";
    try (var folders = Files.list(libraries)) {
      return folders.map(folder -> folder.resolve(tail)).filter(Files::exists).findFirst();
    }
  }

  public static Map<String, String> environment(Path clock) throws IOException {
    return Map.of(
        "LD_PRELOAD",
        library().orElseThrow().toString(),
        "FAKETIME_TIMESTAMP_FILE",
        clock.toString(),
        // Interval in seconds at which the file is read.
        "FAKETIME_CACHE_DURATION",
        "1",
        "FAKETIME_DONT_FAKE_MONOTONIC",
        "1",
        // The JVM waits by the monotonic clock. With a changed one, its waits would end at once.
        "FAKETIME_FORCE_MONOTONIC_FIX",
        "0",
        "TZ",
        "UTC",
        "FAKETIME_DONT_RESET",
        "1");
  }

  /** Replaces the file atomically, because it may be read at any time. */
  public static void set(Path clock, String time) throws IOException {
    Path next = clock.resolveSibling("clock.next");
    Files.writeString(next, time);
    Files.move(next, clock, StandardCopyOption.ATOMIC_MOVE);
  }
}
