package io.metastore.raft.autopilot;

import io.metastore.core.message.Epoch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Archive of a {@link ModelSite}. A leader uploads its log once in each interval. A cluster can be
 * restored when its first snapshot is complete; until then its parent stands in.
 */
final class ModelArchive {
  final long interval;
  // Times until which the whole archive is away, and until which uploads fail.
  long outUntil;
  long failsUntil;
  // Longest time of an upload.
  int uploadSeconds = 1;
  private final ModelSite site;
  private final List<Epoch> epochs = new ArrayList<>();
  // The clusters that can be restored, by their ids, which grow.
  private final TreeMap<Long, EpochRules.Data> restorable = new TreeMap<>();
  private long written;

  ModelArchive(ModelSite site, int intervalSeconds) {
    this.site = site;
    interval = (long) intervalSeconds * ModelSite.SECOND;
  }

  Epoch last() {
    return lastOf(epochs);
  }

  private static Epoch lastOf(List<Epoch> all) {
    return all.isEmpty() ? Epoch.getDefaultInstance() : all.getLast();
  }

  Optional<EpochRules.Data> newest() {
    return restorable.isEmpty() ? Optional.empty() : Optional.of(restorable.lastEntry().getValue());
  }

  boolean isSilent() {
    return site.now - written > interval * 5 / 4 + 2 * ModelSite.SECOND;
  }

  boolean takesUploadsOf(ModelPod pod) {
    return answers(pod) && site.now >= failsUntil && site.now >= pod.mountedFrom;
  }

  private boolean answers(ModelPod pod) {
    return site.now >= outUntil && !(pod.cutOff && site.cutsArchive);
  }

  /** Records a sign of an upload that is under way. */
  void touch() {
    written = site.now;
  }

  /** Completes an upload of a cluster's log. */
  void write(ModelCluster led, long index, boolean withSnapshot) {
    written = site.now;
    if (withSnapshot || restorable.containsKey(led.id)) {
      restorable.put(led.id, new EpochRules.Data(led.id, index, site.now, led.ancestors));
    }
  }

  /** Returns the archive as one process of a pod sees it. Each call may be slow, or fail. */
  EpochRules.Archive seenBy(ModelPod pod) {
    return new View(pod, pod.life);
  }

  private final class View implements EpochRules.Archive {
    private final ModelPod pod;
    private final int life;

    View(ModelPod pod, int life) {
      this.pod = pod;
      this.life = life;
    }

    @Override
    public String address() {
      return "archive";
    }

    private List<Epoch> files() throws IOException {
      if (!answers(pod)) {
        throw new IOException("the archive does not answer");
      }
      return site.now >= pod.mountedFrom ? epochs : pod.belowMountPoint;
    }

    @Override
    public Epoch last() throws IOException {
      Epoch last = lastOf(files());
      pod.betweenSteps(life);
      return last;
    }

    @Override
    public boolean create(Epoch next) throws IOException {
      // A request may arrive after the end of its process.
      site.delay();
      List<Epoch> files = files();
      boolean absent = next.getNumber() > lastOf(files).getNumber();
      if (absent) {
        files.add(next);
        written = site.now >= pod.mountedFrom ? site.now : written;
        site.log("%s creates %s".formatted(pod.address, next.toString().replace('\n', ' ')));
      }
      pod.betweenSteps(life);
      site.mayLoseAnswer();
      return absent;
    }

    @Override
    public Optional<EpochRules.Data> newest() throws IOException {
      var _ = files();
      Optional<EpochRules.Data> found =
          site.now >= pod.mountedFrom ? ModelArchive.this.newest() : Optional.empty();
      pod.betweenSteps(life);
      return found;
    }
  }
}
