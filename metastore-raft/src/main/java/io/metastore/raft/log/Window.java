package io.metastore.raft.log;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Batches of a stage that are in flight, from the oldest unanswered one to the newest. Not
 * thread-safe.
 */
public final class Window {
  /**
   * Maximum number of batches. An entry must not fall 64 behind the newest one of its member, or it
   * would count as applied (ADR 13).
   */
  public static final int BATCHES_MAX = 32;

  /** Size in bytes at which no further batch follows. */
  public static final long BYTES_MAX = 4L << 20;

  /** Place of one batch. */
  public final class Slot {
    private final long size;
    private boolean answered;

    private Slot(long size) {
      this.size = size;
    }

    /** Frees the place, as soon as all earlier ones are free. */
    public void answered() {
      answered = true;
      while (!slots.isEmpty() && slots.getFirst().answered) {
        bytes -= slots.removeFirst().size;
      }
    }
  }

  private final Deque<Slot> slots = new ArrayDeque<>();
  private long bytes;

  /** Returns true if another batch may follow. */
  public boolean isOpen() {
    return slots.size() < BATCHES_MAX && bytes < BYTES_MAX;
  }

  /** Returns the number of batches. */
  int size() {
    return slots.size();
  }

  /** Returns true if all batches are answered. */
  public boolean isEmpty() {
    return slots.isEmpty();
  }

  /** Adds a batch of a size in bytes. */
  public Slot add(long size) {
    Slot slot = new Slot(size);
    slots.add(slot);
    bytes += size;
    return slot;
  }
}
