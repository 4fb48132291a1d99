package io.metastore.backup.bolt;

import io.metastore.backup.TemporaryFile;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Merge sort of entries by key, whose memory does not grow with their number.
 *
 * <p>Entries are collected in memory. When they reach the limit, they are sorted and appended to a
 * temporary file as one <i>run</i>; all runs are merged when they are read. With few entries there
 * is no file.
 *
 * <pre>
 *   added  5 3 │ 8 1 │ 4 2     runs  3 5 │ 1 8 │ 2 4     read  1 2 3 4 5 8
 * </pre>
 *
 * <p>Belongs to one thread at a time.
 */
final class EntrySorter implements Closeable {
  /** Approximate size on the heap of an entry without its bytes. */
  private static final int ENTRY_OVERHEAD_BYTES = 80;

  private static final int WRITE_BUFFER_BYTES = 1 << 18;
  private static final int READ_BUFFER_BYTES_MAX = 1 << 18;
  private static final int READ_BUFFER_BYTES_MIN = 1 << 12;

  private final Path directory;
  private final long memoryMax;
  private final List<Element> memory = new ArrayList<>();
  private long memoryBytes;
  private @Nullable TemporaryFile file;
  // Position in the file after each run.
  private final List<Long> ends = new ArrayList<>();

  /**
   * Creates an empty sorter.
   *
   * @param directory place of the temporary file
   * @param memoryMax largest size of the entries in memory, in bytes
   */
  EntrySorter(Path directory, long memoryMax) {
    this.directory = directory;
    this.memoryMax = memoryMax;
  }

  /**
   * Adds an entry. The arrays must not be changed afterwards.
   *
   * @param value the value, or a shorter reference to it
   */
  void add(byte[] key, int valueBytes, byte[] value) throws IOException {
    memory.add(new Element(0, key, valueBytes, value));
    memoryBytes += ENTRY_OVERHEAD_BYTES + key.length + value.length;
    if (memoryBytes > memoryMax) {
      writeRun();
    }
  }

  /** Ends the collection. Nothing may be added afterwards. */
  void finish() throws IOException {
    if (file == null) {
      sortMemory();
    } else if (!memory.isEmpty()) {
      writeRun();
    }
  }

  private void sortMemory() {
    memory.sort(Comparator.comparing(Element::key, Arrays::compareUnsigned));
  }

  private void writeRun() throws IOException {
    TemporaryFile to = file;
    if (to == null) {
      to = TemporaryFile.in(directory);
      file = to;
    }
    sortMemory();
    DataOutputStream out = new DataOutputStream(new BufferedOutputStream(to, WRITE_BUFFER_BYTES));
    for (Element entry : memory) {
      out.writeInt(entry.key().length);
      out.writeInt(entry.valueBytes());
      out.writeInt(entry.value().length);
      out.write(entry.key());
      out.write(entry.value());
    }
    out.flush();
    ends.add(to.size());
    memory.clear();
    memoryBytes = 0;
  }

  /**
   * Returns all entries in the order of their keys. Call after {@link #finish}, any number of
   * times.
   *
   * @param withValues false if only the sizes of the values are needed
   */
  EntryCursor read(boolean withValues) throws IOException {
    TemporaryFile from = file;
    if (from == null) {
      Iterator<Element> sorted = memory.iterator();
      return () -> sorted.hasNext() ? sorted.next() : null;
    }
    int buffer = Math.clamp(memoryMax / ends.size(), READ_BUFFER_BYTES_MIN, READ_BUFFER_BYTES_MAX);
    Queue<FileRun> runs =
        new PriorityQueue<>(Comparator.comparing(FileRun::key, Arrays::compareUnsigned));
    long start = 0;
    for (long end : ends) {
      runs.add(new FileRun(from.channel(), start, end, buffer));
      start = end;
    }
    return () -> runs.isEmpty() ? null : takeLowest(runs, withValues);
  }

  private static Element takeLowest(Queue<FileRun> runs, boolean withValue) throws IOException {
    FileRun lowest = runs.remove();
    Element entry = lowest.take(withValue);
    if (lowest.next()) {
      runs.add(lowest);
    }
    return entry;
  }

  @Override
  public void close() throws IOException {
    memory.clear();
    if (file != null) {
      file.close();
    }
  }
}
