package io.metastore.api.error;

/**
 * Failure of a request because of the caller's mistake or the state of the cluster. The three
 * subclasses differ in what the caller may do next; {@link #code()} gives the reason.
 *
 * <p>The stack trace of a failed blocking call is that of the thread that made the call.
 */
public abstract sealed class MetastoreException extends RuntimeException
    permits RefusedException, UnavailableException, UnknownOutcomeException {
  private static final long serialVersionUID = 1L;

  /** Reason of the failure. */
  private final ErrorCode code;

  MetastoreException(ErrorCode code, String message) {
    super(message);
    this.code = code;
  }

  /** Creates the exception for a code, of the subclass that is safe to assume for a write. */
  public static MetastoreException of(ErrorCode code) {
    return of(code, code.text());
  }

  /**
   * Creates the exception for a code, of the subclass that is safe to assume for a write.
   *
   * @param message text for people
   */
  public static MetastoreException of(ErrorCode code, String message) {
    return switch (code) {
      case TIMEOUT,
          TIMEOUT_DUE_TO_LEADER_FAIL,
          TIMEOUT_DUE_TO_CONNECTION_LOST,
          TIMEOUT_WAIT_APPLIED_INDEX,
          CANCELED,
          DEADLINE_EXCEEDED ->
          new UnknownOutcomeException(code, message);
      case NO_LEADER,
          NOT_LEADER,
          LEADER_CHANGED,
          LEARNER_NOT_READY,
          MIRROR_INCOMPLETE,
          REQUEST_TOO_MANY_REQUESTS,
          STOPPED,
          UNHEALTHY ->
          new UnavailableException(code, message);
      // Every other code, a new one included, counts as a refusal.
      default -> new RefusedException(code, message);
    };
  }

  /**
   * Returns a copy with the stack trace of the calling thread. Throw it in place of a failure that
   * another thread has created, whose trace does not show who waited.
   */
  public MetastoreException withCallerTrace() {
    String message = String.valueOf(getMessage());
    MetastoreException copy =
        switch (this) {
          case RefusedException refused -> new RefusedException(code, message);
          case UnavailableException away -> new UnavailableException(code, message);
          case UnknownOutcomeException unknown -> new UnknownOutcomeException(code, message);
        };
    if (getCause() != null) {
      copy.initCause(getCause());
    }
    return copy;
  }

  /** Returns the reason of the failure. */
  public ErrorCode code() {
    return code;
  }
}
