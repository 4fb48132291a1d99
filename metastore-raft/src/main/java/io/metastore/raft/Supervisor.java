package io.metastore.raft;

import io.metastore.api.host.TaskErrors;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.options.NextStep;
import io.metastore.raft.options.StartException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one loop that starts a member again, with the {@link NextStep} that its last run returns. For
 * MetaStore's own use. Belongs to one thread.
 *
 * @param <R> a run of the member, with what its host adds to it
 */
public final class Supervisor<R> {
  private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);

  /** Number of starts after failures, until a run is stable. */
  public static final int ATTEMPTS_MAX = 6;

  private static final Duration STABLE = Duration.ofMinutes(1);
  private static final Duration JOIN_INTERVAL = Duration.ofSeconds(1);

  /** Server or program in which the member runs. */
  public interface Host<R> {
    /** Starts a run. Leaves nothing running if it fails. */
    R start(NextStep step) throws StartException, InterruptedException;

    /** Blocks until a run has stopped, or needs no more supervision. */
    NextStep await(R run) throws StartException, InterruptedException;

    /** Closes a run that has stopped, before the next start. */
    void close(R run) throws StartException;
  }

  /**
   * Rule for a program that runs already, and that nobody else would start again (ADR 87).
   *
   * @param firstPause before the first start after a failure. Each further pause is twice as long
   */
  public record Patience(Path directory, Duration firstPause) {}

  private final Host<R> host;
  private final @Nullable Patience patience;
  private int attempts;

  /** Creates a supervisor. Without patience, a failed run or start ends its work. */
  public Supervisor(Host<R> host, @Nullable Patience patience) {
    this.host = host;
    this.patience = patience;
  }

  /** Follows a run and its successors. Returns the last one, which the caller closes. */
  public R follow(R first) throws StartException, InterruptedException {
    R run = first;
    while (true) {
      long began = System.nanoTime();
      NextStep step = host.await(run);
      if (step == NextStep.END || (step == NextStep.RETRY && patience == null)) {
        return run;
      }
      if (System.nanoTime() - began > STABLE.toNanos()) {
        attempts = 0;
      }
      host.close(run);
      run = step == NextStep.RETRY && patience != null ? retry(patience) : start(step);
    }
  }

  /** With patience, waits for an unavailable cluster without a limit. */
  private R start(NextStep first) throws StartException, InterruptedException {
    for (NextStep step = first; ; step = NextStep.START) {
      try {
        return host.start(step);
      } catch (StartException e) {
        if (patience == null || e.kind() != StartException.Kind.UNAVAILABLE) {
          throw e;
        }
        warn(patience, e, "not joined, trying again");
        TaskScope.pause(JOIN_INTERVAL.toNanos());
      }
    }
  }

  private R retry(Patience rule) throws StartException, InterruptedException {
    StartException last = new StartException("it fails again after each start");
    while (attempts < ATTEMPTS_MAX) {
      TaskScope.pause(rule.firstPause().toNanos() << attempts++);
      TaskErrors.awaitRoom();
      try {
        // A start would create an empty store, and the program would go on without its data.
        if (!Node.hasData(rule.directory())) {
          throw new StartException(rule.directory() + " no longer has the member's data");
        }
        return host.start(NextStep.RETRY);
      } catch (StartException e) {
        last = e;
      } catch (RuntimeException | Error e) {
        TaskErrors.awaitRoom();
        last = new StartException(e.toString(), e);
      }
      warn(rule, last, "member has not started again");
    }
    throw last;
  }

  private static void warn(Patience rule, StartException reason, String event) {
    LogLine.warn(LOG)
        .addKeyValue("data-dir", rule.directory())
        .addKeyValue("because", reason.getMessage())
        .log(event);
  }
}
