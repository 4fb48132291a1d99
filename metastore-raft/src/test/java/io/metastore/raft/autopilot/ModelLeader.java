package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.core.message.Epoch;
import io.metastore.core.message.Seal;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The work of a {@link ModelPod} on the archive in one term. It uploads the log, and takes the
 * steps of the real {@link EpochRules} when a {@link Sealer} would. It may be deposed during a
 * step.
 */
final class ModelLeader implements EpochRules.Leader {
  List<Long> released = List.of();
  private final ModelSite site;
  private final ModelArchive archive;
  private final ModelCluster cluster;
  private final ModelPod pod;
  private final int life;
  private final long term;
  private final EpochRules rules;
  // Its store, which a deposed leader may not update.
  private Seal seal;
  private long index;
  private boolean busy;
  private long openDue;
  private long calm;
  private long worked;
  private @Nullable Epoch sealed;
  // The upload that is under way.
  private long uploadIndex;
  private long uploadEnd;
  private long uploadDue;
  private final long snapshotEnd;

  ModelLeader(ModelSite site, ModelArchive archive, ModelCluster cluster, ModelPod pod) {
    this.site = site;
    this.archive = archive;
    this.cluster = cluster;
    this.pod = pod;
    life = pod.life;
    term = cluster.term;
    seal = cluster.seal;
    calm = site.now;
    worked = site.now;
    rules = new EpochRules(archive.seenBy(pod), cluster.id);
    snapshotEnd = site.within(archive.uploadSeconds);
  }

  private boolean leads() {
    return cluster.term == term && pod.life == life;
  }

  void tick() {
    seal = cluster.seal;
    index = cluster.index;
    upload();
    if (busy || cluster.policy == null) {
      return;
    }
    busy = true;
    try {
      look(cluster.keepsMajority(), cluster.awaitingSeal());
    } catch (IOException | InterruptedException e) {
      site.log(pod.address + " fails: " + e.getMessage());
    } finally {
      busy = false;
    }
  }

  private void upload() {
    if (!archive.takesUploadsOf(pod)) {
      uploadIndex = 0;
    } else if (uploadIndex == 0 && (site.now >= uploadDue || sealed != null)) {
      uploadIndex = index;
      uploadEnd = site.within(archive.uploadSeconds);
      uploadDue = site.now + archive.interval;
    } else if (uploadIndex > 0 && site.now >= uploadEnd) {
      archive.write(cluster, uploadIndex, site.now >= snapshotEnd);
      uploadIndex = 0;
    } else if (uploadIndex > 0) {
      archive.touch();
    }
  }

  private void look(boolean keepsMajority, List<Long> awaiting)
      throws IOException, InterruptedException {
    if (keepsMajority || (awaiting.isEmpty() && sealed == null)) {
      released = List.of();
      sealed = null;
      calm = site.now;
    }
    worked = awaiting.isEmpty() ? site.now : worked;
    if (!awaiting.isEmpty()) {
      if (!released.isEmpty() || hasGivenUp() || isSaved()) {
        released = awaiting;
      }
    } else if (keepsMajority && (site.now >= openDue || seal.getSealed())) {
      openDue = site.now + archive.interval;
      Epoch last = rules.open(this);
      if (EpochRules.isReplaced(last, cluster.id)) {
        pod.known = last;
        pod.kill(0);
      }
    }
  }

  private boolean hasGivenUp() {
    boolean givesUp =
        site.now - worked > 10 * ModelSite.SECOND
            || site.now - calm > AutoCluster.SAVE_MAX.toSeconds() * ModelSite.SECOND;
    if (givesUp) {
      site.log("the stop fails: " + pod);
      // Successors cannot tell a stop that has left no trace from a crash.
      site.losesNothing &= sealed != null;
    }
    return givesUp;
  }

  private boolean isSaved() throws IOException, InterruptedException {
    Epoch needs = sealed == null ? rules.seal(this) : sealed;
    sealed = needs;
    worked = archive.takesUploadsOf(pod) ? site.now : worked;
    return EpochRules.isWhole(needs, rules.archive().newest().orElse(null));
  }

  @Override
  public Seal seal() {
    return leads() ? cluster.seal : seal;
  }

  @Override
  public long lastWrite() {
    return leads() ? cluster.index : index;
  }

  @Override
  public boolean canSeal() {
    return true;
  }

  @Override
  public boolean hasReplaced(long other) {
    return cluster.removed.contains(other);
  }

  @Override
  public void commit(Seal expected, Seal next) throws IOException {
    site.delay();
    boolean applies = cluster.term == term && cluster.seal.equals(expected);
    if (applies) {
      index = ++cluster.index;
      seal = next.getSealed() ? next.toBuilder().setIndex(index).build() : next;
      cluster.seal = seal;
      site.log(
          "cluster %d is %s at %d"
              .formatted(cluster.id, seal.getSealed() ? "sealed" : "open", index));
    }
    pod.betweenSteps(life);
    site.mayLoseAnswer();
    if (!applies) {
      throw new IOException("the leader or the seal has changed");
    }
  }
}
