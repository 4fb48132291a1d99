package io.metastore.support.model;

import io.metastore.api.error.ErrorCode;

/** Exception that ends a refused command before it changes anything. It never leaves the model. */
final class Refusal extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final ErrorCode code;

  Refusal(ErrorCode code) {
    super(code.text());
    this.code = code;
  }

  ErrorCode code() {
    return code;
  }

  /** Refuses the command if a condition is true. */
  static void when(boolean condition, ErrorCode code) {
    if (condition) {
      throw new Refusal(code);
    }
  }
}
