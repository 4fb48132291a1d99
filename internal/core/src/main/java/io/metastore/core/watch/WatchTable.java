package io.metastore.core.watch;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Hash table of a stream's watchers by id. It uses open addressing and contains references only,
 * because the entries of a {@link java.util.Map} would need more memory than the watchers.
 *
 * <p>Guarded by the stream's lock.
 */
final class WatchTable {
  private static final int SLOTS_MIN = 2;

  private @Nullable Watcher[] slots = new @Nullable Watcher[SLOTS_MIN];
  private int size;

  /** Returns the number of watchers. */
  int size() {
    return size;
  }

  /** Returns a watcher by its id; null if there is none. */
  @Nullable Watcher find(long id) {
    return slots[slot(id)];
  }

  /** Adds a watcher, whose id must not be in use. */
  void add(Watcher watch) {
    if ((size + 1) * 4L > slots.length * 3L) {
      grow();
    }
    slots[slot(watch.id())] = watch;
    size++;
  }

  /** Removes the watcher with an id, if there is one, and closes the gap in the table. */
  void remove(long id) {
    int gap = slot(id);
    if (slots[gap] == null) {
      return;
    }
    slots[gap] = null;
    size--;
    for (int i = following(gap); ; i = following(i)) {
      Watcher moved = slots[i];
      if (moved == null) {
        return;
      }
      slots[i] = null;
      slots[slot(moved.id())] = moved;
    }
  }

  /**
   * Passes every watcher to a consumer, in no particular order. The table must not change
   * meanwhile.
   */
  void forEach(Consumer<Watcher> consumer) {
    for (Watcher watch : slots) {
      if (watch != null) {
        consumer.accept(watch);
      }
    }
  }

  /** Returns the slot of an id, or the slot in which it would be put. */
  private int slot(long id) {
    int slot = (int) ((id * 0x9E3779B97F4A7C15L) >>> 32) & (slots.length - 1);
    Watcher there = slots[slot];
    while (there != null && there.id() != id) {
      slot = following(slot);
      there = slots[slot];
    }
    return slot;
  }

  private int following(int slot) {
    return (slot + 1) & (slots.length - 1);
  }

  private void grow() {
    @Nullable Watcher[] old = slots;
    slots = new @Nullable Watcher[old.length * 2];
    for (Watcher watch : old) {
      if (watch != null) {
        slots[slot(watch.id())] = watch;
      }
    }
  }
}
