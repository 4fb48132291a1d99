package io.metastore.core.task;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Call with a time limit, for a file system that may hang. Stateless. */
public final class TimedCall {
  private static final Duration CANCEL_MAX = Duration.ofSeconds(1);

  private TimedCall() {}

  /**
   * Runs a call on another thread, and waits for its result.
   *
   * @param place what the call uses, for messages
   * @throws IOException if the call fails or takes too long. It may still take effect then
   */
  public static <T> T run(Object place, Duration limit, Callable<T> call) throws IOException {
    FutureTask<T> result = new FutureTask<>(call);
    TaskScope scope = TaskScope.openIndependent("timed-call");
    try {
      // A platform thread: a call to a silent file system blocks in the kernel.
      scope.forkPlatform("call", result::run);
      return result.get(limit.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    } catch (TimeoutException e) {
      throw new IOException(place + " does not answer", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the call to " + place + " was interrupted");
    } finally {
      // Closing the scope would wait for a thread that no interrupt reaches.
      scope.cancel();
      var _ = scope.awaitEnd(CANCEL_MAX);
    }
  }
}
