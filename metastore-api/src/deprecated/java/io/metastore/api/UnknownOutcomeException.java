package io.metastore.api;

/**
 * Former name of a failure, for {@code catch} and {@code instanceof}. It is abstract, so that a
 * {@code switch} over the three present classes stays exhaustive.
 *
 * @deprecated use {@link io.metastore.api.error.UnknownOutcomeException}
 */
@Deprecated
public abstract sealed class UnknownOutcomeException
    extends io.metastore.api.error.MetastoreException
    permits io.metastore.api.error.UnknownOutcomeException {
  private static final long serialVersionUID = 1L;

  protected UnknownOutcomeException(io.metastore.api.error.ErrorCode code, String message) {
    super(code, message);
  }
}
