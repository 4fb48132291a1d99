package io.metastore.raft.options;

/**
 * Failure of a member without data that waited to found a cluster with members that are in another
 * one, or of an instance that has lost its place. Its next start looks for a new place.
 */
public final class MisplacedException extends Exception {
  private static final long serialVersionUID = 1L;

  private final NextStep step;

  /** Creates the failure with a message of its own. */
  public MisplacedException(String message, NextStep step) {
    super(message, null, false, false);
    this.step = step;
  }

  /**
   * Creates the failure.
   *
   * @param address where a member of the other cluster answers
   */
  public MisplacedException(String name, String address) {
    this(
        "member %s has no data, and the member at %s is in a running cluster: this member starts again to join it"
            .formatted(name, address),
        NextStep.START);
  }

  /** Returns what the next start does. */
  public NextStep step() {
    return step;
  }
}
