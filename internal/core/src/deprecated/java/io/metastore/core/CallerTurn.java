package io.metastore.core;

import java.util.function.Supplier;

/**
 * A value for the current thread, which the member does not read.
 *
 * @deprecated the front ends pass the caller to the store as an argument
 */
@Deprecated(since = "0.5.0")
public record CallerTurn(Object caller, Runnable granted) {

  private static final CallerTurn MEMBER = new CallerTurn(new Object(), () -> {});

  private static final ThreadLocal<CallerTurn> CURRENT = ThreadLocal.withInitial(() -> MEMBER);

  /** Returns the turn of the request that the current thread starts. */
  public static CallerTurn current() {
    return CURRENT.get();
  }

  /** Starts a request with this turn. */
  public <T> T start(Supplier<T> request) {
    CallerTurn outer = CURRENT.get();
    CURRENT.set(this);
    try {
      return request.get();
    } finally {
      CURRENT.set(outer);
    }
  }
}
