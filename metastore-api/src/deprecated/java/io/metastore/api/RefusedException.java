package io.metastore.api;

/**
 * Former name of a failure, for {@code catch} and {@code instanceof}. It is abstract, so that a
 * {@code switch} over the three present classes stays exhaustive.
 *
 * @deprecated use {@link io.metastore.api.error.RefusedException}
 */
@Deprecated
public abstract sealed class RefusedException extends io.metastore.api.error.MetastoreException
    permits io.metastore.api.error.RefusedException {
  private static final long serialVersionUID = 1L;

  protected RefusedException(io.metastore.api.error.ErrorCode code, String message) {
    super(code, message);
  }
}
