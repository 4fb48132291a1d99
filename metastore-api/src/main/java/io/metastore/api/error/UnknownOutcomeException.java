package io.metastore.api.error;

/**
 * Failure of a request that may have been done, or may still be done, because no answer arrived.
 * Repeat it only if doing it twice is harmless; a {@link io.metastore.api.Txn} that compares
 * revisions can ensure that. Writes that fail because of the storage throw this exception too, with
 * {@link ErrorCode#OTHER} and a message that describes the failure.
 */
public final class UnknownOutcomeException extends MetastoreException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates a failure.
   *
   * @param code the reason
   * @param message text for people
   */
  public UnknownOutcomeException(ErrorCode code, String message) {
    super(code, message);
  }
}
