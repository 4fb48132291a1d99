package io.metastore.raft;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.consensus.NodeMetrics;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Recorder of the metrics of a member. Thread-safe. */
public final class Figures implements NodeMetrics {
  /** Creates a recorder without metrics. */
  public Figures() {}

  private final Map<Long, Integer> answers = new ConcurrentHashMap<>();
  private final List<Boolean> snapshots = new CopyOnWriteArrayList<>();
  private final List<ErrorCode> notPromoted = new CopyOnWriteArrayList<>();
  private final List<Boolean> archiveFailures = new CopyOnWriteArrayList<>();
  private final AtomicInteger promoted = new AtomicInteger();
  private final AtomicInteger barriersFailed = new AtomicInteger();
  private final AtomicInteger differences = new AtomicInteger();
  private volatile Runnable onArchived = () -> {};

  /** Sets what the archiver's thread does after each part. */
  void onArchived(Runnable action) {
    onArchived = action;
  }

  @Override
  public void archived(long timeMillis) {
    onArchived.run();
  }

  @Override
  public void heartbeatAnswered(long member, long durationNanos) {
    if (durationNanos > 0) {
      answers.merge(member, 1, Integer::sum);
    }
  }

  @Override
  public void snapshotInstalling(boolean begins) {
    snapshots.add(begins);
  }

  @Override
  public void learnerPromoted() {
    promoted.incrementAndGet();
  }

  @Override
  public void learnerNotPromoted(ErrorCode reason) {
    notPromoted.add(reason);
  }

  @Override
  public void archiveFailing(boolean failing) {
    archiveFailures.add(failing);
  }

  /** Returns true for each time when the archive could no longer be written, false for the end. */
  public List<Boolean> archiveFailures() {
    return List.copyOf(archiveFailures);
  }

  @Override
  public void readBarrierFailed() {
    barriersFailed.incrementAndGet();
  }

  @Override
  public void storesDiffer() {
    differences.incrementAndGet();
  }

  /** Returns how often this member found that its store differs from others. */
  int differences() {
    return differences.get();
  }

  void forgetDifferences() {
    differences.set(0);
  }

  /** Returns the number of failed read barriers. */
  int barriersFailed() {
    return barriersFailed.get();
  }

  /** Returns the number of heartbeats that a member has answered. */
  int answers(long member) {
    return answers.getOrDefault(member, 0);
  }

  /**
   * Returns true for each beginning of a snapshot installation and false for each end, in order.
   */
  public List<Boolean> snapshots() {
    return List.copyOf(snapshots);
  }

  /** Returns the reasons for which learners were not promoted. */
  List<ErrorCode> notPromoted() {
    return List.copyOf(notPromoted);
  }

  int promoted() {
    return promoted.get();
  }
}
