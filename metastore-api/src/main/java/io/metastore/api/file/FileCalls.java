package io.metastore.api.file;

import java.io.File;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Repeats file operations that fail for a passing reason. Stateless. */
final class FileCalls {
  static final boolean WINDOWS = File.separatorChar == '\\';

  private static final int BUSY_ATTEMPTS_MAX = 100;
  private static final Duration BUSY_PAUSE = Duration.ofMillis(20);

  /** File operation that can be repeated after a failure. */
  interface Operation {
    void run() throws IOException;
  }

  private FileCalls() {}

  /**
   * Runs an operation until it ends without an interrupt, then restores the thread's interrupt. The
   * JDK closes a file channel when the thread that uses the channel is interrupted.
   */
  static void uninterrupted(Operation operation) throws IOException {
    boolean interrupted = Thread.interrupted();
    try {
      while (true) {
        try {
          operation.run();
          return;
        } catch (ClosedByInterruptException e) {
          interrupted |= Thread.interrupted();
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /**
   * Runs an operation that renames or deletes a file. Windows refuses that while a reader, such as
   * a virus scanner, has the file open. No event tells when the reader is done.
   */
  static void whenClosed(Operation operation) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        operation.run();
        return;
      } catch (FileSystemException e) {
        if (!WINDOWS || e instanceof NoSuchFileException || attempt == BUSY_ATTEMPTS_MAX) {
          throw e;
        }
        uninterrupted(() -> LockSupport.parkNanos(BUSY_PAUSE.toNanos()));
      }
    }
  }
}
