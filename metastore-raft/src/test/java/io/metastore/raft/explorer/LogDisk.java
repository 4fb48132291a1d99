package io.metastore.raft.explorer;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Record of how much of a member's log is synced. Thread-safe. */
final class LogDisk {
  private final Consumer<Position> synced;
  private final Guarded guarded = new Guarded();
  private final CompletableFuture<Void> imaged = new CompletableFuture<>();

  // All guarded.
  private final List<Position> written = new ArrayList<>();
  private Optional<Path> segment = Optional.empty();
  private long syncedBytes;
  private boolean off;

  /**
   * Creates the record of one run.
   *
   * @param synced gets each entry when it is synced
   */
  LogDisk(Consumer<Position> synced) {
    this.synced = synced;
  }

  /** Called when the log goes on in a file, of which some bytes are on the disk already. */
  void opened(Path file, long bytes) {
    guarded.run(
        () -> {
          segment = Optional.of(file);
          syncedBytes = bytes;
        });
  }

  void written(Position entry) {
    guarded.run(() -> written.add(entry));
  }

  /** Called when the file is synced. After a crash it does not return before the image is taken. */
  void synced(long bytes) {
    boolean inTime =
        guarded.get(
            () -> {
              if (!off) {
                syncedBytes = bytes;
                written.forEach(synced);
                written.clear();
              }
              return !off;
            });
    if (!inTime) {
      imaged.join();
    }
  }

  /** Lets no further sync finish. */
  void switchOff() {
    guarded.run(() -> off = true);
  }

  /** Returns an image without the part of the log that is not synced. */
  Image withoutUnsynced(Image image) {
    return guarded.get(() -> segment.map(file -> image.cut(file, syncedBytes)).orElse(image));
  }

  /** Lets the threads go on, whose writes no longer matter. */
  void release() {
    imaged.complete(null);
  }
}
