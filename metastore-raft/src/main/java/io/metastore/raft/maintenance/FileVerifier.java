package io.metastore.raft.maintenance;

import io.metastore.api.storage.StorageException;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.task.Pace;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.apply.ReplaceableEngine;
import io.metastore.raft.apply.StoreDamage;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Task that verifies the engine's files, so that damage is found while other members still have
 * intact data (ADR 39). It works slowly, unless damage is suspected. It also repeats a read that
 * has met damage, to tell a passing failure from a lasting one.
 */
public final class FileVerifier {
  private static final Logger LOG = LoggerFactory.getLogger(FileVerifier.class);

  /** Time before the first round, and after a round that has not shown all files to be intact. */
  public static final Duration SOON = Duration.ofMinutes(10);

  private static final Duration INTERVAL = Duration.ofDays(1);

  /** Length of the pause after a step, as a multiple of the step's time. */
  private static final int PAUSE_FACTOR = 49;

  /** Likewise for the pause after a repeated read. */
  private static final int REPEAT_PAUSE_FACTOR = 9;

  private static final Duration REPEAT_PAUSE_MIN = Duration.ofSeconds(1);

  private final String name;
  private final ReplaceableEngine engine;
  private final StoreDamage damage;
  private final Duration soon;

  /**
   * Creates the task without starting it.
   *
   * @param soon see {@link #SOON}
   */
  public FileVerifier(String name, ReplaceableEngine engine, Duration soon) {
    this.name = name;
    this.engine = engine;
    this.damage = engine.damage();
    this.soon = soon;
  }

  /** Starts the task in a scope. */
  public void start(TaskScope scope, PublishedViews views) {
    // A platform thread: a step is a long native call.
    scope.forkPlatformRetrying("verify", () -> run(views));
  }

  private void run(PublishedViews views) throws InterruptedException {
    if (engine.lacksBlobs()) {
      // The store has opened nevertheless, so that the other members can repair it.
      damage.suspect();
    }
    long dueNanos = System.nanoTime();
    while (true) {
      boolean urgent = damage.awaitSuspicion(soon.toNanos());
      repeatFailedRead(views);
      if ((urgent || System.nanoTime() - dueNanos >= 0) && verify(urgent)) {
        dueNanos = System.nanoTime() + INTERVAL.toNanos();
      }
    }
  }

  /** Repeats the read that has met damage until it works, or the store is replaced. */
  private void repeatFailedRead(PublishedViews views) throws InterruptedException {
    Pace pace = new Pace(REPEAT_PAUSE_FACTOR, Duration.ZERO);
    long tookNanos = 0;
    while (damage.known().isPresent()) {
      TaskScope.pause(Math.max(REPEAT_PAUSE_MIN.toNanos(), pace.pauseNanos(tookNanos)));
      long began = System.nanoTime();
      // No new view: its end can start a merge, and RocksDB takes no write after a failed merge.
      try (PublishedView view = views.acquire()) {
        if (damage.readAgain(view.view())) {
          LogLine.info(LOG)
              .addKeyValue("name", name)
              .log("the read that had failed works again, verifying the store");
        }
      }
      tookNanos = System.nanoTime() - began;
    }
  }

  /** Runs one round. Returns true if all files are intact. */
  boolean verify(boolean urgent) throws InterruptedException {
    Pace pace = new Pace(PAUSE_FACTOR, Duration.ZERO);
    for (Runnable step : engine.verifications()) {
      long began = System.nanoTime();
      try {
        step.run();
      } catch (StorageException e) {
        if (!e.isDamage()) { // The engine has passed damage on to the guard.
          LogLine.warn(LOG)
              .addKeyValue("name", name)
              .addKeyValue("because", String.valueOf(e.getMessage()))
              .log("files of the store not verified, trying again later");
        }
        return false;
      }
      if (urgent) {
        TaskScope.pause(1); // ends the round of a member that stops
        if (damage.known().isPresent()) {
          return false;
        }
      } else if (damage.awaitSuspicion(pace.pauseNanos(System.nanoTime() - began))) {
        damage.suspect(); // for the next round, which begins at once
        return false;
      }
    }
    return true;
  }
}
