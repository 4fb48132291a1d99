package io.metastore.support.history;

/**
 * Operation of a client, with its outcome and times.
 *
 * @param client the name of the client
 * @param key the key
 * @param action the request
 * @param outcome the outcome, as far as the client knows it
 * @param invokedNanos the start time; all times of a history come from one clock
 * @param returnedNanos the end time; meaningless when the outcome is unknown
 */
public record RecordedOperation(
    String client,
    String key,
    Action action,
    Outcome outcome,
    long invokedNanos,
    long returnedNanos) {
  /** Checks that the end is not before the start. */
  public RecordedOperation {
    if (returnedNanos < invokedNanos) {
      throw new IllegalArgumentException(
          "returned at " + returnedNanos + ", invoked at " + invokedNanos);
    }
  }
}
