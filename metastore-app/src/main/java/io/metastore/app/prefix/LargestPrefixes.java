package io.metastore.app.prefix;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Finder of the prefixes with the most bytes, at any depth, in one pass over sorted keys. It keeps
 * only the prefixes of the last key and the result. Not thread-safe.
 *
 * <p>A prefix is listed only where a name ends: after punctuation, at the end of a key, or after at
 * least three bytes that its keys have in common. It is left out if a longer one has nine tenths of
 * its bytes.
 *
 * <pre>
 *   /app/jobs/1 … /app/jobs/999    1 kB each      /app/jobs/    not /app/, and not /app/jobs/1…
 *   user1 … user999                1 kB each      user
 *   db:a, db:b                     1 MB, 1 kB     db:a          not db:
 * </pre>
 */
public final class LargestPrefixes {
  private static final int PREFIXES_MAX = 20;
  private static final int NAME_BYTES_MIN = 3;
  private static final double NEARLY_ALL = 0.9;

  /** Share of all bytes below which a prefix is not worth listing. */
  private static final double SHARE_MIN = 0.01;

  private static final Comparator<Ranked> LARGEST_FIRST =
      Comparator.comparingLong((Ranked each) -> -each.total())
          .thenComparing(Ranked::prefix, ByteString.unsignedLexicographicalComparator());

  /**
   * Prefix with the size of its keys.
   *
   * @param single true if only the key that equals the prefix is counted
   */
  public record Ranked(ByteString prefix, boolean single, long bytes, long historyBytes) {
    long total() {
      return bytes + historyBytes;
    }
  }

  /** Sums of a prefix to which further keys may belong. */
  private static final class OpenPrefix {
    private long bytes;
    private long historyBytes;
    // Size of the largest candidate that begins with this prefix.
    private long innerBytes;
    // Length of the longest prefix that all these keys have.
    private int commonLength;

    long total() {
      return bytes + historyBytes;
    }
  }

  private final PriorityQueue<Ranked> largest = new PriorityQueue<>(LARGEST_FIRST.reversed());
  // The prefixes of the last key, indexed by their length, and then that key alone.
  private final List<OpenPrefix> open = new ArrayList<>(List.of(new OpenPrefix()));
  private ByteString last = ByteString.EMPTY;

  /** Begins a pass. */
  public LargestPrefixes() {}

  /** Counts a record. Its key must not be empty, nor smaller than the previous one. */
  public void add(ByteString key, long bytes, long historyBytes) {
    if (!key.equals(last)) {
      int common = 0;
      int shorter = Math.min(key.size(), last.size());
      while (common < shorter && key.byteAt(common) == last.byteAt(common)) {
        common++;
      }
      closeLongerThan(common);
      last = key;
      while (open.size() < key.size() + 2) {
        open.add(new OpenPrefix());
      }
      open.getLast().commonLength = key.size();
    }
    open.getLast().bytes += bytes;
    open.getLast().historyBytes += historyBytes;
  }

  /** Ends the pass, and returns the prefixes, the largest first. One may contain another. */
  public List<Ranked> finish() {
    closeLongerThan(0);
    double bytesMin = SHARE_MIN * (double) open.getFirst().total();
    return largest.stream().filter(each -> each.total() >= bytesMin).sorted(LARGEST_FIRST).toList();
  }

  private void closeLongerThan(int lengthMax) {
    for (int length = open.size() - 1; length > lengthMax; length--) {
      OpenPrefix closed = open.removeLast();
      if (length > last.size()) {
        offer(closed, last.size(), /* single= */ true);
      } else if (isPunctuation(last.byteAt(length - 1))) {
        offer(closed, length, /* single= */ false);
      } else if (closed.commonLength - length + 1 >= NAME_BYTES_MIN
          // Keys without any name are grouped by their first bytes.
          || (length == 1 && closed.innerBytes < SHARE_MIN * (double) closed.total())) {
        offer(closed, closed.commonLength, /* single= */ false);
      }
      OpenPrefix parent = open.getLast();
      parent.commonLength = parent.total() == 0 ? closed.commonLength : length - 1;
      parent.bytes += closed.bytes;
      parent.historyBytes += closed.historyBytes;
      parent.innerBytes = Math.max(parent.innerBytes, closed.innerBytes);
    }
  }

  private static boolean isPunctuation(byte character) {
    return character >= 0 && !Character.isLetterOrDigit(character);
  }

  private void offer(OpenPrefix sums, int length, boolean single) {
    if (sums.innerBytes < NEARLY_ALL * (double) sums.total()) {
      sums.innerBytes = sums.total();
      largest.add(new Ranked(last.substring(0, length), single, sums.bytes, sums.historyBytes));
      if (largest.size() > PREFIXES_MAX) {
        largest.remove();
      }
    }
  }
}
