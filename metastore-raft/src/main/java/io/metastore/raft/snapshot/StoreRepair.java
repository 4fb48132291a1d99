package io.metastore.raft.snapshot;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.storage.StorageEngine;
import io.metastore.core.apply.ApplyListeners;
import io.metastore.core.apply.Commit;
import io.metastore.core.apply.EntryGroup;
import io.metastore.core.apply.LocalProposals;
import io.metastore.core.apply.PublishedStore;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.apply.ApplyLoop;
import io.metastore.raft.log.LogReader;
import io.metastore.raft.log.StageQueue;
import io.metastore.raft.options.StartException;
import io.metastore.raft.transport.PeerAddress;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Replacement of a damaged store that goes on serving meanwhile (ADR 39). The copy from another
 * member catches up by this member's log, and takes the store's place at the same log index. So
 * neither the log nor a client notices the change, and an attempt that fails changes nothing.
 *
 * <p>{@link #run} belongs to one platform thread.
 */
public final class StoreRepair {
  private static final Duration LOOK_INTERVAL = Duration.ofMillis(50);

  /** Limits the time for which a member that does not catch up keeps two stores. */
  private static final Duration WAIT_MAX = Duration.ofMinutes(1);

  /** Rounds in which the copy catches up before commits must wait for it. */
  private static final int ROUNDS = 4;

  private final StoreReplacement replacement;
  private final PublishedViews views;
  private final ApplyLoop applyLoop;
  private final LogReader log;
  private final MemoryBudget memory;

  private final FetchBackoff backoff = new FetchBackoff();

  // Written by the thread in run.
  private volatile long neededAfter = Long.MAX_VALUE;

  /** Creates the repair of the store that has these views. */
  public StoreRepair(
      StoreReplacement replacement,
      PublishedViews views,
      ApplyLoop applyLoop,
      LogReader log,
      MemoryBudget memory) {
    this.replacement = replacement;
    this.views = views;
    this.applyLoop = applyLoop;
    this.log = log;
    this.memory = memory;
  }

  /** Returns the log index after which a running repair needs the log. Thread-safe. */
  public long neededAfter() {
    return neededAfter;
  }

  /**
   * Replaces the store. After a failure, the next call begins with a pause.
   *
   * @param wanted asked just before the store is given up
   * @throws IOException if the store has stayed
   */
  public void run(PeerAddress from, BooleanSupplier wanted)
      throws IOException, InterruptedException {
    backoff.await();
    neededAfter = views.state().appliedIndex();
    try {
      replacement.fetchAndUse(
          from,
          (copy, awaited) -> {
            awaitApplied(copy.state().appliedIndex(), awaited);
            replaceBy(copy.engine(), wanted);
          });
      backoff.succeeded();
    } catch (IOException | StartException | RuntimeException e) {
      var _ = backoff.failed(e);
      throw new IOException("no usable copy from " + from, e);
    } finally {
      neededAfter = Long.MAX_VALUE;
    }
  }

  private void awaitApplied(long index, BooleanSupplier awaited)
      throws IOException, InterruptedException {
    long began = System.nanoTime();
    while (views.state().appliedIndex() < index) {
      if (awaited.getAsBoolean() || System.nanoTime() - began > WAIT_MAX.toNanos()) {
        throw new IOException("this member has not caught up with the copy");
      }
      TaskScope.pause(LOOK_INTERVAL.toNanos());
    }
  }

  private void replaceBy(StorageEngine engine, BooleanSupplier wanted) throws IOException {
    try (StateMachine copy =
        StateMachine.of(
            engine,
            PublishedStore.open(engine),
            LocalProposals.NONE,
            ApplyListeners.NONE,
            memory)) {
      for (int round = 0; round < ROUNDS; round++) {
        catchUp(copy, engine);
      }
      CompletableFuture<Void> complete = new CompletableFuture<>();
      Runnable last =
          () -> {
            try {
              catchUp(copy, engine);
              if (!wanted.getAsBoolean()) {
                throw new IOException("the store is readable again");
              }
              complete.complete(null);
            } catch (IOException | RuntimeException e) {
              complete.completeExceptionally(e);
              return;
            }
            replacement.installAt(copy.state());
          };
      // An interrupt must not end this wait, because the apply thread may be using the copy.
      if (!applyLoop.runBetweenDrains(last).join()) {
        throw new IOException("the member stops");
      }
      complete.join();
    }
  }

  /** Brings the copy to the store's present state, durably. */
  private void catchUp(StateMachine copy, StorageEngine engine) throws IOException {
    StoreState present = views.state();
    long first = copy.state().appliedIndex() + 1;
    List<Commit> drain = new ArrayList<>();
    long bytes = 0;
    for (long index = first; index <= present.appliedIndex(); index++) {
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException();
      }
      LogReader.LoggedEntry entry =
          log.read(index).orElseThrow(() -> new IOException("the log after the copy was purged"));
      drain.add(
          new Commit(index, entry.term(), EntryGroup.split(entry.group().asReadOnlyByteBuffer())));
      bytes += entry.group().size();
      if (index == present.appliedIndex()
          || drain.size() == StageQueue.COUNT_MAX
          || bytes >= StageQueue.BYTES_MAX) {
        var _ = copy.apply(drain);
        drain.clear();
        bytes = 0;
      }
    }
    if (!copy.state().equals(present)) {
      throw new IllegalStateException(
          "the copy has " + copy.state() + ", and the store " + present);
    }
    if (first <= present.appliedIndex()) {
      engine.flush();
    }
  }
}
