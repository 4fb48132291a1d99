package io.metastore.backup.archive;

import static io.metastore.backup.archive.ArchiveChoice.where;

import io.metastore.core.message.LineDecision;
import io.metastore.core.message.SeriesMark;
import io.metastore.core.message.SeriesMarks;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Decisions of a member that writes an archive. Each is a pure function of one reading. */
public final class WriterRules {
  private WriterRules() {}

  /**
   * Returns the series whose last entry is in the member's log.
   *
   * @param displaced true if a copy has gone on with the series that the member was writing
   */
  public static Optional<SeriesSummary> continuable(
      ArchiveChoice archive, MemberLog member, boolean displaced) {
    Predicate<SeriesSummary> isLast =
        one -> archive.clusters().stream().anyMatch(c -> c.isLast(one));
    // Only the entry tells: clusters that were restored from the same backup have the same id.
    return archive.all().stream()
        .filter(one -> one.series().clusterId() == member.clusterId())
        .filter(one -> member.has(one.log().lastEntry()) && !isForked(one, member))
        // An older copy must not hide in a series that a follower has left behind.
        .filter(one -> one.role().claims() || isLast.test(one))
        // Nor must a displaced cluster, because restores would go on taking the copy.
        .filter(one -> !displaced || (one.role().claims() && isLast.test(one)))
        // The side branch of a copy may end with an entry of this log too.
        .max(
            Comparator.comparing((SeriesSummary one) -> one.role().claims())
                .thenComparing(SeriesLinks.FURTHER));
  }

  private static boolean isForked(SeriesSummary one, MemberLog member) {
    return member.isForkedBy(one.log().promises(), one.log().lastEntry(), Long.MAX_VALUE);
  }

  /** Returns true if the member has not applied all that its cluster may have archived. */
  public static boolean mustWait(ArchiveChoice archive, MemberLog member) {
    for (SeriesSummary one : archive.all()) {
      long end = one.log().lastEntry().getIndex();
      long id = one.descent().getId();
      long own = member.descent().getId();
      if (one.series().clusterId() == member.clusterId()
          && (id == 0 || own == 0 || id == own)
          && end > member.applied()
          && (!member.leads() || (member.hashes().containsKey(end) && !isForked(one, member)))) {
        return true;
      }
    }
    return false;
  }

  /** Returns the decision for a series that the member begins. */
  public static LineDecision decide(ArchiveChoice archive, MemberLog member) {
    var related = where(archive.clusters(), one -> member.owns(one.last()));
    var behind = where(related, one -> isBehind(one, member));
    var claims = where(related, one -> one.role().claims() || archive.ends().contains(one));
    if (!claims.isEmpty() && behind.containsAll(claims)) {
      // After a gap, a cluster cannot tell whether it is the original or the copy.
      return behind.stream().filter(one -> claims.contains(one) || mayRun(archive, one)).count() > 1
          ? displaced()
          : decision(SeriesRole.MAIN, settledOr(archive, claims.getFirst()::has), claims);
    } else if (archive.ends().stream().noneMatch(ArchivedCluster::hasKeys)
        && archive.ends().stream().noneMatch(one -> one.role() == SeriesRole.PROMOTED)) {
      return decision(SeriesRole.MAIN, settledOr(archive, one -> one.role().claims()), List.of());
    }
    // Beside copies, a series that seems to be the cluster's own may be that of another copy.
    List<ArchivedCluster> own = related.size() == 1 ? behind : List.of();
    var sides = where(behind, one -> !one.role().claims());
    if (sides.size() == 1 && sides.getFirst().role() == SeriesRole.DEMOTED) {
      return decision(SeriesRole.DEMOTED, List.of(), own);
    } else if (related.isEmpty() && member.descent().getAncestorsCount() > 0) {
      return decision(SeriesRole.CANDIDATE, lastMarks(contenders(archive)), own);
    } else if (own.size() == 1 && isWaiting(archive, own.getFirst())) {
      return decision(SeriesRole.CANDIDATE, own.getFirst().last().decision().getSilentList(), own);
    }
    return decision(SeriesRole.SIDE, lastMarks(archive.ends()), own);
  }

  /**
   * Returns the decision of a cluster whose series a copy has gone on with. Both claim the line.
   */
  public static LineDecision displaced() {
    return decision(SeriesRole.MAIN, List.of(), List.of());
  }

  /** Returns true if a cluster has no entry that the member is known to lack. */
  private static boolean isBehind(ArchivedCluster cluster, MemberLog member) {
    return cluster.series().stream()
        .allMatch(
            one -> one.log().lastEntry().getIndex() <= member.applied() && !isForked(one, member));
  }

  private static boolean mayRun(ArchiveChoice archive, ArchivedCluster cluster) {
    return !archive.isSettled(cluster.last());
  }

  /** Returns the clusters that clients may be using. */
  private static List<ArchivedCluster> contenders(ArchiveChoice archive) {
    return where(
        archive.clusters(),
        one ->
            archive.ends().contains(one)
                || (one.role() != SeriesRole.DEMOTED && mayRun(archive, one)));
  }

  /** Returns the clusters whose silence a restored cluster waits for. */
  private static List<ArchivedCluster> awaited(ArchiveChoice archive, ArchivedCluster candidate) {
    List<SeriesMark> listed = candidate.last().decision().getSilentList();
    var older = archive.all().stream().filter(one -> one.among(listed).isPresent()).toList();
    // Beside a copy, an older cluster may go on in a series that is not linked to its last one.
    List<ArchivedCluster> contenders = contenders(archive);
    return where(
        archive.clusters(),
        one ->
            archive.ends().contains(one)
                || older.stream().anyMatch(one::has)
                || (contenders.contains(one)
                    && older.stream().anyMatch(one.last()::sharesHistory)));
  }

  /** Returns true for a restored cluster since whose start no older cluster has written. */
  private static boolean isWaiting(ArchiveChoice archive, ArchivedCluster cluster) {
    List<SeriesMark> listed = cluster.last().decision().getSilentList();
    return cluster.role() == SeriesRole.CANDIDATE
        && awaited(archive, cluster).stream().allMatch(one -> one.last().isUnchangedIn(listed));
  }

  /**
   * Returns the decision that the writer of a series adds after a later look; empty for none.
   *
   * @param silent tests whether the writers of a series have fallen silent
   */
  public static Optional<LineDecision> review(
      ArchiveChoice archive, SeriesSummary own, Predicate<SeriesSummary> silent) {
    var mine = where(archive.clusters(), one -> one.isLast(own));
    if (mine.isEmpty() || archive.promotion().isPresent()) {
      return Optional.empty();
    }
    ArchivedCluster cluster = mine.getFirst();
    List<ArchivedCluster> ends = archive.ends();
    Predicate<ArchivedCluster> isSilent = one -> silent.test(one.last());
    if (ends.contains(cluster)) {
      return reviewAsEnd(archive, cluster, silent);
    } else if (isWaiting(archive, cluster)) {
      var awaited = awaited(archive, cluster);
      if (awaited.stream().allMatch(isSilent)) {
        Predicate<SeriesSummary> isAwaited = one -> awaited.stream().anyMatch(old -> old.has(one));
        var replaced = settledOr(archive, isAwaited.or(hasEnded(archive, cluster, silent)));
        return Optional.of(after(cluster, SeriesRole.MAIN, replaced));
      }
    } else if (!cluster.role().claims()
        && cluster.role() != SeriesRole.DEMOTED
        && ends.stream().allMatch(isSilent)
        && !archive.outlasts(cluster)) {
      return Optional.of(after(cluster, SeriesRole.SIDE, lastMarks(ends)));
    }
    return Optional.empty();
  }

  /**
   * The main line records each series that has ended beside it. A restore then needs no file of
   * that series, which may be damaged or cold later.
   */
  private static Optional<LineDecision> reviewAsEnd(
      ArchiveChoice archive, ArchivedCluster cluster, Predicate<SeriesSummary> silent) {
    SeriesSummary own = cluster.last();
    List<SeriesMark> listed = own.decision().getSilentList();
    Predicate<SeriesSummary> hasEnded = hasEnded(archive, cluster, silent);
    boolean isAlone = archive.ends().size() == 1;
    boolean hasNews =
        isAlone
            && own.role() != SeriesRole.UNKNOWN
            && archive.all().stream()
                .anyMatch(one -> hasEnded.test(one) && !one.isUnchangedIn(listed));
    // A reading in the middle of a promotion may find no main line.
    if (own.role().claims() ? !hasNews : own.role() == SeriesRole.DEMOTED && !isAlone) {
      return Optional.empty();
    }
    SeriesRole role = own.role() == SeriesRole.PROMOTED ? SeriesRole.PROMOTED : SeriesRole.MAIN;
    var ended = archive.all().stream().filter(hasEnded).map(SeriesSummary::mark).toList();
    return Optional.of(after(cluster, role, ended));
  }

  private static Predicate<SeriesSummary> hasEnded(
      ArchiveChoice archive, ArchivedCluster main, Predicate<SeriesSummary> silent) {
    return one ->
        !main.isLast(one)
            && (archive.isSettled(one)
                || (silent.test(one)
                    && archive.ends().stream().allMatch(end -> end.equals(main) || !end.has(one))));
  }

  /** Returns the refusal or the other cluster that a restore would give instead of this series. */
  public static Optional<Choice.Refused> obstacle(ArchiveChoice archive, SeriesSummary own) {
    return archive
        .promotion()
        .or(
            () ->
                archive.ends().stream().anyMatch(end -> end.has(own))
                    ? new NewestData(archive).doubt()
                    : Optional.of(
                        new Choice.Refused(
                            own.name() + " is a side branch; the main line ends with",
                            archive.ends())));
  }

  private static List<SeriesMark> lastMarks(List<ArchivedCluster> clusters) {
    return clusters.stream().map(one -> one.last().mark()).toList();
  }

  /** Each decision repeats the earlier ones, so that a person can delete their series. */
  private static List<SeriesMark> settledOr(ArchiveChoice archive, Predicate<SeriesSummary> also) {
    return archive.all().stream()
        .filter(also.or(archive::isSettled))
        .map(SeriesSummary::mark)
        .toList();
  }

  private static LineDecision decision(
      SeriesRole role, List<SeriesMark> silent, List<ArchivedCluster> continued) {
    var marks = SeriesMarks.newBuilder();
    continued.forEach(one -> marks.addMarks(one.last().mark()).addAllMarks(one.earlierMarks()));
    return role.decision().addAllSilent(silent).setContinued(marks).build();
  }

  /** Returns the next decision of a cluster's last series. */
  static LineDecision after(ArchivedCluster cluster, SeriesRole role, List<SeriesMark> silent) {
    return role.decision()
        .setNumber(cluster.last().decision().getNumber() + 1)
        .addAllSilent(silent)
        .setContinued(SeriesMarks.newBuilder().addAllMarks(cluster.earlierMarks()))
        .build();
  }
}
