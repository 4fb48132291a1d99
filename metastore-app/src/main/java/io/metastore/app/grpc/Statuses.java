package io.metastore.app.grpc;

import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.StorageException;
import io.metastore.core.task.Failures;
import io.metastore.protocol.logging.LogLine;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Table of the gRPC status of each error code, built once because refusals are frequent under load.
 */
final class Statuses {
  private static final Logger LOG = LoggerFactory.getLogger(Statuses.class);
  private static final Map<ErrorCode, Status> BY_CODE = new EnumMap<>(ErrorCode.class);

  static {
    for (ErrorCode code : ErrorCode.values()) {
      BY_CODE.put(code, Status.fromCodeValue(code.status().value()).withDescription(code.text()));
    }
  }

  private Statuses() {}

  /** Returns the status of an error code, with its text. */
  static Status of(ErrorCode code) {
    return BY_CODE.getOrDefault(code, Status.UNKNOWN);
  }

  private static Status of(MetastoreException refused) {
    Status status = of(refused.code());
    // Most failures have the text of their code, and their status exists already.
    return refused.code().text().equals(refused.getMessage())
        ? status
        : status.withDescription(refused.getMessage());
  }

  /**
   * Returns the status of a failed call. A failure that no client can cause is logged, and the
   * client gets no details of it.
   */
  static Status of(@Nullable Throwable failure, String method) {
    Throwable cause = failure == null ? null : Failures.cause(failure);
    if (cause instanceof MetastoreException refused) {
      return of(refused);
    }
    if (cause instanceof StorageException) {
      // The message names the file and the remedy, so a stack trace would add nothing.
      LogLine.error(LOG)
          .addKeyValue("method", method)
          .addKeyValue("because", cause.getMessage())
          .log("storage fails a call, answering INTERNAL");
      return Status.INTERNAL.withDescription("storage failure, see the server's log");
    }
    LogLine.error(LOG)
        .addKeyValue("method", method)
        .setCause(cause)
        .log("call failed unexpectedly, answering INTERNAL");
    return Status.INTERNAL.withDescription("internal error, see the server's log");
  }
}
