package io.metastore.raft.autopilot;

import io.metastore.testkit.storage.Seed;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Replaces the pods of a cluster with the automatic restore three times, in the model of the {@link
 * Orchestrator}. The disks of stopped pods return at any time. The cluster acknowledges a write in
 * each tick, also while its leader stops, as it does for a replica. Nobody helps. The rules:
 *
 * <ol>
 *   <li>A cluster takes no write after a later one has. The only exception is a cluster that was
 *       replaced without a seal, while it ran out of sight or before it started in an outage.
 *   <li>After orderly stops, no acknowledged write is lost, unless a stop could not reach the
 *       archive.
 *   <li>No restore replaces a later disk that answers, or takes older data than the archive has.
 *   <li>After orderly stops, with a working archive, new instances serve.
 *   <li>A cluster without a seal starts during an outage of the archive.
 * </ol>
 */
final class Generations {
  /** What may go wrong. Each kind includes the earlier ones. */
  enum Trouble {
    SLOW_UPLOADS,
    FAILING_UPLOADS,
    /** Outages, lost answers, and disks that are mounted late. */
    OUTAGES,
    /** Crashes, also between two steps, and partitions. */
    CRASHES
  }

  private final ModelSite site;
  private final Random random;
  private final ModelArchive archive;
  private final Trouble trouble;
  private final List<ModelPod> parked = new ArrayList<>();
  private final int size;
  private int interruptions;

  Generations(long seed, Trouble trouble) {
    this.trouble = trouble;
    site = new ModelSite(seed, /* mayShrink= */ seed % 3 == 0);
    random = site.random;
    archive = new ModelArchive(site, site.any(List.of(2, 60)));
    site.archive = archive;
    size = site.settings.voters() + random.nextInt(2);
  }

  /** Plays so many histories with each kind of trouble. */
  static void search(int count) {
    for (long seed : Seed.random("GenerationsTest").longs(count).toArray()) {
      for (Trouble trouble : Trouble.values()) {
        new Generations(seed, trouble).play();
      }
    }
  }

  private boolean has(Trouble kind) {
    return trouble.compareTo(kind) >= 0;
  }

  void play() {
    site.log(trouble.toString());
    add(size);
    site.require(
        site.await(400, () -> site.allAreReady() && archive.newest().isPresent()),
        "no cluster forms");
    site.losesNothing = !has(Trouble.CRASHES);
    site.cutsArchive = random.nextBoolean();
    site.hasDelays = true;
    site.onClaim = this::mayInterrupt;
    for (int generation = 0; generation < 3; generation++) {
      archive.uploadSeconds = site.any(List.of(1, 5, 60));
      site.losesAnswers = has(Trouble.OUTAGES);
      site.crashesBetweenSteps = has(Trouble.CRASHES);
      site.weather = this::weather;
      stop(site.any(List.of(0.6, 1.0)));
      site.pass(random.nextInt(60));
      refill();
      site.pass(random.nextInt(site.any(List.of(30, 200))));
      calmDown();
      // A founder that ends keeps the others waiting until their start-timeout.
      int patience = has(Trouble.FAILING_UPLOADS) ? 400 : 1500;
      boolean serves = site.await(patience, () -> refill() && site.allAreReady());
      site.require(
          serves || has(Trouble.FAILING_UPLOADS), "orderly stops have stranded the cluster");
      if (!serves) {
        return;
      }
      if (random.nextInt(4) == 0 && has(Trouble.OUTAGES)) {
        restartInAnOutage();
      }
    }
  }

  private void weather() {
    if (random.nextInt(25 * ModelSite.SECOND) > 0) {
      return;
    }
    int kind = random.nextInt(2 + 2 * (int) Stream.of(Trouble.values()).filter(this::has).count());
    site.log("weather " + kind);
    switch (kind) {
      case 0, 1 -> stop(site.any(List.of(0.3, 0.6, 1.0)));
      case 2 -> add(site.pods.size() < 8 ? 1 + random.nextInt(size) : 0);
      case 3 -> bringBack(site.any(List.of(0.3, 1.0)));
      case 4, 5 -> archive.failsUntil = site.within(60);
      case 6, 7 -> archive.outUntil = site.within(60);
      case 8 -> crash(site.any(List.of(0.6, 1.0)));
      default -> site.pods.forEach(pod -> pod.cutOff = random.nextInt(3) == 0);
    }
  }

  /** The moment is short, so the weather alone would rarely hit it. */
  private void mayInterrupt(ModelPod successor) {
    if (++interruptions <= 3 && random.nextInt(3) == 0 && !successor.stops()) {
      successor.stop(() -> remove(successor));
      bringBack(site.any(List.of(0.0, 1.0)));
    }
  }

  private void calmDown() {
    site.weather = () -> {};
    site.losesAnswers = false;
    site.crashesBetweenSteps = false;
    site.pods.forEach(pod -> pod.cutOff = false);
  }

  private void restartInAnOutage() {
    site.pass(70);
    if (site.allAreReady() && site.pods.stream().allMatch(pod -> pod.mountedFrom <= site.now)) {
      archive.outUntil = Long.MAX_VALUE;
      site.pods.forEach(pod -> pod.kill(random.nextInt(5)));
      site.require(site.await(120, site::allAreReady), "an outage keeps a crashed cluster down");
      archive.outUntil = 0;
    }
  }

  /** Starts new pods, or pods with old disks. Returns true if there were enough. */
  private boolean refill() {
    int missing = size - site.pods(pod -> !pod.stops()).size();
    if (missing > 0 && random.nextInt(3) == 0) {
      bringBack(site.any(List.of(0.6, 1.0)));
    } else {
      add(missing);
    }
    return missing <= 0;
  }

  private void add(int count) {
    for (int i = 0; i < count; i++) {
      ModelPod pod = new ModelPod(site, "");
      pod.listedFrom = site.within(5);
      site.pods.add(pod);
    }
  }

  private void stop(double share) {
    for (ModelPod pod : site.pods(one -> !one.stops() && random.nextDouble() < share)) {
      site.log("stops: " + pod);
      pod.stop(() -> remove(pod));
    }
  }

  private void crash(double share) {
    site.pods(pod -> random.nextDouble() < share).forEach(this::remove);
  }

  private void remove(ModelPod pod) {
    pod.delete();
    if (random.nextInt(4) > 0) {
      parked.add(pod);
    }
  }

  private void bringBack(double share) {
    // Often only the oldest disks return, as when pods land on the nodes of the first ones.
    int count = random.nextBoolean() ? parked.size() : Math.min(size, parked.size());
    for (ModelPod pod : List.copyOf(parked.subList(0, count))) {
      if (random.nextDouble() < share && site.pods.size() < 10) {
        site.log("returns: " + pod);
        parked.remove(pod);
        site.stale.remove(pod.address);
        boolean late = has(Trouble.OUTAGES) && pod.member != 0 && random.nextInt(3) == 0;
        pod.mountedFrom = late ? site.within(60) : 0;
        pod.cutOff = false;
        site.pods.add(pod);
      }
    }
  }
}
