package io.metastore.api.error;

/**
 * Failure of a request that was not done because the store cannot answer at the moment. The request
 * may be repeated. Reads that fail because of the storage throw this exception too, with {@link
 * ErrorCode#OTHER} and a message that describes the failure.
 */
public final class UnavailableException extends MetastoreException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates a failure.
   *
   * @param code the reason
   * @param message text for people
   */
  public UnavailableException(ErrorCode code, String message) {
    super(code, message);
  }
}
