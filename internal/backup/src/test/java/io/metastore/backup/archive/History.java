package io.metastore.backup.archive;

import static io.metastore.backup.archive.ModelCluster.FOLLOWER;
import static io.metastore.backup.archive.ModelCluster.LEADER;

import io.metastore.core.message.Ancestor;
import io.metastore.core.message.Descent;
import java.util.ArrayList;
import java.util.List;

/**
 * Clusters around one archive, with the truth about them: which one the clients have used, when.
 */
final class History {
  /** Longer than any rule waits for a member that is late. */
  private static final long EVENT_MILLIS = 100_000;

  /** Order in which two members act that both find no series to continue. */
  enum Race {
    NONE,
    /** Both look. The follower writes first. */
    FOLLOWER_FIRST,
    /** The leader looks, and a client writes. The follower looks and writes before the leader. */
    FOLLOWER_AHEAD,
    /** The follower looks, and a client writes. The follower writes after the leader. */
    FOLLOWER_LATE
  }

  /** A time at which clients used a cluster that was the main line. */
  record Moment(long millis, int cluster) {}

  final ModelArchive archive;
  final List<ModelCluster> clusters = new ArrayList<>();
  final List<Moment> moments = new ArrayList<>();
  final List<String> events = new ArrayList<>();
  // The number of the cluster that clients use.
  int serving;
  // The keys that a restore had to give when clients moved to that cluster; 0 for none.
  long inherited;
  // Only one cluster has run at a time, and each came from a restore of the last.
  boolean orderly = true;
  // The series whose promotion was interrupted; empty for none.
  String interrupted = "";
  // The last event was a complete promotion, or a complete look of production after a long wait.
  boolean justPromoted;
  boolean justReviewed;
  private long nextContents = 1;

  History() {
    archive = new ModelArchive();
  }

  History(History other) {
    archive = other.archive.duplicate();
    other.clusters.forEach(one -> clusters.add(one.duplicate()));
    moments.addAll(other.moments);
    events.addAll(other.events);
    serving = other.serving;
    inherited = other.inherited;
    orderly = other.orderly;
    interrupted = other.interrupted;
    nextContents = other.nextContents;
  }

  ModelCluster production() {
    return clusters.get(serving);
  }

  /** Returns the keys that a plain restore must give; 0 if there are none. */
  long newestContents() {
    var at = production().restorable;
    return at == null || at.getRevision() == 1
        ? inherited
        : production().contents(at.getRevision());
  }

  /** Returns production and the clusters that its data came from. */
  List<ModelCluster> lineage() {
    List<ModelCluster> lineage = new ArrayList<>(List.of(production()));
    while (lineage.getLast().source >= 0) {
      lineage.add(clusters.get(lineage.getLast().source));
    }
    return lineage;
  }

  /** All foundings have the same cluster id, as with a fixed list of members. */
  ModelCluster found() {
    Descent descent = Descent.newBuilder().setId(clusters.size() + 1).build();
    return add(new ModelCluster(clusters.size(), 1, descent, -1, false, List.of(++nextContents)));
  }

  /** Equal restores have the same cluster id. */
  ModelCluster restore(ModelSeries from, long revision) {
    Descent parent = from.origin().getDescent();
    long parentId = from.series().clusterId();
    var left = Ancestor.newBuilder().setClusterId(parentId).setId(parent.getId());
    Descent descent =
        Descent.newBuilder()
            .setId(clusters.size() + 1)
            .setFirstRevision(revision)
            .addAncestors(left.setRevision(revision))
            .addAllAncestors(parent.getAncestorsList())
            .build();
    List<Long> log = List.of(from.contents(revision));
    long id = 31 * parentId + revision;
    return add(new ModelCluster(clusters.size(), id, descent, from.writer(), false, log));
  }

  /** Copies the data directories of a cluster, as they were some entries ago. */
  ModelCluster copy(ModelCluster of, int entriesAgo) {
    List<Long> log = of.log.subList(0, of.log.size() - entriesAgo);
    var copy = new ModelCluster(clusters.size(), of.clusterId, of.descent, of.number, true, log);
    copy.firstKept = Math.min(of.firstKept, log.size());
    return add(copy);
  }

  private ModelCluster add(ModelCluster cluster) {
    clusters.add(cluster);
    return cluster;
  }

  /** The cluster that clients have used is lost, and they move to another one. */
  void moveTo(ModelCluster next) {
    inherited = newestContents();
    next.tookNewest = next.log.getFirst() == inherited;
    production().closeWriters();
    serving = next.number;
  }

  void put(ModelCluster cluster) {
    cluster.put(++nextContents);
  }

  /** The log drops entries that the archive lacks. */
  void gap(ModelCluster cluster) {
    put(cluster);
    cluster.firstKept = cluster.log.size();
    cluster.closeWriters();
  }

  /**
   * Lets a cluster archive for an interval.
   *
   * @param waited true if the other clusters have been silent for long
   */
  void run(ModelCluster cluster, boolean waited, Race race) {
    archive.clock += EVENT_MILLIS;
    orderly &= cluster.number == serving;
    cluster.served |= cluster.number == serving;
    boolean mayPass = passesForARestart(cluster);
    cluster.opened = cluster.members[LEADER] == null ? archive.clock : cluster.opened;
    long wroteBefore = cluster.wrote;
    boolean displaced = archive(cluster, race);
    boolean wrote = cluster.wrote != wroteBefore;
    archive.review(cluster, LEADER, waited);
    boolean outwaited = waited && !archive.hasCrashed() && cluster.isRestored();
    archive.snapshot(cluster, LEADER);
    if (archive.hasCrashed()) {
      cluster.closeWriters();
    }
    if (cluster.number != serving) {
      boolean down =
          production().wrote < cluster.looked
              || clusters.stream().anyMatch(one -> one.passes)
              || (!production().established && production().looked > cluster.looked);
      boolean nothingThere = newestContents() == 0 && production().revision() == 1;
      cluster.passesSince = cluster.passes ? cluster.passesSince : archive.clock;
      cluster.passes |= (wrote && (mayPass || nothingThere)) || (outwaited && down);
      cluster.passed |= cluster.passes || hasContinuedAnother(cluster);
      return;
    }
    if (wrote && cluster.established) {
      // Only a member that was writing can tell that a copy has displaced it.
      boolean isSide = writesASideBranchBesideACopy(cluster);
      for (ModelCluster one : clusters) {
        one.passes &= isTwin(one) ? !displaced && cluster.opened > one.passesSince : isSide;
      }
    }
    cluster.established |= outwaited && !cluster.isCopy && isAlone(cluster);
    justReviewed = waited && !archive.hasCrashed();
    boolean isReplaced = clusters.stream().anyMatch(one -> one.passes && !isTwin(one));
    if (cluster.established && !archive.hasCrashed() && !isReplaced) {
      moments.add(new Moment(archive.clock, serving));
    }
  }

  /** Returns true for a copy of production, and for the original if production is a copy. */
  private boolean isTwin(ModelCluster cluster) {
    return cluster.number != serving && cluster.descent.equals(production().descent);
  }

  /** Its writes then look like those of a drill, and take the main line from nobody. */
  private boolean writesASideBranchBesideACopy(ModelCluster cluster) {
    var own = archive.series.stream().filter(one -> one.writer() == cluster.number).toList();
    return !own.isEmpty()
        && !SeriesRole.of(own.getLast().decision()).claims()
        && clusters.stream().anyMatch(one -> isTwin(one) && (one.passed || one.served));
  }

  /** A copy from before a gap continues the old series, whose points then have its data. */
  boolean hasContinuedAnother(ModelCluster cluster) {
    String own = "-" + (char) ('A' + cluster.number);
    return archive.series.stream()
        .anyMatch(one -> one.writer() == cluster.number && !one.name().contains(own));
  }

  /** Returns true if no older cluster has written since this one began. */
  private boolean isAlone(ModelCluster cluster) {
    return clusters.stream()
        .allMatch(one -> one.number == cluster.number || one.wrote < cluster.looked);
  }

  /** Returns true if nothing in the log of a copy contradicts the last archived entry. */
  private boolean passesForARestart(ModelCluster copy) {
    for (ModelSeries one : archive.series) {
      long index = one.end().getIndex();
      if (one.writer() != copy.number
          && one.origin().getDescent().equals(copy.descent)
          && index <= copy.log.size()
          && (index < copy.firstKept || one.log().equals(copy.log.subList(0, (int) index)))
          && index == furthest(one.writer())) {
        return true;
      }
    }
    return false;
  }

  private long furthest(int writer) {
    var own = archive.series.stream().filter(one -> one.writer() == writer);
    return own.mapToLong(one -> one.end().getIndex()).max().orElse(0);
  }

  /** Returns true if a copy has displaced the leader. */
  private boolean archive(ModelCluster cluster, Race race) {
    ModelArchive.Look leader = archive.look(cluster, LEADER);
    ModelArchive.Look follower = archive.look(cluster, FOLLOWER);
    if (race == Race.FOLLOWER_AHEAD) {
      put(cluster);
      follower = archive.look(cluster, FOLLOWER);
    } else if (race == Race.FOLLOWER_LATE) {
      put(cluster);
      leader = archive.look(cluster, LEADER);
    }
    if (race == Race.FOLLOWER_FIRST || race == Race.FOLLOWER_AHEAD) {
      standIn(cluster, follower);
    }
    if (cluster.members[LEADER] == null) {
      archive.open(cluster, LEADER, leader);
    }
    boolean displaced = archive.finishPart(cluster, LEADER, leader);
    if (race == Race.FOLLOWER_LATE) {
      standIn(cluster, follower);
    }
    if (race != Race.NONE) {
      displaced |= archive.finishPart(cluster, LEADER, archive.look(cluster, LEADER));
    }
    return displaced;
  }

  /** A follower writes for one interval. It then sees the manifests of the leader. */
  private void standIn(ModelCluster cluster, ModelArchive.Look look) {
    archive.open(cluster, FOLLOWER, look);
    var _ = archive.finishPart(cluster, FOLLOWER, look);
    archive.review(cluster, FOLLOWER, false);
    cluster.members[FOLLOWER] = null;
  }

  /** A person names a series of a cluster, and clients use that cluster from now on. */
  boolean promote(ModelCluster cluster, String series) {
    String last = archive.promote(series);
    if (last.isEmpty()) {
      return false;
    }
    orderly &= cluster.number == serving;
    inherited = cluster.isRestored() ? cluster.log.getFirst() : 0;
    serving = cluster.number;
    cluster.served = true;
    interrupted = archive.hasCrashed() ? series : "";
    if (!archive.hasCrashed()) {
      justPromoted = true;
      cluster.established = true;
      for (ModelCluster one : clusters) {
        one.passes = isTwin(one) && archive.named(last).writer() == one.number;
        one.passed |= one.passes;
        // Nobody can take the entries of a copy out of a series again.
        boolean copied = clusters.stream().anyMatch(c -> c.isCopy && c.descent.equals(one.descent));
        // A promotion says nothing about clusters that are older than the oldest ancestor.
        one.passed &= copied || one.looked < lineage().getLast().looked;
      }
    }
    return true;
  }

  /** Returns the events, and a line for each cluster that the rules find. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(String.join("; ", events));
    for (ArchivedCluster cluster : archive.read().clusters()) {
      text.append("\n  ").append(cluster.role());
      text.append(archive.read().ends().contains(cluster) ? ", an end:" : ":");
      for (SeriesSummary one : cluster.series()) {
        long first = one.origin().getStart().getRevision();
        text.append(" %s (%s, %d-%d)".formatted(one.name(), one.role(), first, one.revision()));
      }
    }
    return withShortNames(text.toString());
  }

  /** Leaves the time and the cluster id out of the names of series. */
  static String withShortNames(String text) {
    return text.replaceAll("\\d+-\\p{XDigit}{16}-", "");
  }
}
