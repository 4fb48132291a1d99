package io.metastore.app.migrate;

import io.metastore.api.error.ErrorCode;
import java.io.IOException;

/** Failure of a migration that a retry cannot mend. The message says what is wrong. */
public final class MigrationException extends IOException {
  private static final long serialVersionUID = 1L;

  /** Reason for which a cluster refused a request. */
  private final ErrorCode code;

  MigrationException(String message) {
    this(message, ErrorCode.OTHER);
  }

  MigrationException(String message, ErrorCode code) {
    super(message);
    this.code = code;
  }

  ErrorCode code() {
    return code;
  }
}
