package io.metastore.raft.autopilot;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Archive of a {@link ModelSite}, from which a lost cluster is restored. A leader writes it once in
 * each interval, and when its leadership ends. So it is complete after orderly stops.
 */
final class ModelArchive {
  // Null while the archive is empty.
  @Nullable ModelCluster cluster;
  long index;
  // Ids of the clusters that a takeover has claimed.
  final Set<Long> claimed = new HashSet<>();
  private final Map<Long, List<StopNote>> notes = new HashMap<>();
  private final ModelSite site;
  private final long interval;
  private long written;

  ModelArchive(ModelSite site, int intervalSeconds) {
    this.site = site;
    interval = (long) intervalSeconds * ModelSite.SECOND;
  }

  void write(ModelCluster led, boolean last) {
    if (last || !led.equals(cluster) || site.now - written >= interval) {
      cluster = led;
      index = led.index;
      written = site.now;
    }
  }

  List<StopNote> notes(ModelCluster of) {
    return notes.computeIfAbsent(of.id, id -> new ArrayList<>());
  }

  /** Returns true if a takeover has made a cluster that has not written the archive yet. */
  boolean awaitsSuccessor() {
    return cluster != null && claimed.contains(cluster.id);
  }

  boolean canBeRestored() {
    return cluster != null && site.now - written > interval * 5 / 4 + 2 * ModelSite.SECOND;
  }
}
