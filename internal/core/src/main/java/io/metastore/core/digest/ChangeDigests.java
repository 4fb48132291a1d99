package io.metastore.core.digest;

import io.metastore.api.storage.Keyspace;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.ReentrantLock;
import java.util.zip.CRC32C;

/**
 * Running digests of the writes of the state machine, one for each keyspace and window of the log.
 *
 * <p>A window counts only if all its entries were applied since the last {@link #restart}. {@link
 * #windows}, {@link #describe} and {@link #unchangedSince} are thread-safe; the other methods
 * belong to the apply thread.
 */
public final class ChangeDigests {
  /**
   * Number of the rule by which digests are made. A release that writes other bytes for the same
   * command, or digests them in another way, needs another number.
   */
  public static final int FORMAT = 1;

  /** Number of log indexes in a window. */
  public static final int WINDOW_ENTRIES = 64;

  /** Maximum number of finished windows in memory. */
  static final int WINDOWS_MAX = 4096;

  /**
   * Keyspaces with equal writes on all members. META and LOG also depend on how many entries a
   * member applies at once; what LOG says follows from the others. The bytes in VALUES may differ
   * between releases, but headers have their checksums.
   */
  static final List<Keyspace> COMPARED =
      List.of(
          Keyspace.CURRENT,
          Keyspace.VERSIONS,
          Keyspace.LEASE,
          Keyspace.AUTH,
          Keyspace.ALARM,
          Keyspace.MEMBER);

  private static final long NONE = -1;

  /** Odd, so that a difference in any step remains one. */
  private static final long FACTOR = 0x9E37_79B9_7F4A_7C15L;

  /** Finished window, with the revisions of this store before and after it. */
  private record Finished(DigestWindow window, long fromRevision, long toRevision) {}

  // Used by the apply thread only, as are the next fields.
  private final CRC32C crc = new CRC32C();
  private final long[] running = new long[Keyspace.values().length];
  private long startedAfter;
  private long window = NONE;
  private long index;
  private long windowRevision;

  // Log index of the last write to each keyspace, or a later one.
  private final AtomicLongArray written = new AtomicLongArray(Keyspace.values().length);
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock. The oldest is first.
  private final Deque<Finished> finished = new ArrayDeque<>();

  /**
   * Creates the digests of a store.
   *
   * @param appliedIndex log index of the last entry in the store
   */
  public ChangeDigests(long appliedIndex) {
    restart(appliedIndex);
  }

  /** Starts anew after the contents of the store were replaced, or some writes were undone. */
  public void restart(long appliedIndex) {
    startedAfter = appliedIndex;
    window = NONE;
    clear();
    for (int at = 0; at < written.length(); at++) {
      written.set(at, appliedIndex);
    }
    lock.lock();
    try {
      finished.clear();
    } finally {
      lock.unlock();
    }
  }

  private void clear() {
    Arrays.fill(running, 0);
  }

  /**
   * Begins the entries of a log index. The first index is 1, and each is higher than the last.
   *
   * @param revision revision of the store before them
   */
  public void begin(long index, long revision) {
    this.index = index;
    long next = index / WINDOW_ENTRIES;
    if (next == window) {
      return;
    }
    if (window != NONE && startedAfter < Math.max(1, window * WINDOW_ENTRIES)) {
      finish(revision);
    }
    window = next;
    windowRevision = revision;
    clear();
  }

  @SuppressWarnings("EnumOrdinal") // the index of an array
  private void finish(long revision) {
    List<Long> digests = new ArrayList<>(COMPARED.size());
    for (Keyspace keyspace : COMPARED) {
      digests.add(running[keyspace.ordinal()]);
    }
    lock.lock();
    try {
      if (finished.size() == WINDOWS_MAX) {
        finished.removeFirst();
      }
      finished.addLast(new Finished(new DigestWindow(window, digests), windowRevision, revision));
    } finally {
      lock.unlock();
    }
  }

  /** Adds a written key. */
  public void put(Keyspace keyspace, byte[] key, byte[] value) {
    // Inverted, because an empty value has the CRC 0, which stands for a deletion.
    add(keyspace, key, crc(value) ^ 0xFFFF_FFFFL);
  }

  /** Adds a deleted key. */
  public void delete(Keyspace keyspace, byte[] key) {
    add(keyspace, key, 0);
  }

  @SuppressWarnings("EnumOrdinal") // the index of an array, which is read for every written key
  private void add(Keyspace keyspace, byte[] key, long value) {
    int at = keyspace.ordinal();
    written.setRelease(at, index);
    running[at] = (running[at] ^ (crc(key) << Integer.SIZE | value)) * FACTOR;
  }

  private long crc(byte[] bytes) {
    crc.reset();
    crc.update(bytes, 0, bytes.length);
    return crc.getValue();
  }

  /** Returns the finished windows from a number on, the oldest first. */
  public List<DigestWindow> windows(long from) {
    lock.lock();
    try {
      return finished.stream()
          .map(Finished::window)
          .filter(window -> window.number() >= from)
          .toList();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the place of a window in the history, for a log line. */
  public String describe(DigestWindow window) {
    lock.lock();
    try {
      return "log-index="
          + window.firstIndex()
          + finished.stream()
              .filter(one -> one.window().equals(window))
              .map(one -> " revisions=" + one.fromRevision() + "-" + one.toRevision())
              .findFirst()
              .orElse("");
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns a log index after which no entry has written to a keyspace, in any view that was
   * published before this call.
   */
  @SuppressWarnings("EnumOrdinal") // the index of an array
  public long unchangedSince(Keyspace keyspace) {
    return written.get(keyspace.ordinal());
  }
}
