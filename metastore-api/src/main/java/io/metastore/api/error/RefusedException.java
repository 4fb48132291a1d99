package io.metastore.api.error;

/**
 * Failure of a request that was not done and that would fail again: it is wrong, or impossible in
 * the present state of the store.
 */
public final class RefusedException extends MetastoreException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates a failure.
   *
   * @param code the reason
   * @param message text for people
   */
  public RefusedException(ErrorCode code, String message) {
    super(code, message);
  }
}
