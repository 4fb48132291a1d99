package io.metastore.core.task;

import io.metastore.api.storage.StorageException;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Causes of failures. */
public final class Failures {
  /** Causes can form a cycle. */
  private static final int CAUSES_MAX = 16;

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

  /** Returns true if a failure or one of its causes reports a damaged file of the store. */
  public static boolean isDamage(Throwable failure) {
    return chain(failure).anyMatch(cause -> cause instanceof StorageException e && e.isDamage());
  }

  /** Returns a failure and its causes. */
  public static Stream<Throwable> chain(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(CAUSES_MAX);
  }
}
