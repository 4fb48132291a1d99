package io.metastore.raft.join;

import io.metastore.api.host.Backoff;
import io.metastore.core.task.Failures;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls several members at once until one of them has an answer. There is no deadline, because a
 * slow machine only takes longer. Each member is asked on its own thread, so that a paused or
 * disconnected one does not delay the others.
 *
 * <p>A log line reports the wait after 3 s, and then at growing intervals. A caller that asks in
 * rounds of its own gets that line from {@link #logIfDue}. For one thread.
 */
public final class PeerPoll {
  private static final Logger LOG = LoggerFactory.getLogger(PeerPoll.class);

  /** First timeout of an attempt. It doubles, because a cold JVM on a busy machine is slow. */
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private static final Duration TIMEOUT_MAX = Duration.ofSeconds(30);
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(2);
  private static final Duration LINE_INTERVAL = Duration.ofSeconds(3);
  private static final Duration LINE_INTERVAL_MAX = Duration.ofMinutes(5);

  /** Question to one member. */
  @FunctionalInterface
  public interface Question<T> {
    /**
     * Asks once.
     *
     * @param timeout limit of this attempt
     * @return the answer; empty if the member has none yet
     */
    Optional<T> ask(Duration timeout)
        throws IOException, ExecutionException, TimeoutException, InterruptedException;
  }

  private final String name;
  private final String waitingFor;
  private final long begunNanos = System.nanoTime();
  // Results of the last attempts, by member.
  private final Map<String, String> failures = new ConcurrentHashMap<>();
  // Only the caller's thread uses these two.
  private final Backoff lines = new Backoff(LINE_INTERVAL, LINE_INTERVAL_MAX);
  private long lineDueNanos = begunNanos + lines.next().toNanos();

  /**
   * Creates a poll.
   *
   * @param name name of the member that asks
   * @param waitingFor end of the log line that begins with "still waiting for"
   */
  public PeerPoll(String name, String waitingFor) {
    this.name = name;
    this.waitingFor = waitingFor;
  }

  /** Asks the members until there is an answer, and returns it. */
  public <T> T firstAnswer(Map<String, Question<T>> members) throws InterruptedException {
    return firstAnswer(members, new CompletableFuture<>());
  }

  /** Completes a future with the first answer. Also ends if something else completes it. */
  public <T> T firstAnswer(Map<String, Question<T>> members, CompletableFuture<T> answer)
      throws InterruptedException {
    try (TaskScope scope = TaskScope.open(name + "/ask", answer::completeExceptionally)) {
      members.forEach(
          (member, question) -> {
            failures.put(member, "none");
            scope.fork(member, () -> repeat(member, question, answer));
          });
      while (!isDoneWithin(answer, Duration.ofNanos(lineDueNanos - System.nanoTime()))) {
        logIfDue(failures);
      }
    }
    return answer.join();
  }

  /** Reports the wait and each member's last answer, if the next line is due. */
  public void logIfDue(Map<String, String> answers) {
    logIfDue(answers, "");
  }

  /** Does the same, with advice at the end of the line. */
  public void logIfDue(Map<String, String> answers, String advice) {
    long now = System.nanoTime();
    if (now - lineDueNanos >= 0) {
      LogLine.info(LOG)
          .addKeyValue("name", name)
          .addKeyValue("waited-s", TimeUnit.NANOSECONDS.toSeconds(now - begunNanos))
          .addKeyValue("answers", new TreeMap<>(answers))
          .log("still waiting for " + waitingFor + advice);
      lineDueNanos = now + lines.next().toNanos();
    }
  }

  private <T> void repeat(String member, Question<T> question, CompletableFuture<T> answer)
      throws InterruptedException {
    Backoff timeouts = new Backoff(TIMEOUT, TIMEOUT_MAX);
    Backoff pauses = new Backoff(PAUSE, PAUSE_MAX);
    do {
      try {
        question
            .ask(timeouts.next())
            .ifPresentOrElse(answer::complete, () -> failures.put(member, "not yet"));
      } catch (IOException | ExecutionException | TimeoutException e) {
        failures.put(member, reason(e));
      }
    } while (!isDoneWithin(answer, pauses.next()));
  }

  /** Returns the message of the root cause. */
  private static String reason(Exception e) {
    Throwable cause = Failures.chain(e).toList().getLast();
    return cause instanceof TimeoutException ? "timed out" : String.valueOf(cause.getMessage());
  }

  private static boolean isDoneWithin(CompletableFuture<?> answer, Duration time)
      throws InterruptedException {
    try {
      var _ = answer.get(time.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      return true;
    }
    return true;
  }
}
