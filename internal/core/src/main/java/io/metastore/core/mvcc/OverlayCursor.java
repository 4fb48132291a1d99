package io.metastore.core.mvcc;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.ScanDirection;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/**
 * Cursor that merges another cursor with the entries of an overlay. If both have a key, the
 * overlay's entry counts.
 */
final class OverlayCursor implements Cursor {
  private final Cursor below;
  private final Iterator<Map.Entry<byte[], byte[]>> above;
  private final ScanDirection direction;

  // The next entry of each side, not returned yet.
  private boolean belowLeft;
  private Map.@Nullable Entry<byte[], byte[]> aboveNext;
  // True if the current entry is the one of the cursor below, which must then advance at the next
  // step.
  private boolean belowTaken;
  // The current entry if it is one of the overlay.
  private Map.@Nullable Entry<byte[], byte[]> currentAbove;

  /**
   * Creates a cursor, positioned before the first entry.
   *
   * @param above the entries of the overlay, in the cursor's direction
   */
  OverlayCursor(Cursor below, NavigableMap<byte[], byte[]> above, ScanDirection direction) {
    this.below = below;
    this.above = above.entrySet().iterator();
    this.direction = direction;
    this.belowLeft = below.next();
    this.aboveNext = nextAbove();
  }

  private Map.@Nullable Entry<byte[], byte[]> nextAbove() {
    return above.hasNext() ? above.next() : null;
  }

  @Override
  public boolean next() {
    if (belowTaken) {
      belowLeft = below.next();
      belowTaken = false;
    }
    for (var candidate = aboveNext; candidate != null; candidate = aboveNext) {
      int order = belowLeft ? compare(below.key(), candidate.getKey()) : 1;
      if (order < 0) {
        break;
      }
      aboveNext = nextAbove();
      if (order == 0) {
        belowLeft = below.next();
      }
      if (!OverlayView.isDeleted(candidate.getValue())) {
        currentAbove = candidate;
        return true;
      }
    }
    currentAbove = null;
    belowTaken = belowLeft;
    return belowLeft;
  }

  private int compare(byte[] a, byte[] b) {
    int order = Arrays.compareUnsigned(a, b);
    return direction == ScanDirection.FORWARD ? order : -order;
  }

  @Override
  public byte[] key() {
    return currentAbove == null ? below.key() : currentAbove.getKey();
  }

  @Override
  public byte[] value() {
    return currentAbove == null ? below.value() : currentAbove.getValue();
  }

  @Override
  public byte[] valuePrefix(int length) {
    return currentAbove == null ? below.valuePrefix(length) : currentAbove.getValue();
  }

  @Override
  public int valueLength() {
    return currentAbove == null ? below.valueLength() : currentAbove.getValue().length;
  }

  @Override
  public void close() {
    below.close();
  }
}
