package io.metastore.api.memory;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Amount of memory from which a member takes its limits. {@link MemoryShare} is the table of them.
 *
 * <p>A share is a limit, not a reservation. Different overloads fill different shares, and the
 * shares of the heap add up to more than the amount; {@link #sum} says by how much.
 *
 * @param bytes the amount
 */
public record MemoryBudget(long bytes) {
  /** Smallest amount. An eighth of it holds the largest request or value of the default size. */
  public static final long BYTES_MIN = 16L << 20;

  // Read once, because the answer of some garbage collectors changes while the program runs.
  private static final long HEAP_BYTES = Math.max(BYTES_MIN, Runtime.getRuntime().maxMemory());

  /**
   * Checks the amount.
   *
   * @throws IllegalArgumentException if it is below {@link #BYTES_MIN}, or above the heap's size
   */
  public MemoryBudget {
    if (bytes < BYTES_MIN) {
      throw new IllegalArgumentException(
          "memoryBytes: must be at least " + BYTES_MIN + " (16 MiB), is " + bytes);
    }
    if (bytes > HEAP_BYTES) {
      throw new IllegalArgumentException(
          "memoryBytes: must be at most the size of the heap, "
              + HEAP_BYTES
              + ", is "
              + bytes
              + ": lower it, or raise -Xmx");
    }
  }

  /** Returns the budget of a member or a command that has the JVM to itself. */
  public static MemoryBudget ofHeap() {
    return new MemoryBudget(HEAP_BYTES);
  }

  /** Returns the size of a share in bytes, for each of its holders. */
  public long bytes(MemoryShare share) {
    return share.of(bytes);
  }

  /** Returns the bytes that the shares of an area take if all are full at the same time. */
  public long sum(MemoryShare.Area area) {
    return Arrays.stream(MemoryShare.values())
        .filter(share -> share.area() == area)
        .mapToLong(share -> share.holders() * bytes(share))
        .sum();
  }

  /** Returns the shares of an area and their sum in MiB, such as {@code a 8 + b 3*2 = 14}. */
  public String describe(MemoryShare.Area area) {
    return Arrays.stream(MemoryShare.values())
        .filter(share -> share.area() == area)
        .map(this::describe)
        .collect(Collectors.joining(" + ", "", " = " + (sum(area) >> 20)));
  }

  private String describe(MemoryShare share) {
    String name = share.name().toLowerCase(Locale.ROOT).replace('_', '-');
    return name + " " + (share.holders() == 1 ? "" : share.holders() + "*") + (bytes(share) >> 20);
  }
}
