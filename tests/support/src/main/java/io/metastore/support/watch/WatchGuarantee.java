package io.metastore.support.watch;

import io.metastore.support.watch.RecordedWatch.Part;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/**
 * Guarantee of etcd for watches. Source: etcd's API guarantees page; the checks are those of {@code
 * tests/robustness/validate/watch.go}.
 */
public enum WatchGuarantee {
  /** Only events of the requested keys and kinds come, from the requested revision on. */
  FILTERABLE(GuaranteeChecks::filterable),

  /** Events come in the order in which they happened. */
  ORDERED(GuaranteeChecks::ordered),

  /** No event comes twice on one stream. */
  UNIQUE(GuaranteeChecks::unique),

  /** All events of a revision come in one response, which may be split into fragments. */
  ATOMIC(GuaranteeChecks::atomic),

  /** After a bookmark at a revision, no event of it or of an earlier revision comes. */
  BOOKMARKABLE(GuaranteeChecks::bookmarkable),

  /** A stream begins with the first requested event from its start revision on. */
  RESUMABLE(GuaranteeChecks::resumable),

  /** Every requested event comes, with the real key and value, and no invented one does. */
  RELIABLE(GuaranteeChecks::reliable),

  /** Events have the key's previous state if that is requested and not compacted. */
  PREV_KV(GuaranteeChecks::prevKv);

  /** Check of one guarantee on one stream. */
  @FunctionalInterface
  interface Check {
    /**
     * Looks for a violation.
     *
     * @param last whether this is the last stream, which must reach the end of the history
     * @return a description of the violation, if there is one
     */
    Optional<String> breach(RecordedWatch watch, Part part, boolean last, EventHistory history);
  }

  // The checks are method references without state, so the constants are immutable.
  @SuppressWarnings("ImmutableEnumChecker")
  private final Check check;

  WatchGuarantee(Check check) {
    this.check = check;
  }

  /** Returns a description of how this guarantee was broken, if it was. */
  public Optional<String> breach(RecordedWatch watch, EventHistory history) {
    for (int i = 0; i < watch.parts().size(); i++) {
      boolean last = i == watch.parts().size() - 1;
      Optional<String> breach = check.breach(watch, watch.parts().get(i), last, history);
      if (breach.isPresent()) {
        return Optional.of("stream " + i + ": " + breach.get());
      }
    }
    return Optional.empty();
  }

  /**
   * Returns all broken guarantees, with a description of each violation.
   *
   * @param watch a record that was taken until the watch had received the whole history
   */
  public static Map<WatchGuarantee, String> broken(RecordedWatch watch, EventHistory history) {
    Map<WatchGuarantee, String> broken = new EnumMap<>(WatchGuarantee.class);
    for (WatchGuarantee guarantee : values()) {
      guarantee.breach(watch, history).ifPresent(breach -> broken.put(guarantee, breach));
    }
    return broken;
  }
}
