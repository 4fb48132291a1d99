package io.metastore.raft.autopilot;

import java.util.List;
import java.util.Random;

/**
 * Deletes pods with their disks, and starts new ones, in the model of the {@link Orchestrator}.
 * Each pod stops in order, at any moment: also in the middle of a join, or a promotion. Nobody
 * helps. The rule:
 *
 * <p><b>After orderly stops alone, in any order and with any overlap, new instances serve the data.
 * No acknowledged write is lost, and no second cluster forms.</b>
 *
 * <p>There is no archive, so the data need a pod that was ready and stays. And {@code min-voters}
 * lets the cluster wait for the disks of its voters, because nothing shows that these do not run
 * elsewhere. {@link Generations} has the archive.
 */
final class OrderlyStops {
  private final ModelSite site;
  private final Random random;

  OrderlyStops(long seed, boolean mayShrink) {
    site = new ModelSite(seed, mayShrink);
    random = site.random;
    site.losesNothing = true;
  }

  void play() {
    int size = site.settings.voters() + random.nextInt(2);
    add(size);
    site.require(site.await(400, site::allAreReady), "no cluster forms");
    site.pass(random.nextInt(60));
    for (int round = 0; round < 3; round++) {
      ModelPod kept = site.any(site.pods);
      for (int steps = 1 + random.nextInt(8); steps > 0; steps--) {
        if (random.nextInt(3) == 0) {
          add(1 + random.nextInt(size));
        } else {
          double share = site.any(List.of(0.3, 0.6, 1.0));
          stop(site.pods(pod -> random.nextDouble() < share), kept);
        }
        site.pass(random.nextInt(site.any(List.of(1, 5, 25, 120))));
      }
      add(Math.max(0, size - site.pods(pod -> !pod.stops()).size()));
      site.await(60, () -> site.pods(ModelPod::stops).isEmpty());
      if (!site.await(900, site::allAreReady)) {
        site.require(site.votersMin > 1, "orderly stops have stranded the cluster");
        return;
      }
    }
  }

  private void add(int count) {
    for (int i = 0; i < count; i++) {
      ModelPod pod = new ModelPod(site, "");
      pod.listedFrom = site.within(5);
      site.pods.add(pod);
    }
  }

  private void stop(List<ModelPod> pods, ModelPod kept) {
    for (ModelPod pod : pods) {
      if (!pod.stops() && !pod.equals(kept)) {
        site.log("stops: " + pod);
        pod.stop(pod::delete);
      }
    }
  }
}
