package io.metastore.protocol.typed;

import io.metastore.api.Bytes;
import io.metastore.api.Delete;
import io.metastore.api.Operation;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.api.Txn;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.api.recipe.KeysText;
import io.metastore.core.task.Failures;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds to a store's refusal the keys or the limit that it is about. The text on the wire cannot
 * have them, because etcd's clients match on it.
 */
final class RefusalDetails {
  private static final int ITEMS_MAX = 5;
  private static final int ITEM_CHARS_MAX = 200;

  private RefusalDetails() {}

  /** Makes the call for an operation, and adds details to its refusal. */
  static <R> R during(Operation request, Supplier<R> call) {
    try {
      return call.get();
    } catch (RefusedException e) {
      String details = of(e.code(), request);
      if (details.isEmpty()) {
        throw e;
      }
      String message = e.getMessage() + " (" + details + ")";
      throw Failures.withCause(new RefusedException(e.code(), message), e.getCause());
    }
  }

  private static String of(ErrorCode code, Operation request) {
    return switch (code) {
      case PERMISSION_DENIED -> some(parts(request).flatMap(RefusalDetails::access));
      case TOO_MANY_OPS -> request instanceof Txn txn ? operations(txn) : "";
      case REQUEST_TOO_LARGE ->
          conditions(request)
              + largest(request, put -> put.value().orElse(Bytes.EMPTY).size())
              + "the limit is --max-request-bytes, or withRequestLimit; by default 1.5 MiB";
      case KEY_TOO_LONG ->
          largest(request, put -> put.key().size())
              + "the limit is --max-key-bytes, or withKeyLimit";
      case DUPLICATE_KEY -> {
        Set<Bytes> once = new HashSet<>();
        String twice = keysOf(puts(request).filter(put -> !once.add(put.key())));
        yield twice.isEmpty() ? "a delete covers a put of " + keysOf(puts(request)) : twice;
      }
      case KEY_NOT_FOUND ->
          keysOf(puts(request).filter(put -> put.value().isEmpty() || put.lease().isEmpty()));
      case LEASE_NOT_FOUND ->
          some(
              puts(request)
                  .filter(put -> put.lease().orElse(0) != 0)
                  .map(put -> "lease %x for %s".formatted(put.lease().orElse(0), put.key())));
      case COMPACTED, FUTURE_REV ->
          some(
              parts(request)
                  .flatMap(part -> part instanceof Range range ? Stream.of(range) : Stream.empty())
                  .filter(range -> range.revision() != 0)
                  .map(range -> "revision " + range.revision()));
      default -> "";
    };
  }

  /** Returns an operation, and all operations within it. */
  private static Stream<Operation> parts(Operation operation) {
    if (operation instanceof Txn txn) {
      Stream<Operation> inner = Stream.concat(txn.success().stream(), txn.failure().stream());
      return Stream.concat(Stream.of(operation), inner.flatMap(RefusalDetails::parts));
    }
    return Stream.of(operation);
  }

  private static Stream<Put> puts(Operation request) {
    return parts(request).filter(Put.class::isInstance).map(Put.class::cast);
  }

  private static Stream<String> access(Operation part) {
    return switch (part) {
      case Range range -> Stream.of("a read of " + KeysText.of(range.keys()));
      case Put put -> Stream.of("a put of the key " + put.key());
      case Delete delete -> Stream.of("a delete of " + KeysText.of(delete.keys()));
      case Txn txn -> txn.compares().stream().map(one -> "a read of " + KeysText.of(one.keys()));
    };
  }

  private static String operations(Txn txn) {
    return longestPath(txn)
        + " operations or conditions; the limit is --max-txn-ops, or withTxnLimit; by default 128";
  }

  /** Returns the number that the limit applies to: the longest list, plus that of nested ones. */
  private static int longestPath(Txn txn) {
    int nested =
        Stream.concat(txn.success().stream(), txn.failure().stream())
            .mapToInt(part -> part instanceof Txn inner ? longestPath(inner) : 0)
            .max()
            .orElse(0);
    int branch = Math.max(txn.success().size(), txn.failure().size());
    return Math.max(txn.compares().size(), branch) + nested;
  }

  /** A transaction as a function has a condition for each key that it has read. */
  private static String conditions(Operation request) {
    int count =
        parts(request).mapToInt(part -> part instanceof Txn txn ? txn.compares().size() : 0).sum();
    return count > 1 ? count + " conditions or keys that were read; " : "";
  }

  private static String largest(Operation request, ToIntFunction<Put> size) {
    return puts(request)
        .max(Comparator.comparingInt(size))
        .map(put -> size.applyAsInt(put) + " bytes in the put of " + keysOf(Stream.of(put)) + "; ")
        .orElse("");
  }

  private static String keysOf(Stream<Put> puts) {
    return some(puts.map(put -> put.key().toString()));
  }

  private static String some(Stream<String> items) {
    List<String> all = items.distinct().toList();
    return all.stream()
            .limit(ITEMS_MAX)
            .map(
                item ->
                    item.length() > ITEM_CHARS_MAX
                        ? item.substring(0, ITEM_CHARS_MAX) + "..."
                        : item)
            .collect(Collectors.joining(", "))
        + (all.size() > ITEMS_MAX ? ", and " + (all.size() - ITEMS_MAX) + " more" : "");
  }
}
