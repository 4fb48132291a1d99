package io.metastore.backup.archive;

import io.metastore.core.message.Descent;
import io.metastore.core.message.LogPosition;
import java.util.Map;

/**
 * Facts about a member that wants to write an archive. Immutable.
 *
 * @param applied index of the last entry in its store
 * @param hashes those of its log's entries at the indexes that the archive names. An entry without
 *     commands has the hash 0, and one that the log lacks is left out
 */
public record MemberLog(
    long memberId,
    long clusterId,
    Descent descent,
    long applied,
    boolean leads,
    Map<Long, Long> hashes) {
  public MemberLog {
    hashes = Map.copyOf(hashes);
  }

  boolean owns(SeriesSummary one) {
    return one.isOf(clusterId, descent.getId());
  }

  boolean has(LogPosition entry) {
    return entry.getHash() != 0 && hashes.getOrDefault(entry.getIndex(), 0L) == entry.getHash();
  }

  /** Returns the same facts, without the knowledge that a leader has all entries. */
  public MemberLog asFollower() {
    return new MemberLog(memberId, clusterId, descent, applied, false, hashes);
  }

  /**
   * Returns true if a cluster on copies of the data directories has written into a series.
   *
   * @param promises the ends of the series by the manifest of each member
   * @param lastEntry end of the last part, whose writer may have crashed before its manifest
   * @param written index up to which this member may have written the series
   */
  public boolean isForkedBy(Map<Long, LogPosition> promises, LogPosition lastEntry, long written) {
    LogPosition own = promises.get(memberId);
    return (own != null && own.getIndex() > written)
        || contradicts(lastEntry)
        || promises.values().stream().anyMatch(this::contradicts);
  }

  private boolean contradicts(LogPosition entry) {
    // A leader's log has every entry that a member of its cluster has applied.
    boolean mustHave =
        entry.getIndex() <= applied ? hashes.getOrDefault(entry.getIndex(), 0L) != 0 : leads;
    return mustHave && entry.getHash() != 0 && !has(entry);
  }
}
