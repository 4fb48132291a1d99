package io.metastore.backup.archive;

import static io.metastore.backup.archive.ArchiveChoice.where;

import io.metastore.core.message.Ancestor;
import java.util.List;

/** Rule for the series that has a revision or a time. Pure. */
record EarlierPoint(ArchiveChoice archive, RestorePoint point) {
  Choice find() {
    var having = where(archive.clusters(), one -> one.having(point).isPresent());
    if (having.isEmpty()) {
      return new Choice.Absent();
    }
    var main = where(having, one -> archive.isOnMainLine(one) && !wasGivenUp(one));
    if (main.isEmpty()) {
      return new Choice.Refused("only a side branch has that point", having);
    }
    ArchivedCluster chosen =
        main.stream()
            .filter(one -> main.stream().noneMatch(parent -> inherits(one, parent)))
            .findFirst()
            .orElse(main.getFirst());
    SeriesSummary series = chosen.having(point).orElseThrow();
    var rivals =
        where(
            archive.clusters(),
            one ->
                one.equals(chosen)
                    || (!one.has(series) && competes(one, chosen) && differs(one, chosen)));
    if (rivals.size() > 1) {
      return new Choice.Refused("more than one cluster has that point", rivals);
    }
    var copies = where(archive.clusters(), one -> one.role().claims() && chosen.sharesHistory(one));
    copies = where(copies, one -> !isReplacedByItsHistory(one));
    if (copies.size() > 1) {
      return new Choice.Refused("a copy of the cluster may have written that point", copies);
    }
    return Choice.Chosen.whole(series);
  }

  private boolean isTime() {
    return point.revision() == Long.MAX_VALUE;
  }

  /** Returns true if a promoted descendant ran at that time, so that clients may have moved. */
  private boolean wasGivenUp(ArchivedCluster ancestor) {
    return isTime()
        && !ancestor.role().claims()
        && archive.clusters().stream()
            .filter(one -> one.role().claims() && one.descendsFrom(ancestor))
            .flatMap(one -> one.series().stream())
            .anyMatch(one -> one.origin().getStart().getTimeMillis() <= point.timeMillis());
  }

  /**
   * Returns true if clients may have used a cluster. One that has lost the main line to an older
   * cluster was a drill, and the revision that a person asks for is the older cluster's.
   */
  private boolean competes(ArchivedCluster one, ArchivedCluster chosen) {
    return one.role().claims()
        || archive.outlasts(one)
        || archive.isOnMainLine(one)
        || archive.mayBeAnAncestor(one)
        || (hasIdsOfARival(one)
            && !one.sharesHistory(chosen)
            && (isTime() || chosen.beganAfter(one)));
  }

  /** A copy may have made a side branch of the cluster that clients used. */
  private boolean hasIdsOfARival(ArchivedCluster cluster) {
    List<ArchivedCluster> ends = archive.ends();
    return where(archive.clusters(), cluster::sharesHistory).stream()
        .anyMatch(one -> one.wasMainLine() || (ends.size() > 1 && ends.contains(one)));
  }

  /** Returns true if a cluster had other data at the point, whether or not it still keeps them. */
  private boolean differs(ArchivedCluster one, ArchivedCluster chosen) {
    if (inherits(one, chosen) || inherits(chosen, one)) {
      return false;
    }
    return one.having(point).isPresent()
        || (archive.isOnMainLine(one) && !one.sharesHistory(chosen) && hasMade(one.last()))
        || (one.last().revision() == 0 && isUnreadableMaker(one.last()));
  }

  /** Returns true if a cluster began with this revision of its parent. */
  private boolean inherits(ArchivedCluster child, ArchivedCluster parent) {
    SeriesSummary last = child.last();
    return point.revision() == last.descent().getFirstRevision()
        && last.parent()
            .filter(at -> parent.last().isOf(at) && at.getRevision() == point.revision())
            .isPresent();
  }

  private boolean hasMade(SeriesSummary restored) {
    return restored.parent().isPresent()
        && point.revision() > restored.descent().getFirstRevision()
        && point.revision() <= restored.revision();
  }

  /** The descent of the main line tells which revisions a restored ancestor may have made. */
  private boolean isUnreadableMaker(SeriesSummary unreadable) {
    for (ArchivedCluster end : archive.ends()) {
      List<Ancestor> ancestors = end.last().descent().getAncestorsList();
      for (int i = 0; i + 1 < ancestors.size(); i++) {
        if (ancestors.get(i).getClusterId() == unreadable.series().clusterId()
            && point.revision() > ancestors.get(i + 1).getRevision()
            && point.revision() <= ancestors.get(i).getRevision()) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean isReplacedByItsHistory(ArchivedCluster old) {
    return archive.clusters().stream()
        .anyMatch(one -> !one.equals(old) && one.sharesHistory(old) && one.replaces(old.last()));
  }
}
