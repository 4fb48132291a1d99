package io.metastore.backup.archive;

import io.metastore.backup.archive.History.Race;
import io.metastore.testkit.storage.Seed;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Search through the histories of an archive, with the real rules of writers, restores and {@code
 * promote}. It checks the invariants after each event, and keeps the shortest history for each kind
 * of violation. A <i>mishap</i> is a race of two members, or a crash after one of an event's
 * writes.
 */
public final class HistorySearch {
  /** A violation, with the events that lead to it. */
  record Finding(String violation, History history) {}

  final Map<String, Finding> findings = new TreeMap<>();
  long histories;

  /** Checks all histories up to these sizes. */
  HistorySearch enumerate(int clusters, int events, int mishaps) {
    extend(new History(), clusters, events, mishaps);
    return this;
  }

  private void extend(History history, int clusters, int events, int mishaps) {
    if (events == 0) {
      return;
    }
    for (HistoryEvent event : HistoryEvent.following(history, clusters)) {
      for (Race race : Race.values()) {
        int left = race == Race.NONE ? mishaps : mishaps - 1;
        if (left >= 0) {
          event
              .after(history, race, HistoryEvent.NO_CRASH)
              .filter(this::holds)
              .ifPresent(next -> extend(next, clusters, events - 1, left));
        }
        for (int writes = 1; left > 0 && writes < HistoryEvent.NO_CRASH; writes++) {
          Optional<History> crashed = event.after(history, race, writes);
          if (crashed.isEmpty()) {
            break;
          }
          crashed
              .filter(this::holds)
              .ifPresent(next -> extend(next, clusters, events - 1, left - 1));
        }
      }
    }
  }

  /** Checks random histories, in which any event may have mishaps. */
  HistorySearch draw(Random random, int count, int clusters, int events) {
    List<Race> races = List.of(Race.values());
    for (int i = 0; i < count; i++) {
      History history = new History();
      while (history.events.size() < events) {
        // Otherwise all clusters would start at once, because there are so many ways to do so.
        int clustersNow = random.nextInt(3) == 0 ? clusters : 1;
        List<HistoryEvent> possible = HistoryEvent.following(history, clustersNow);
        Race race = random.nextInt(3) == 0 ? races.get(random.nextInt(1, 4)) : Race.NONE;
        int writes = random.nextInt(4) == 0 ? random.nextInt(1, 7) : HistoryEvent.NO_CRASH;
        Optional<History> next =
            possible.get(random.nextInt(possible.size())).after(history, race, writes);
        if (next.isPresent() && !holds(next.get())) {
          break;
        }
        history = next.orElse(history);
      }
    }
    return this;
  }

  /** Checks one history, whose events are given as a finding prints them. */
  HistorySearch replay(List<String> events) {
    History history = new History();
    for (String text : events) {
      history = after(history, text);
      var _ = holds(history);
    }
    return this;
  }

  private static History after(History history, String text) {
    Race race =
        Stream.of(Race.values())
            .filter(one -> text.contains(one.name()))
            .findAny()
            .orElse(Race.NONE);
    String[] crash = text.split(" and crashes after write ", -1);
    int writes = crash.length > 1 ? Integer.parseInt(crash[1]) : HistoryEvent.NO_CRASH;
    return HistoryEvent.following(history, Integer.MAX_VALUE).stream()
        .flatMap(event -> event.after(history, race, writes).stream())
        .filter(next -> History.withShortNames(next.events.getLast()).equals(text))
        .findFirst()
        .orElseThrow(() -> new AssertionError(text + " cannot follow: " + history));
  }

  private boolean holds(History history) {
    histories++;
    boolean[] holds = {true};
    HistoryChecks.check(
        history,
        violation -> {
          holds[0] = false;
          findings.merge(
              violation.replaceAll("(?<=.)\\d.*", ""),
              new Finding(violation, history),
              (known, found) ->
                  found.history().events.size() < known.history().events.size() ? found : known);
        });
    return holds[0];
  }

  /** Returns a line for each finding. */
  List<String> report() {
    return findings.values().stream()
        .map(one -> "violated: " + one.violation() + "; after: " + one.history())
        .toList();
  }

  /**
   * Arguments: the numbers of events and of mishaps in the enumerated histories, and the number of
   * random histories. Stops at the first size with a finding, and exits with 1.
   */
  public static void main(String[] arguments) {
    var search = new HistorySearch();
    int mishaps = Integer.parseInt(arguments[1]);
    for (int events = 1;
        events <= Integer.parseInt(arguments[0]) && search.findings.isEmpty();
        events++) {
      search = new HistorySearch().enumerate(3, events, mishaps);
      System.out.println(search.histories + " histories of up to " + events + " events");
    }
    if (search.findings.isEmpty()) {
      search.draw(Seed.random("HistorySearch"), Integer.parseInt(arguments[2]), 5, 14);
    }
    search.report().forEach(System.out::println);
    System.exit(search.findings.isEmpty() ? 0 : 1);
  }
}
