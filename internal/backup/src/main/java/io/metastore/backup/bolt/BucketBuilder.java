package io.metastore.backup.bolt;

import java.util.ArrayList;
import java.util.List;

/**
 * Builder of a bucket's tree from sorted elements. It has one unfinished page for each level. A
 * full page is written and becomes an element of the level above.
 *
 * <pre>
 *   level 1   a→2  d→3                 the root, written last
 *   level 0   a b c │ d e f │ g h      pages 2 and 3 are written, g h is unfinished
 * </pre>
 *
 * <p>Belongs to one thread.
 */
final class BucketBuilder {
  /** Smallest number of elements in a branch page: bbolt merges smaller ones with others. */
  private static final int CHILDREN_MIN = 2;

  /**
   * A leaf grows beyond one page while more than this part of it would be empty. Otherwise values
   * of 4 KiB would take two pages each.
   */
  private static final int EMPTY_PART = 8;

  /** Unfinished page of one level. */
  private static final class Level {
    private final List<Element> elements = new ArrayList<>();
    private long bytes = BoltFormat.PAGE_HEADER_BYTES;

    void add(Element element) {
      elements.add(element);
      bytes += element.bytes();
    }

    boolean isWellFilled() {
      return Math.floorMod(-bytes, BoltFormat.PAGE_BYTES) <= bytes / EMPTY_PART;
    }

    boolean hasRoomFor(Element element) {
      return bytes + element.bytes() <= BoltFormat.PAGE_BYTES;
    }
  }

  private final PageOutput output;
  // From the leaves to the root.
  private final List<Level> levels = new ArrayList<>(List.of(new Level()));

  BucketBuilder(PageOutput output) {
    this.output = output;
  }

  /** Adds an element whose key is greater than all earlier ones. */
  void add(Element element) {
    add(0, element);
  }

  private void add(int index, Element element) {
    if (index == levels.size()) {
      levels.add(new Level());
    }
    Level level = levels.get(index);
    if (!level.hasRoomFor(element) && !level.elements.isEmpty()) {
      if (index == 0) {
        if (level.isWellFilled()) {
          writePage(index);
        }
      } else if (level.elements.size() > CHILDREN_MIN) {
        // The last element moves to the next page, which then has enough even if it is the last.
        Element moved = level.elements.removeLast();
        level.bytes -= moved.bytes();
        writePage(index);
        levels.get(index).add(moved);
      }
    }
    levels.get(index).add(element);
  }

  private void writePage(int index) {
    Level full = levels.set(index, new Level());
    long page = output.add(index == 0, full.elements, full.bytes);
    add(index + 1, Element.child(full.elements.getFirst().key(), page));
  }

  /** Writes the unfinished pages. Returns the number of the tree's root. */
  long finish() {
    int index = 0;
    while (index < levels.size() - 1) {
      writePage(index);
      index++;
    }
    Level top = levels.getLast();
    return output.add(index == 0, top.elements, top.bytes);
  }
}
