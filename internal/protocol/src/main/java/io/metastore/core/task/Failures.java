package io.metastore.core.task;

import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Causes of failures. */
public final class Failures {
  private Failures() {}

  /**
   * Gives a new exception a cause, unless it has one or the cause is null. Returns the exception.
   */
  public static <E extends Exception> E withCause(E failure, @Nullable Throwable cause) {
    if (cause != null && failure.getCause() == null) {
      failure.initCause(cause);
    }
    return failure;
  }

  /** Returns a failure without the {@link CompletionException} that later stages put around it. */
  public static Throwable cause(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }
}
