package io.metastore.api.memory;

import io.metastore.api.memory.MemoryShare.Area;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Memory of one member, divided by the plan in {@link MemoryShare}. All parts of a member, and its
 * front end, must take their pools from the same instance.
 *
 * <p>Thread-safe.
 */
public final class MemoryBudget {
  /** Smallest amount. An eighth of it holds the largest request or value of the default size. */
  public static final long BYTES_MIN = 16L << 20;

  // Read once, because the answer of some garbage collectors changes while the program runs.
  private static final long HEAP_BYTES = Math.max(BYTES_MIN, Runtime.getRuntime().maxMemory());

  private final long bytes;
  private final Map<MemoryShare, MemoryPool> pools = new EnumMap<>(MemoryShare.class);

  /**
   * Creates a budget whose pools are empty.
   *
   * @throws IllegalArgumentException if the amount is below {@link #BYTES_MIN}, or above the heap's
   *     size
   */
  public MemoryBudget(long bytes) {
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
    this.bytes = bytes;
    // The common part is the first share of its area, and so the only pool without a lender.
    Map<Area, MemoryPool> common = new EnumMap<>(Area.class);
    for (MemoryShare share : MemoryShare.values()) {
      String name = share.poolName();
      if (name != null) {
        long beyond = beyondBudget(share);
        MemoryPool pool =
            new MemoryPool(
                name,
                share.own(bytes) + beyond,
                share.total(bytes) + beyond,
                common.get(share.area()));
        common.putIfAbsent(share.area(), pool);
        pools.put(share, pool);
      }
    }
  }

  /**
   * Returns what a share may take from the heap outside this budget. A budget bounds the work of a
   * member, not the number of its clients. So connections have their share of the whole heap.
   */
  private long beyondBudget(MemoryShare share) {
    return share == MemoryShare.CONNECTIONS ? share.total(HEAP_BYTES) - share.total(bytes) : 0;
  }

  /** Returns a new budget for a member or a command that has the JVM to itself. */
  public static MemoryBudget ofHeap() {
    return new MemoryBudget(HEAP_BYTES);
  }

  /** Returns the amount. */
  public long bytes() {
    return bytes;
  }

  /** Returns the limit of a share in bytes, for each of its holders. */
  public long bytes(MemoryShare share) {
    return share.of(bytes);
  }

  /** Returns the pool of a share that has one. */
  public MemoryPool pool(MemoryShare share) {
    MemoryPool pool = pools.get(share);
    if (pool == null) {
      throw new IllegalArgumentException(share + " has no pool");
    }
    return pool;
  }

  /** Returns all pools, in the order of the plan. */
  public List<MemoryPool> pools() {
    return List.copyOf(pools.values());
  }

  /** Returns the bytes that the shares of an area take if all are full at the same time. */
  public long sum(Area area) {
    return parts(area).mapToLong(share -> share.own(bytes)).sum();
  }

  /** Returns the parts of an area and their sum in MiB, such as {@code a 8 + b 6 = 14}. */
  public String describe(Area area) {
    return parts(area)
        .map(share -> share.name().replace('_', '-') + " " + (share.own(bytes) >> 20))
        .collect(Collectors.joining(" + ", "", " = " + (sum(area) >> 20)))
        .toLowerCase(Locale.ROOT);
  }

  private Stream<MemoryShare> parts(Area area) {
    return Arrays.stream(MemoryShare.values())
        .filter(share -> share.area() == area && share.own(bytes) > 0);
  }
}
