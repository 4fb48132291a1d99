package io.metastore.app.http;

import io.metastore.core.task.Failures;

/** Texts of errors for clients. */
final class FailureText {
  private static final int END_CHARS_MAX = 16 << 10;

  private FailureText() {}

  /** Leaves out the middle of a very long text, which repeats what a client has sent. */
  static String shortened(String text) {
    return text.length() <= 2 * END_CHARS_MAX
        ? text
        : text.substring(0, END_CHARS_MAX) + "..." + text.substring(text.length() - END_CHARS_MAX);
  }

  /** Returns the message of the cause, or its class name if it has no message. */
  static String text(Throwable failure) {
    Throwable cause = Failures.cause(failure);
    String message = cause.getMessage();
    return message == null || message.isEmpty() ? cause.toString() : message;
  }
}
