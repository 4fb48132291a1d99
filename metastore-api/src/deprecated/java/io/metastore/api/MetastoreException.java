package io.metastore.api;

/**
 * Former name of the failures of requests. The former and the present classes alternate in one
 * chain, so that a {@code catch} of either name catches the same failures:
 *
 * <pre>
 *   api.MetastoreException
 *     api.error.MetastoreException
 *       api.RefusedException
 *         api.error.RefusedException
 * </pre>
 *
 * @deprecated use {@link io.metastore.api.error.MetastoreException}
 */
@Deprecated
public abstract sealed class MetastoreException extends RuntimeException
    permits io.metastore.api.error.MetastoreException {
  private static final long serialVersionUID = 1L;

  protected MetastoreException(String message) {
    super(message);
  }

  public static MetastoreException of(ErrorCode code) {
    return of(code, code.text());
  }

  public static MetastoreException of(ErrorCode code, String message) {
    return io.metastore.api.error.MetastoreException.of(
        (io.metastore.api.error.ErrorCode) code, message);
  }

  public abstract ErrorCode code();
}
