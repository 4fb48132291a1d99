package io.metastore.app.config;

import static io.metastore.app.config.value.Setting.Group.LIMITS;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.app.config.value.Parsers;
import io.metastore.app.config.value.Setting;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Setting for the memory of the whole process (ADR 55). A JVM cannot change the maximum of its
 * heap, so {@code bin/metastore} asks a JVM of its own for the setting, and then starts the server
 * with a heap of two fifths of it. The other limits are shares of that heap.
 */
public final class MemoryLimit {
  /** The JVM needs about 170 MiB, and the heap and the engine take half of the limit. */
  private static final long BYTES_MIN = 384L << 20;

  private static final long BYTES_MAX = 1L << 40;

  /** The log, the store, watches and replies each hold copies of a large write. */
  private static final int LIMIT_PER_REQUEST = 64;

  /** Heap above which the rocksdb engine's default stops growing. */
  private static final long LARGE_HEAP_BYTES = 1L << 30;

  static final Setting<Long> MEMORY_LIMIT =
      new Setting<>(
          "memory-limit",
          LIMITS,
          "size",
          "",
          Parsers.size(BYTES_MIN, BYTES_MAX),
          "Memory for the whole process, such as 512MiB or 4GiB. The heap, the caches and the"
              + " limits of queues follow from it, and take memory only as needed. Default: 2.5GiB,"
              + " or the container's limit if that is lower");

  private MemoryLimit() {}

  /**
   * Returns the limit in bytes; empty if the operator has set none. Checks no other setting.
   *
   * @param flags values of each flag, by the name of the setting
   * @throws ConfigException if the value or the configuration file cannot be used
   */
  public static Optional<Long> given(
      Map<String, List<String>> flags, Map<String, String> environment, Dialect dialect)
      throws ConfigException {
    return given(Resolution.of(flags, environment, dialect));
  }

  private static Optional<Long> given(Resolution found) throws ConfigException {
    return found.present(MEMORY_LIMIT) ? Optional.of(found.get(MEMORY_LIMIT)) : Optional.empty();
  }

  /** Returns a warning if the JVM was started with a heap that does not fit into the limit. */
  static Optional<String> warning(Resolution found, long heapBytes) throws ConfigException {
    return given(found)
        .filter(limit -> heapBytes > limit / 2)
        .map(
            limit ->
                ("%s may be exceeded, because the heap may grow to %d MiB: start the server with"
                        + " bin/metastore and without -Xmx, or set -Xmx%dm")
                    .formatted(
                        found.value(MEMORY_LIMIT).spelled(),
                        heapBytes >> 20,
                        (limit * 2 / 5) >> 20));
  }

  /** Returns a warning if the copies of the largest request may not fit into the heap. */
  static Optional<String> requestWarning(Resolution found, long heapBytes) throws ConfigException {
    long limitBytes = (long) LIMIT_PER_REQUEST * found.get(Settings.MAX_REQUEST_BYTES);
    return limitBytes <= Math.max(BYTES_MIN, heapBytes * 5 / 2)
        ? Optional.empty()
        : Optional.of(
            "%s can exhaust the heap of %d MiB: give every member --memory-limit=%dMiB"
                .formatted(
                    found.value(Settings.MAX_REQUEST_BYTES).spelled(),
                    heapBytes >> 20,
                    Math.ceilDiv(limitBytes, 1 << 20)));
  }

  /** Returns the engine's settings. Under a large limit, RocksDB's caches grow with the heap. */
  static Map<String, String> engineSettings(Resolution found, long heapBytes)
      throws ConfigException {
    Map<String, String> settings = new HashMap<>(found.get(Settings.STORAGE_OPTION));
    Optional<Long> limit = given(found);
    if (limit.isPresent() && found.get(Settings.STORAGE_ENGINE).equals("rocksdb")) {
      // The heap is smaller than the limit allows in a smaller container.
      long bytes = Math.min(heapBytes, limit.get() * 2 / 5);
      if (bytes > LARGE_HEAP_BYTES) {
        settings.putIfAbsent("memory-bytes", Long.toString(bytes / 4));
      }
    }
    return Map.copyOf(settings);
  }

  /** Returns the size to which the heap of this JVM may grow. */
  static long heapBytes() {
    return MemoryBudget.ofHeap().bytes();
  }
}
