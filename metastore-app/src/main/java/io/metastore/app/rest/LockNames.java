package io.metastore.app.rest;

import static java.util.function.Predicate.not;

import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.api.Range;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Search for one page of the names of locks and elections. The store has no list of them, so they
 * are found by their keys, which end in a slash and the id of their own lease. Few leases are asked
 * for their keys. With many leases, the keys are scanned. Not thread-safe.
 */
final class LockNames {
  /** As in Go, a negative id is written with a minus sign. */
  private static final Pattern SUFFIX = Pattern.compile("/(-?[0-7]?[0-9a-f]{1,15})\\z");

  private final CallerStore store;
  private final SearchText text;
  private final int limit;
  private final NavigableSet<Bytes> names = new TreeSet<>();
  // The worker's thread owns it. The last key that the page covers.
  private Bytes last;

  LockNames(CallerStore store, SearchText text, Bytes after, int limit) {
    this.store = store;
    this.text = text;
    this.last = after;
    this.limit = limit;
  }

  /** Names, and the key after which the next page begins; empty on the last page. */
  record Page(NavigableSet<Bytes> names, Optional<Bytes> next) {}

  Page find() {
    boolean complete =
        LeaseSurvey.ids(store)
            .map(ids -> leasedKeys(ids).map(this::visitAll).orElseGet(() -> scanKeys(ids)))
            .orElseGet(() -> scan(range -> range, KeyValue::lease));
    return new Page(names, complete ? Optional.empty() : Optional.of(last));
  }

  /** Returns the keys of locks with their leases; empty if that takes too many calls or keys. */
  private Optional<NavigableMap<Bytes, Long>> leasedKeys(List<Long> ids) {
    if (ids.size() > LeaseSurvey.LEASES_MAX) {
      return Optional.empty();
    }
    NavigableMap<Bytes, Long> leased = new TreeMap<>();
    int keysRead = 0;
    for (long id : ids) {
      if (keysRead >= ScanBudget.KEYS_MAX) {
        return Optional.empty();
      }
      for (Bytes key : LeaseSurvey.find(store, id).keys()) {
        keysRead++;
        if (name(key, id).isPresent()) {
          leased.put(store.keep(key), id);
        }
      }
    }
    return Optional.of(leased);
  }

  private boolean visitAll(NavigableMap<Bytes, Long> leased) {
    return leased.tailMap(last, false).entrySet().stream()
        .allMatch(key -> visit(key.getKey(), key.getValue()));
  }

  /** Scans without the values. That is much cheaper, but leaves out the keys' leases. */
  private boolean scanKeys(List<Long> ids) {
    Set<Long> running = new HashSet<>(ids);
    return scan(Range::keysOnly, entry -> leaseIfNamed(entry.key(), running));
  }

  private boolean scan(UnaryOperator<Range> options, ToLongFunction<KeyValue> lease) {
    ScanBudget budget = new ScanBudget();
    return store
        .readable(Bytes.EMPTY, 0)
        .after(last)
        .scan(
            store.typed(),
            options,
            entry -> {
              budget.spend(entry);
              return visit(entry.key(), lease.applyAsLong(entry)) && budget.hasRoom();
            });
  }

  /** Reads the lease of a key that ends in the id of a running lease. Returns 0 for other keys. */
  private long leaseIfNamed(Bytes key, Set<Long> running) {
    Matcher suffix = SUFFIX.matcher(key.utf8());
    return suffix.find() && running.contains(Long.parseLong(suffix.group(1), 16))
        ? store.typed().range(Range.of(key).serializable()).first().map(KeyValue::lease).orElse(0L)
        : 0;
  }

  /** Takes the next key. Returns false if it belongs to a lock that the page has no room for. */
  private boolean visit(Bytes key, long lease) {
    Optional<Bytes> name = name(key, lease).filter(text::isIn).filter(not(names::contains));
    if (name.isPresent() && names.size() == limit) {
      return false;
    }
    name.map(store::keep).ifPresent(names::add);
    last = key;
    return true;
  }

  /** Returns the name of the lock that a key of a lease belongs to; empty if it is another key. */
  private static Optional<Bytes> name(Bytes key, long lease) {
    byte[] bytes = key.toByteArray();
    byte[] suffix = Bytes.of("/" + Long.toString(lease, 16)).toByteArray();
    int end = bytes.length - suffix.length;
    return lease != 0
            && end > 0
            && Arrays.equals(bytes, end, bytes.length, suffix, 0, suffix.length)
        ? Optional.of(Bytes.copyOf(Arrays.copyOf(bytes, end)))
        : Optional.empty();
  }
}
