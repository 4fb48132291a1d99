package io.metastore.backup.archive;

import io.metastore.core.message.Descent;
import io.metastore.core.message.LogPosition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Cluster in the search, with two members. Each entry except the first makes a revision. */
final class ModelCluster {
  static final int LEADER = 0;
  static final int FOLLOWER = 1;

  /** Series that a member writes, and the index up to which it has done so. */
  record Open(String series, long written) {}

  final int number;
  final long clusterId;
  final Descent descent;
  // The number of the cluster that it was restored or copied from; -1 after a founding.
  final int source;
  final boolean isCopy;
  // For each entry, a number that stands for the keys after it. Replaced, never changed.
  List<Long> log;
  long firstKept = 1;
  final @Nullable Open[] members = new Open[2];

  // The fields below are the knowledge of the checks. The rules never see them.
  // When it first looked at the archive, and last wrote a manifest; 0 for never.
  long looked;
  long wrote;
  // Its last archived place with a snapshot before it; null for none.
  @Nullable LogPosition restorable;
  // Clients have used it.
  boolean served;
  // It began with the newest archived data of the cluster that clients had used before.
  boolean tookNewest;
  // It has been the main line, as far as anybody can tell.
  boolean established;
  // It has passed for production at some time, and does so now.
  boolean passed;
  boolean passes;
  long passesSince;
  // When its leader last looked for a series to write.
  long opened;

  ModelCluster(
      int number, long clusterId, Descent descent, int source, boolean isCopy, List<Long> log) {
    this.number = number;
    this.clusterId = clusterId;
    this.descent = descent;
    this.source = source;
    this.isCopy = isCopy;
    this.log = log;
  }

  ModelCluster duplicate() {
    var other = new ModelCluster(number, clusterId, descent, source, isCopy, log);
    other.firstKept = firstKept;
    System.arraycopy(members, 0, other.members, 0, members.length);
    other.looked = looked;
    other.wrote = wrote;
    other.restorable = restorable;
    other.served = served;
    other.tookNewest = tookNewest;
    other.established = established;
    other.passed = passed;
    other.passes = passes;
    other.passesSince = passesSince;
    other.opened = opened;
    return other;
  }

  void put(long contents) {
    List<Long> longer = new ArrayList<>(log);
    longer.add(contents);
    log = List.copyOf(longer);
  }

  long firstRevision() {
    return Math.max(1, descent.getFirstRevision());
  }

  long revision() {
    return firstRevision() + log.size() - 1;
  }

  boolean has(long revision) {
    return revision >= firstRevision() && revision <= revision();
  }

  long contents(long revision) {
    return log.get((int) (revision - firstRevision()));
  }

  boolean isRestored() {
    return descent.getAncestorsCount() > 0;
  }

  LogPosition place(long timeMillis) {
    return LogPosition.newBuilder()
        .setIndex(log.size())
        .setHash(ModelSeries.hash(log, log.size()))
        .setRevision(revision())
        .setTimeMillis(timeMillis)
        .build();
  }

  MemberLog facts(int member) {
    Map<Long, Long> hashes = new HashMap<>();
    for (long index = firstKept; index <= log.size(); index++) {
      hashes.put(index, ModelSeries.hash(log, index));
    }
    return new MemberLog(member + 1, clusterId, descent, log.size(), member == LEADER, hashes);
  }

  /** Notes that a person has deleted a series. */
  void forget(ModelSeries deleted, List<ModelSeries> left) {
    Open open = members[LEADER];
    if (open != null && open.series().equals(deleted.name())) {
      closeWriters();
    }
    if (deleted.origin().getDescent().equals(descent)
        && (deleted.writer() == number
            ? left.stream().noneMatch(one -> one.writer() == number)
            : left.stream().noneMatch(one -> one.origin().getDescent().equals(descent)))) {
      // If the cluster still runs, it starts anew.
      looked = 0;
    }
    if (deleted.end().equals(restorable) || left.stream().noneMatch(this::canBeRestoredFrom)) {
      restorable = null;
      for (ModelSeries one : left) {
        restorable = one.writer() == number && one.snapshot() != null ? one.end() : restorable;
      }
    }
  }

  /** A copy may have gone on with the series. */
  private boolean canBeRestoredFrom(ModelSeries one) {
    return restorable != null
        && one.snapshot() != null
        && one.origin().getDescent().equals(descent)
        && one.origin().getStart().getIndex() <= restorable.getIndex()
        && one.log().size() >= restorable.getIndex()
        && ModelSeries.hash(one.log(), restorable.getIndex()) == restorable.getHash();
  }

  void closeWriters() {
    members[LEADER] = null;
    members[FOLLOWER] = null;
  }
}
