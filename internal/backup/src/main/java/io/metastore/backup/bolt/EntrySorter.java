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
import java.util.List;
import java.util.PriorityQueue;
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

  /** Entry in memory. Nothing compares entries, so the arrays are not wrapped. */
  @SuppressWarnings("ArrayRecordComponent")
  private record Entry(byte[] key, int valueBytes, byte[] value) {}

  private final Path directory;
  private final long memoryMax;
  private final List<Entry> memory = new ArrayList<>();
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
    memory.add(new Entry(key, valueBytes, value));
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
    memory.sort(Comparator.comparing(Entry::key, Arrays::compareUnsigned));
  }

  private void writeRun() throws IOException {
    TemporaryFile to = file;
    if (to == null) {
      to = TemporaryFile.in(directory);
      file = to;
    }
    sortMemory();
    DataOutputStream out = new DataOutputStream(new BufferedOutputStream(to, WRITE_BUFFER_BYTES));
    for (Entry entry : memory) {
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
   */
  EntryCursor read() throws IOException {
    TemporaryFile from = file;
    if (from == null) {
      return new MemoryRun();
    }
    int buffer = Math.clamp(memoryMax / ends.size(), READ_BUFFER_BYTES_MIN, READ_BUFFER_BYTES_MAX);
    Merge merge = new Merge();
    long start = 0;
    for (long end : ends) {
      merge.add(new FileRun(from.channel(), start, end, buffer));
      start = end;
    }
    return merge;
  }

  @Override
  public void close() throws IOException {
    memory.clear();
    if (file != null) {
      file.close();
    }
  }

  /** The entries in memory, after they were sorted. */
  private final class MemoryRun implements EntryCursor {
    private int index = -1;

    @Override
    public boolean next() {
      index++;
      return index < memory.size();
    }

    @Override
    public byte[] key() {
      return memory.get(index).key();
    }

    @Override
    public int valueBytes() {
      return memory.get(index).valueBytes();
    }

    @Override
    public byte[] value() {
      return memory.get(index).value();
    }
  }

  /** Merge of all runs. */
  private static final class Merge implements EntryCursor {
    private final PriorityQueue<EntryCursor> runs =
        new PriorityQueue<>(Comparator.comparing(EntryCursor::key, Arrays::compareUnsigned));

    // The run with the current entry, which is not in the queue. Null before the first entry.
    private @Nullable EntryCursor at;

    void add(EntryCursor run) throws IOException {
      if (run.next()) {
        runs.add(run);
      }
    }

    @Override
    public boolean next() throws IOException {
      if (at != null) {
        add(at);
      }
      at = runs.poll();
      return at != null;
    }

    private EntryCursor at() {
      if (at == null) {
        throw new IllegalStateException("the merge is not at an entry");
      }
      return at;
    }

    @Override
    public byte[] key() {
      return at().key();
    }

    @Override
    public int valueBytes() {
      return at().valueBytes();
    }

    @Override
    public byte[] value() throws IOException {
      return at().value();
    }
  }
}
