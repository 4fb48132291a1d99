package io.metastore.api.host;

import io.metastore.api.error.MetastoreException;

/** Causes for the API's exceptions, whose constructors take none. */
public final class Causes {
  private Causes() {}

  /** Gives a new exception its cause, and returns the exception. */
  public static <E extends MetastoreException> E with(E failure, Throwable cause) {
    failure.initCause(cause);
    return failure;
  }
}
