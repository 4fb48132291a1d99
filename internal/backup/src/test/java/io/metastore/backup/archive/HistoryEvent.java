package io.metastore.backup.archive;

import io.metastore.backup.archive.History.Race;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;

/**
 * Something that can happen next in a history. A loss needs no event of its own: a cluster is lost
 * if it never acts again.
 *
 * @param beginsWriting true if the members have no open series, so that they can race
 * @param action returns false if the event turns out to be impossible
 */
record HistoryEvent(String text, boolean beginsWriting, BiPredicate<History, Race> action) {
  static final int NO_CRASH = Integer.MAX_VALUE;

  /** Returns the history after this event; empty if it cannot happen in that way. */
  Optional<History> after(History before, Race race, int writesBeforeCrash) {
    History next = new History(before);
    next.archive.writesLeft = writesBeforeCrash;
    boolean crashes = writesBeforeCrash != NO_CRASH;
    if ((race != Race.NONE && !beginsWriting)
        || !action.test(next, race)
        || crashes != next.archive.hasCrashed()) {
      return Optional.empty();
    }
    next.events.add(
        text
            + (race == Race.NONE ? "" : " (" + race + ")")
            + (crashes ? " and crashes after write " + writesBeforeCrash : ""));
    return Optional.of(next);
  }

  /** Lists the events that can follow a history. */
  static List<HistoryEvent> following(History history, int clustersMax) {
    List<HistoryEvent> events = new ArrayList<>();
    if (history.clusters.isEmpty()) {
      events.add(new HistoryEvent("A is founded", true, HistoryEvent::foundFirst));
      return events;
    }
    if (!history.interrupted.isEmpty()) {
      // Beside a copy, a series that has begun meanwhile may be of either cluster.
      if (history.clusters.stream().anyMatch(one -> one.isCopy)) {
        addPromotion(events, history, history.production());
      } else {
        events.add(promotion(history.serving, history.interrupted));
      }
    }
    for (ModelCluster cluster : history.clusters) {
      addWork(events, history, cluster);
    }
    if (history.interrupted.isEmpty()) {
      addCommands(events, history);
      if (history.clusters.size() < clustersMax) {
        addStarts(events, history);
      }
    }
    return events;
  }

  private static boolean foundFirst(History history, Race race) {
    ModelCluster first = history.found();
    first.established = true;
    history.put(first);
    history.run(first, false, race);
    history.put(first);
    if (!history.archive.hasCrashed()) {
      history.run(first, false, Race.NONE);
    }
    return true;
  }

  private static char name(int cluster) {
    return (char) ('A' + cluster);
  }

  private static void addWork(List<HistoryEvent> events, History history, ModelCluster cluster) {
    int number = cluster.number;
    if (number != history.serving
        && !history.production().established
        && (cluster.served || cluster.passed)) {
      // The same events occur in another history, in which the new cluster is a drill.
      return;
    }
    boolean closed = cluster.members[ModelCluster.LEADER] == null;
    events.add(
        new HistoryEvent(
            name(number) + " writes",
            closed,
            (next, race) -> {
              next.put(next.clusters.get(number));
              next.run(next.clusters.get(number), false, race);
              return true;
            }));
    if (history.archive.series.size() > 1 || closed) {
      events.add(
          new HistoryEvent(
              name(number) + " idles while the others are silent",
              closed,
              (next, race) -> {
                next.run(next.clusters.get(number), true, race);
                return true;
              }));
    }
    events.add(
        new HistoryEvent(
            name(number) + " has a gap",
            true,
            (next, race) -> {
              next.gap(next.clusters.get(number));
              next.run(next.clusters.get(number), false, race);
              return true;
            }));
  }

  private static void addCommands(List<HistoryEvent> events, History history) {
    if (history.archive.series.size() < 2) {
      return;
    }
    history.clusters.forEach(cluster -> addPromotion(events, history, cluster));
    for (ModelSeries one : HistoryChecks.unneeded(history)) {
      events.add(
          new HistoryEvent(
              one.name() + " is deleted",
              false,
              (next, race) -> {
                next.archive.delete(one.name());
                next.clusters.forEach(cluster -> cluster.forget(one, next.archive.series));
                return true;
              }));
    }
  }

  /** {@code metastore status} names the series that a cluster writes. */
  private static void addPromotion(
      List<HistoryEvent> events, History history, ModelCluster cluster) {
    ModelCluster.Open open = cluster.members[ModelCluster.LEADER];
    var own = history.archive.series.stream().filter(one -> one.writer() == cluster.number);
    long newest = cluster.restorable == null ? 0 : cluster.restorable.getIndex();
    own.filter(one -> one.end().getIndex() >= newest)
        .map(ModelSeries::name)
        .filter(name -> open == null || name.equals(open.series()))
        .reduce((earlier, later) -> later)
        .ifPresent(name -> events.add(promotion(cluster.number, name)));
  }

  private static HistoryEvent promotion(int cluster, String series) {
    return new HistoryEvent(
        series + " is promoted",
        false,
        (next, race) -> next.promote(next.clusters.get(cluster), series));
  }

  private static void addStarts(List<HistoryEvent> events, History history) {
    addStart(events, history, "begins empty", false, History::found);
    for (ModelCluster cluster : history.clusters) {
      ModelSeries last = null;
      for (ModelSeries one : history.archive.series) {
        last = one.writer() == cluster.number && one.snapshot() != null ? one : last;
      }
      if (last != null) {
        addRestores(events, history, last);
      }
    }
    int serving = history.serving;
    for (int ago = 0; ago < Math.min(2, history.production().log.size()); ago++) {
      int entries = ago;
      String text = "runs on a copy of %c without %d entries".formatted(name(serving), entries);
      addStart(events, history, text, false, next -> next.copy(next.production(), entries));
    }
  }

  private static void addRestores(List<HistoryEvent> events, History history, ModelSeries from) {
    long newest = from.end().getRevision();
    long oldest = Math.max(2, from.coverage().orElseThrow().from().getRevision());
    for (long at = oldest; at <= newest; at++) {
      long revision = at;
      boolean orderly = from.writer() == history.serving;
      String text = "restores revision %d of %s".formatted(revision, from.name());
      addStart(events, history, text, orderly, next -> next.restore(from, revision));
    }
  }

  /** Adds the start of a cluster as a drill, and after the loss of production. */
  private static void addStart(
      List<HistoryEvent> events,
      History history,
      String how,
      boolean orderly,
      Function<History, ModelCluster> make) {
    for (boolean serves : List.of(false, true)) {
      events.add(
          new HistoryEvent(
              name(history.clusters.size())
                  + (serves ? ", for the clients, " : ", a drill, ")
                  + how,
              true,
              (next, race) -> {
                ModelCluster cluster = make.apply(next);
                next.orderly &= orderly;
                if (serves) {
                  next.moveTo(cluster);
                }
                next.put(cluster);
                next.run(cluster, false, race);
                // Until it has written, the archive cannot know of it.
                return cluster.wrote != 0;
              }));
    }
  }
}
