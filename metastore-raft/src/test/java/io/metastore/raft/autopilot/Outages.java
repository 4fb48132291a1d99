package io.metastore.raft.autopilot;

import java.util.List;
import java.util.Random;

/**
 * Mixes crashes, partitions and orderly stops in the model of the {@link Orchestrator}. The pods
 * keep their disks, drop out of DNS, and return on either side of a partition. The rule:
 *
 * <p><b>A {@link Takeover} never loses an acknowledged write, and never makes a second cluster.</b>
 *
 * <p>One pod always runs, so its data forbid a plain restore, which promises less.
 */
final class Outages {
  private final ModelSite site;
  private final Random random;

  Outages(long seed, boolean mayShrink) {
    site = new ModelSite(seed, mayShrink);
    random = site.random;
    site.archive = new ModelArchive(site, site.any(List.of(2, 60)));
    site.cutsArchive = random.nextBoolean();
  }

  void play() {
    add(site.settings.voters() + random.nextInt(3));
    site.pods.forEach(pod -> pod.takesOver = random.nextInt(10) > 0);
    site.require(site.await(400, site::allAreReady), "no cluster forms");
    ModelPod kept = site.any(site.pods);
    List<ModelPod> others = site.pods(pod -> !pod.equals(kept));
    for (int step = 0; step < 6; step++) {
      double share = site.any(List.of(0.3, 0.6, 1.0));
      int kind = random.nextInt(5);
      for (ModelPod pod : others) {
        if (random.nextDouble() < share && !pod.stops()) {
          disturb(pod, random.nextInt(4) == 0 ? random.nextInt(5) : kind);
        }
      }
      site.pass(random.nextInt(10));
      add(site.pods.size() < 10 ? random.nextInt(4) : 0);
      site.pass(random.nextInt(site.any(List.of(5, 40, 150))));
    }
  }

  private void disturb(ModelPod pod, int kind) {
    int seconds = 1 + random.nextInt(200);
    site.log("disturbance " + kind + ": " + pod);
    switch (kind) {
      case 0 -> {
        pod.crash(seconds);
        unlist(pod, seconds);
      }
      case 1 -> pod.cutOff = !pod.cutOff;
      default ->
          pod.stop(
              () -> {
                pod.kill(seconds);
                unlist(pod, seconds);
                pod.cutOff = kind == 2;
              });
    }
  }

  private void unlist(ModelPod pod, int seconds) {
    pod.listedFrom = site.now + (long) seconds * ModelSite.SECOND;
  }

  private void add(int count) {
    for (int i = 0; i < count; i++) {
      site.pods.add(new ModelPod(site, ""));
    }
  }
}
