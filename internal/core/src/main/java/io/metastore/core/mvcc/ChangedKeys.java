package io.metastore.core.mvcc;

import io.metastore.api.storage.KeyRange;
import java.util.Arrays;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Keys of a section of LOG that fits into memory.
 *
 * @param keys in their order
 * @param end first entry after the section
 * @param all true if the section has every change that the view shows
 */
public record ChangedKeys(NavigableSet<byte[]> keys, Revision end, boolean all) {
  /** Number of entries in a section of short keys. */
  public static final int ENTRIES_MAX = 8192;

  private static final int BYTES_MAX = 1 << 20;

  /** Reads the section that begins at a position, and keeps the keys of a range. */
  public static ChangedKeys since(ReadState state, Revision position, KeyRange range) {
    return since(state, position, range, ENTRIES_MAX);
  }

  /** Does the same for a shorter section. */
  static ChangedKeys since(ReadState state, Revision position, KeyRange range, long entriesMax) {
    NavigableSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    Revision end = new Revision(state.revisionToRead() + 1, 0);
    int entries = 0;
    long bytes = 0;
    try (LogCursor log = new LogCursor(state.view(), position, end)) {
      for (; log.next(); entries++) {
        LogEntry entry = log.entry();
        if (entries == entriesMax || bytes > BYTES_MAX) {
          return new ChangedKeys(keys, entry.revision(), false);
        }
        if (range.contains(entry.key()) && keys.add(entry.key())) {
          bytes += entry.key().length;
        }
      }
    }
    return new ChangedKeys(keys, end, true);
  }
}
