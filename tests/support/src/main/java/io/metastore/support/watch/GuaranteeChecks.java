package io.metastore.support.watch;

import io.metastore.support.model.KeyChange;
import io.metastore.support.watch.RecordedWatch.Part;
import io.metastore.support.watch.RecordedWatch.Response;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Implementations of the checks in {@link WatchGuarantee}. Each checks only its own guarantee, so
 * that a simple violation of one is not reported as a violation of others.
 */
final class GuaranteeChecks {
  private GuaranteeChecks() {}

  static Optional<String> filterable(
      RecordedWatch watch, Part part, boolean last, EventHistory history) {
    return events(part).stream()
        .filter(
            event ->
                event.revision() < part.from() || !EventHistory.isRequested(watch.asked(), event))
        .findFirst()
        .map(event -> "not requested by the watch from revision " + part.from() + " on: " + event);
  }

  static Optional<String> ordered(
      RecordedWatch watch, Part part, boolean last, EventHistory history) {
    int before = -1;
    for (KeyChange event : events(part)) {
      OptionalInt index = history.indexOf(event);
      if (index.isPresent()) {
        if (index.getAsInt() < before) {
          return Optional.of(event + " came after " + history.event(before));
        }
        before = index.getAsInt();
      }
    }
    return Optional.empty();
  }

  static Optional<String> unique(
      RecordedWatch watch, Part part, boolean last, EventHistory history) {
    Set<Integer> seen = new HashSet<>();
    for (KeyChange event : events(part)) {
      OptionalInt index = history.indexOf(event);
      if (index.isPresent() && !seen.add(index.getAsInt())) {
        return Optional.of("came twice: " + event);
      }
    }
    return Optional.empty();
  }

  /** Events that are missing from a revision are checked by {@link #reliable}. */
  static Optional<String> atomic(
      RecordedWatch watch, Part part, boolean last, EventHistory history) {
    Set<Long> complete = new HashSet<>();
    Set<Long> open = new HashSet<>();
    for (Response response : part.responses()) {
      for (KeyChange event : response.events()) {
        if (complete.contains(event.revision())) {
          return Optional.of("continues a revision of an earlier response: " + event);
        }
        open.add(event.revision());
      }
      if (!response.fragment()) {
        complete.addAll(open);
        open.clear();
      }
    }
    return Optional.empty();
  }

  static Optional<String> bookmarkable(
      RecordedWatch watch, Part part, boolean last, EventHistory history) {
    long bookmark = 0;
    for (Response response : part.responses()) {
      for (KeyChange event : response.events()) {
        if (event.revision() <= bookmark) {
          return Optional.of("after a bookmark at " + bookmark + ": " + event);
        }
      }
      if (response.isBookmark()) {
        if (response.revision() < bookmark || response.revision() < part.from() - 1) {
          return Optional.of("a bookmark goes back to " + response.revision());
        }
        bookmark = response.revision();
      }
    }
    return Optional.empty();
  }

  static Optional<String> resumable(
      RecordedWatch watch, Part part, boolean last, EventHistory history) {
    List<KeyChange> received = events(part);
    if (received.isEmpty()) {
      return Optional.empty();
    }
    List<KeyChange> wanted =
        history.requested(watch.asked(), part.from(), received.getFirst().revision());
    return !wanted.isEmpty() && wanted.getFirst().revision() < received.getFirst().revision()
        ? Optional.of("begins with " + received.getFirst() + " and not with " + wanted.getFirst())
        : Optional.empty();
  }

  /**
   * Checks that each event really happened, and that none after the first received one is missing.
   */
  static Optional<String> reliable(
      RecordedWatch watch, Part part, boolean last, EventHistory history) {
    Set<Integer> received = new HashSet<>();
    for (KeyChange event : events(part)) {
      OptionalInt index = history.indexOf(event);
      if (index.isEmpty()
          || !history.event(index.getAsInt()).withoutPrevious().equals(event.withoutPrevious())) {
        return Optional.of("never happened: " + event);
      }
      received.add(index.getAsInt());
    }
    return history
        .requested(watch.asked(), firstRevision(part), lastRevision(part, last, history))
        .stream()
        .filter(event -> !received.contains(history.indexOf(event).orElseThrow()))
        .findFirst()
        .map(event -> "never came: " + event);
  }

  /** Returns the first revision to check; {@link #resumable} checks the beginning of a stream. */
  private static long firstRevision(Part part) {
    List<KeyChange> received = events(part);
    return received.isEmpty() ? part.from() : received.getFirst().revision();
  }

  /** Returns the last revision to check: on a broken stream the last one that came completely. */
  private static long lastRevision(Part part, boolean last, EventHistory history) {
    if (last) {
      return history.revision();
    }
    long due = 0;
    for (Response response : part.responses()) {
      if (response.isBookmark()) {
        due = Math.max(due, response.revision());
      } else {
        long newest = response.events().getLast().revision();
        due = Math.max(due, response.fragment() ? newest - 1 : newest);
      }
    }
    return due;
  }

  static Optional<String> prevKv(
      RecordedWatch watch, Part part, boolean last, EventHistory history) {
    for (KeyChange event : events(part)) {
      OptionalInt index = history.indexOf(event);
      if (index.isPresent()) {
        KeyChange actual = history.event(index.getAsInt());
        boolean same =
            watch.asked().prevKv()
                ? event.previous().equals(actual.previous())
                    || (event.previous().isEmpty() && history.mayLackPrevious(event))
                : event.previous().isEmpty();
        if (!same) {
          return Optional.of(event + " replaced " + actual.previous());
        }
      }
    }
    return Optional.empty();
  }

  private static List<KeyChange> events(Part part) {
    return part.responses().stream().flatMap(response -> response.events().stream()).toList();
  }
}
