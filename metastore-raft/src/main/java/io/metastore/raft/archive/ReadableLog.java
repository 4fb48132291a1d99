package io.metastore.raft.archive;

import io.metastore.raft.log.LogReader;
import java.io.IOException;
import java.util.Optional;

/**
 * Log that begins after an entry that stays unreadable, so that the archive goes on with a new
 * series. Belongs to one thread.
 */
final class ReadableLog implements LogReader {
  private static final int FAILURES_MAX = 3;

  private final LogReader log;
  private long failedIndex = -1;
  private int failures;
  private long lostIndex = -1;

  ReadableLog(LogReader log) {
    this.log = log;
  }

  @Override
  public Optional<LoggedEntry> read(long index) throws IOException {
    try {
      return index <= lostIndex ? Optional.empty() : log.read(index);
    } catch (IOException e) {
      failures = index == failedIndex ? failures + 1 : 1;
      failedIndex = index;
      if (failures == FAILURES_MAX) {
        lostIndex = index;
      }
      throw e;
    }
  }
}
