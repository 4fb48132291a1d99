package io.metastore.app.config;

import static io.metastore.app.config.value.Setting.Group.LIMITS;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryShare;
import io.metastore.app.config.value.Parsers;
import io.metastore.app.config.value.Setting;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Setting for the memory of the whole process (ADR 55). A JVM cannot change the maximum of its
 * heap, so {@code bin/metastore} asks a JVM of its own for the setting, and then starts the server
 * with a heap of two fifths of it. The other limits are shares of that heap.
 */
public final class MemoryLimit {
  /** Smallest limit that has room for the fixed costs beside the shares. */
  private static final long BYTES_MIN = 384L << 20;

  private static final long BYTES_MAX = 1L << 40;

  /** The JVM's classes, compiled code, compilers and stacks. */
  private static final long FIXED_BYTES = 104L << 20;

  /** Threads and pools of buffers that exist for each processor. */
  private static final long PROCESSOR_BYTES = 2L << 20;

  /** Size of a request up to which the shares have room for its copies outside the heap. */
  private static final long USUAL_REQUEST_BYTES = 1536L << 10;

  /** Copies of a large value that sockets, memtables and merges hold beyond their shares. */
  private static final int NATIVE_COPIES = 16;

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
    return Resolution.of(flags, environment, dialect).optional(MEMORY_LIMIT);
  }

  /** Returns the warnings about the memory of this process. */
  static List<String> warnings(Resolution found) throws ConfigException {
    Optional<String> ofSum =
        sumWarning(found, heapBytes(), Runtime.getRuntime().availableProcessors());
    return Stream.of(
            warning(found, heapBytes()).or(() -> ofSum), requestWarning(found, heapBytes()))
        .flatMap(Optional::stream)
        .toList();
  }

  /** Returns a warning if the JVM was started with a heap that does not fit into the limit. */
  static Optional<String> warning(Resolution found, long heapBytes) throws ConfigException {
    return found
        .optional(MEMORY_LIMIT)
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

  /** Returns a warning if the parts of the process together can take more than the limit. */
  static Optional<String> sumWarning(Resolution found, long heapBytes, int processors)
      throws ConfigException {
    Optional<Long> limit = found.optional(MEMORY_LIMIT);
    if (limit.isEmpty()) {
      return Optional.empty();
    }
    long jvm = FIXED_BYTES + processors * PROCESSOR_BYTES;
    long network = networkBytes(heapBytes);
    long engine = engineBytes(found, heapBytes);
    long requests =
        NATIVE_COPIES * Math.max(0, found.get(Settings.MAX_REQUEST_BYTES) - USUAL_REQUEST_BYTES);
    long sum = jvm + heapBytes + network + engine + requests;
    if (sum <= limit.get()) {
      return Optional.empty();
    }
    return Optional.of(
        ("%s may be exceeded, because the member can take %d MiB (JVM on %d processors %d, heap %d,"
                + " network buffers %d, storage engine %d, raised --max-request-bytes %d): raise"
                + " the limit, or lower a part that you have set")
            .formatted(
                found.value(MEMORY_LIMIT).spelled(),
                Math.ceilDiv(sum, 1 << 20),
                processors,
                jvm >> 20,
                heapBytes >> 20,
                network >> 20,
                engine >> 20,
                requests >> 20));
  }

  /** Returns the sum of the network's shares, which is proportional to the heap. */
  private static long networkBytes(long heapBytes) {
    MemoryBudget smallest = new MemoryBudget(MemoryBudget.BYTES_MIN);
    return (heapBytes >> 20) * smallest.sum(MemoryShare.Area.NETWORK) / (smallest.bytes() >> 20);
  }

  private static long engineBytes(Resolution found, long heapBytes) throws ConfigException {
    if (!found.get(Settings.STORAGE_ENGINE).equals("rocksdb")) {
      return 0;
    }
    // The engine itself refuses a setting that is no number.
    String bytes = engineSettings(found, heapBytes).getOrDefault("memory-bytes", "");
    return bytes.matches("[0-9]{1,15}")
        ? Long.parseLong(bytes)
        : Math.min(heapBytes, LARGE_HEAP_BYTES) / 4;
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
    Optional<Long> limit = found.optional(MEMORY_LIMIT);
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
