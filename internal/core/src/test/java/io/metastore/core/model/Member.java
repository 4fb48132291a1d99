package io.metastore.core.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryShare;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.api.storage.StorageOptions;
import io.metastore.core.CountingEngine;
import io.metastore.core.Engines;
import io.metastore.core.ReplicatedStore;
import io.metastore.core.TestTimer;
import io.metastore.core.apply.ApplyListeners;
import io.metastore.core.apply.PublishedStore;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.compact.Compactor;
import io.metastore.core.compact.PurgeStep;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.count.CountLimits;
import io.metastore.core.count.CountStep;
import io.metastore.core.lease.LeaseExpirer;
import io.metastore.core.lease.LeasePeers;
import io.metastore.core.lease.LeaseRenewer;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.quota.MemoryGuard;
import io.metastore.core.quota.Quota;
import io.metastore.core.reply.LargeReplies;
import io.metastore.core.task.TaskScope;
import io.metastore.core.watch.WatchHub;
import io.metastore.core.watch.WatchHubOptions;
import io.metastore.support.model.Answer;
import io.metastore.support.model.KeyChange;
import io.metastore.support.model.Subject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Member of a cluster on a real engine, without consensus. It can crash and restart. */
final class Member implements AutoCloseable {
  static final Subject.Limits LIMITS = new Subject.Limits(6, 2);

  private static final Duration ELECTION = Duration.ofSeconds(1);
  private static final int RESPONSE_BYTES_MAX = 1 << 20;

  /** So small that the model's few keys need a tree, and that the index is often behind. */
  private static final CountLimits COUNT_LIMITS = new CountLimits(2, 2, 3, 12, 4, 1 << 20);

  private final StorageEngineProvider provider;
  private final Path directory;
  // Empty if the next run opens the same files.
  private final Optional<Transfer> transfer;
  private final LogList log = new LogList();
  private int runs;
  private long seen = 1;
  private Run run;

  /** Way in which the store reaches the engine that follows an orderly stop. */
  @FunctionalInterface
  interface Transfer {
    /** Fills an empty engine from a view of the stopped member's store, or from its log. */
    void copy(PublishedView from, LogList log, StorageEngine to) throws IOException;
  }

  Member(String engine, Path directory, Optional<Transfer> transfer) {
    this.provider = Engines.named(engine);
    this.directory = directory;
    this.transfer = transfer;
    this.run = new Run(place());
  }

  private Path place() {
    return directory.resolve("run-" + runs);
  }

  /** Everything that one run of the member has in memory. */
  private final class Run {
    final CountingEngine engine;
    final StateMachine stateMachine;
    final TaskScope scope = TaskScope.open("member");
    final WatchHub hub;
    final ReplicatedStore store;
    final WatchCollector watcher;

    Run(Path place) {
      engine = new CountingEngine(provider.open(StorageOptions.of(created(place))));
      PublishedStore published = PublishedStore.open(engine);
      hub =
          WatchHub.open(
              published,
              revision -> ResponseHeader.newBuilder().setRevision(revision).build(),
              WatchHubOptions.of(Duration.ofHours(1), RESPONSE_BYTES_MAX),
              MemoryBudget.ofHeap());
      // The clock does not run, so no lease expires.
      LeaseExpirer expirer =
          new LeaseExpirer(
              log.ports(), published::acquire, ELECTION, Duration.ZERO, () -> 0, NodeMetrics.NONE);
      stateMachine =
          StateMachine.of(
              engine,
              published,
              log,
              new ApplyListeners(List.of(hub), expirer::applied, changes -> {}, () -> {}),
              MemoryBudget.ofHeap());
      log.start(stateMachine);
      log.replay();
      hub.start(scope);
      store =
          new ReplicatedStore(
              new ReplicatedStore.Parts(
                  stateMachine,
                  log.ports(),
                  hub,
                  new LeaseRenewer(
                      log.ports(), expirer, LeasePeers.NONE, TestTimer.SHARED, NodeMetrics.NONE),
                  Runnable::run,
                  new ReplicatedStore.Maintenance(
                      engine::sizes,
                      new Compactor(
                          stateMachine::acquire, () -> 0, anyState -> true, () -> Long.MAX_VALUE),
                      new Quota(Quota.UNLIMITED, () -> 0, () -> 0),
                      new MemoryGuard(Long.MAX_VALUE, null, stateMachine::acquire, () -> 0),
                      Engines.snapshots(published::acquire),
                      wait -> CompletableFuture.completedFuture(true)),
                  new ReplicatedStore.Settings(
                      LIMITS.leaseTtlMin(),
                      RESPONSE_BYTES_MAX,
                      LIMITS.txnOpsMax(),
                      "3.6.0",
                      MemoryBudget.ofHeap().bytes(MemoryShare.REPLY),
                      0)),
              new LargeReplies(
                  Runnable::run, Runnable::run, LargeReplies.Limits.of(MemoryBudget.ofHeap())),
              () -> false);
      scope.fork("expirer", expirer::run);
      watcher =
          new WatchCollector(
              hub,
              WatchCreateRequest.newBuilder()
                  .setKey(Messages.bytes("\0"))
                  .setRangeEnd(Messages.bytes("\0"))
                  .setStartRevision(seen + 1)
                  .setPrevKv(true)
                  .build());
    }

    void end() {
      watcher.close();
      hub.close();
      scope.close();
      stateMachine.close();
      assertEquals(0, engine.openCursors(), "cursors were left open");
      assertEquals(0, engine.openViews(), "views were left open");
      assertEquals(0, engine.misuses(), "views were closed twice or before their cursors");
      engine.close();
    }
  }

  private static Path created(Path place) {
    try {
      return Files.createDirectories(place);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  LogList log() {
    return log;
  }

  ReplicatedStore store() {
    return run.store;
  }

  StateMachine stateMachine() {
    return run.stateMachine;
  }

  WatchHub hub() {
    return run.hub;
  }

  long revision() {
    return run.stateMachine.state().revision();
  }

  /** Returns the events that the permanent watch received since the last call. */
  List<KeyChange> told() {
    if (seen == revision()) {
      // A watch whose start lies ahead gets no notice of progress below it.
      return List.of();
    }
    Answer answer = run.watcher.upTo(revision());
    seen = revision();
    return switch (answer) {
      case Answer.Events told -> told.events();
      default -> throw new AssertionError("the permanent watch has ended: " + answer);
    };
  }

  void flush() {
    run.engine.flush();
  }

  /** Simulates a crash: the next run starts with a copy of the running engine's directory. */
  void crash() {
    Path from = place();
    runs++;
    CrashCopy.of(from, place());
    run.end();
    run = new Run(place());
  }

  void restart() {
    if (transfer.isPresent()) {
      runs++;
      try (StorageEngine next = provider.open(StorageOptions.of(created(place())));
          PublishedView view = run.stateMachine.acquire()) {
        transfer.get().copy(view, log, next);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    } else {
      run.engine.flush();
    }
    run.end();
    run = new Run(place());
  }

  /** Runs one step of the count index. */
  void index() {
    CountStep step;
    try (PublishedView view = run.stateMachine.acquire()) {
      step = CountStep.next(view, COUNT_LIMITS);
    }
    run.stateMachine.applyMaintenance(step.batch());
  }

  /** Runs one step of a purge. Like an earlier release, it does not wait for the count index. */
  void purge(int changesMax) {
    Optional<PurgeStep> step;
    try (PublishedView view = run.stateMachine.acquire()) {
      step = PurgeStep.next(view, changesMax);
    }
    step.ifPresent(next -> run.stateMachine.applyMaintenance(next.batch()));
  }

  void verify() {
    assertEquals(Optional.empty(), run.scope.failure());
    assertEquals(0, run.engine.misuses(), "views were closed twice or before their cursors");
  }

  @Override
  public void close() {
    run.end();
  }
}
