package io.metastore.raft.options;

/**
 * Failure of a member without data that waited to found a cluster with members that are in another
 * one, or of an instance that has lost its place. Its next start looks for a new place.
 */
public final class MisplacedException extends Exception {
  private static final long serialVersionUID = 1L;

  /** Creates the failure with a message of its own. */
  public MisplacedException(String message) {
    super(message, null, false, false);
  }

  /**
   * Creates the failure.
   *
   * @param address where a member of the other cluster answers
   */
  public MisplacedException(String name, String address) {
    super(
        "member %s has no data, and the member at %s is in a running cluster: this member starts again to join it"
            .formatted(name, address),
        null,
        false,
        false);
  }
}
