package io.metastore.backup.archive;

import io.metastore.backup.BackupException;
import io.metastore.backup.location.Location;
import io.metastore.core.message.LineDecision;
import io.metastore.core.message.LogPosition;
import io.metastore.core.message.SeriesMark;
import io.metastore.core.message.SeriesOrigin;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Archive in the search, with the steps of a member and of {@code promote}. The real rules make
 * every decision. The steps are in the order of {@code OwnSeries} and {@code Archiver}.
 */
final class ModelArchive {
  private static final Location FOLDER = Location.of(Path.of("archive"));

  /** What a member has read, and its own state at that time. It may act on that much later. */
  record Look(ArchiveChoice archive, MemberLog member, List<Long> log, LogPosition place) {}

  final List<ModelSeries> series = new ArrayList<>();
  long clock = 1_000_000;
  // The number of writes after which the writer crashes.
  int writesLeft = Integer.MAX_VALUE;
  boolean hasDeletions;
  private int begun;
  private @Nullable ArchiveChoice read;

  ModelArchive duplicate() {
    var other = new ModelArchive();
    other.series.addAll(series);
    other.clock = clock;
    other.begun = begun;
    other.hasDeletions = hasDeletions;
    other.read = read;
    return other;
  }

  ArchiveChoice read() {
    if (read == null) {
      read = ArchiveChoice.of(series.stream().map(one -> one.facts(series)).toList());
    }
    return read;
  }

  ModelSeries named(String name) {
    return series.stream().filter(one -> one.name().equals(name)).findFirst().orElseThrow();
  }

  private SeriesSummary facts(String name) {
    return read().all().get(series.indexOf(named(name)));
  }

  void delete(String name) {
    series.remove(named(name));
    hasDeletions = true;
    read = null;
  }

  /** Returns true if a write was lost in a crash. */
  boolean hasCrashed() {
    return writesLeft < 0;
  }

  private boolean write(String name, UnaryOperator<ModelSeries> change) {
    if (--writesLeft >= 0) {
      series.replaceAll(one -> one.name().equals(name) ? change.apply(one) : one);
      read = null;
    }
    return !hasCrashed();
  }

  Look look(ModelCluster cluster, int member) {
    clock += 10;
    cluster.looked = cluster.looked == 0 ? clock : cluster.looked;
    return new Look(read(), cluster.facts(member), cluster.log, cluster.place(clock));
  }

  /** Continues a series, or begins one, by what the member has seen. */
  void open(ModelCluster cluster, int member, Look look) {
    open(cluster, member, look, /* displaced= */ false);
  }

  private void open(ModelCluster cluster, int member, Look look, boolean displaced) {
    var found = WriterRules.continuable(look.archive(), look.member(), displaced);
    if (found.isPresent()) {
      long written = found.get().log().lastEntry().getIndex();
      cluster.members[member] = new ModelCluster.Open(found.get().name(), written);
    } else if (!WriterRules.mustWait(look.archive(), look.member())) {
      var decision =
          displaced ? WriterRules.displaced() : WriterRules.decide(look.archive(), look.member());
      begin(cluster, member, look, decision);
    }
  }

  private void begin(ModelCluster cluster, int member, Look look, LineDecision decision) {
    if (--writesLeft < 0) {
      return;
    }
    String name =
        "%d-%s-%c%d"
            .formatted(
                look.place().getTimeMillis(),
                SeriesFiles.suffix(cluster.clusterId),
                'A' + cluster.number,
                ++begun);
    var origin = SeriesOrigin.newBuilder().setDescent(cluster.descent).setStart(look.place());
    series.add(
        new ModelSeries(
            new ArchiveSeries(FOLDER.resolve(name), name, cluster.clusterId),
            origin.addAllSeen(look.archive().marks()).build(),
            cluster.number,
            look.log(),
            SeriesMark.newBuilder().setName(name).setSeconds(1).setEnd(look.place()).build(),
            null,
            decision.toBuilder().setNumber(1).build()));
    read = null;
    cluster.wrote = clock;
    cluster.members[member] = new ModelCluster.Open(name, look.place().getIndex());
  }

  /** Adds the entries of a look and a manifest. Returns true if a copy has displaced the member. */
  boolean finishPart(ModelCluster cluster, int member, Look look) {
    ModelCluster.Open open = cluster.members[member];
    if (open == null) {
      return false;
    }
    if (cluster.facts(member).isForkedBy(Map.of(), named(open.series()).end(), open.written())) {
      cluster.members[member] = null;
      open(cluster, member, look(cluster, member), /* displaced= */ true);
      return true;
    }
    if (write(open.series(), one -> one.written(cluster.number, look.log(), look.place()))) {
      cluster.wrote = clock;
      cluster.members[member] = new ModelCluster.Open(open.series(), look.place().getIndex());
      noteRestorable(cluster, open);
    }
    return false;
  }

  /**
   * Lets a member check the archive.
   *
   * @param waited true if no other cluster has written for long
   */
  void review(ModelCluster cluster, int member, boolean waited) {
    ModelCluster.Open open = cluster.members[member];
    if (open != null && !hasCrashed()) {
      WriterRules.review(read(), facts(open.series()), other -> waited)
          .ifPresent(next -> write(open.series(), one -> one.with(next)));
    }
  }

  void snapshot(ModelCluster cluster, int member) {
    ModelCluster.Open open = cluster.members[member];
    if (open != null
        && named(open.series()).snapshot() == null
        && write(open.series(), ModelSeries::withSnapshot)) {
      noteRestorable(cluster, open);
    }
  }

  private void noteRestorable(ModelCluster cluster, ModelCluster.Open open) {
    ModelSeries one = named(open.series());
    if (one.snapshot() != null) {
      cluster.restorable = one.end();
    }
  }

  /** Returns the last series of the promoted cluster; empty if the command refuses. */
  String promote(String name) {
    try {
      Promotion plan = Promotion.of(read(), name);
      for (Promotion.Step step : plan.steps()) {
        write(step.series().name(), one -> one.with(step.decision()));
      }
      return plan.chosen().name();
    } catch (BackupException refused) {
      return "";
    }
  }
}
