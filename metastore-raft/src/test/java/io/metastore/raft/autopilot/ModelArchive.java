package io.metastore.raft.autopilot;

import org.jspecify.annotations.Nullable;

/**
 * Archive of a {@link ModelSite}, from which a lost cluster is restored. A leader writes it once in
 * each interval, and when its leadership ends. So it is complete after orderly stops.
 */
final class ModelArchive {
  // Null while the archive is empty.
  @Nullable ModelCluster cluster;
  long index;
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

  boolean canBeRestored() {
    return cluster != null && site.now - written > interval * 5 / 4 + 2 * ModelSite.SECOND;
  }
}
