package io.metastore.s3;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Call on another thread, which is interrupted when the caller stops waiting for it. */
final class SideCall {
  /** The timeout of a call that has timeouts of its own. */
  static final Duration UNLIMITED = Duration.ofNanos(Long.MAX_VALUE);

  private SideCall() {}

  /** Returns the result of a call, or throws its failure. An interrupt of the caller stays set. */
  static <T> T run(Thread.Builder thread, Duration timeout, Callable<T> call) throws IOException {
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException("interrupted");
    }
    FutureTask<T> task = new FutureTask<>(call);
    thread.name("metastore-s3").start(task);
    try {
      return task.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    } catch (TimeoutException e) {
      throw new SocketTimeoutException("no answer within " + timeout.toSeconds() + " s");
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case IOException failure -> throw failure;
        case RuntimeException failure -> throw failure;
        // Such as a LinkageError from a program's own version of the SDK. It fails only the backup.
        case null, default -> throw new IOException(e);
      }
    } finally {
      task.cancel(true);
    }
  }
}
