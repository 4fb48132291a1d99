package io.metastore.app.grpc;

import io.grpc.Status;

/** Refusal of a request that cannot or must not be decoded. Its status is for the client. */
public final class RefusedRequestException extends Exception {
  private static final long serialVersionUID = 1L;

  private final transient Status status;

  /** Creates a refusal. */
  public RefusedRequestException(Status status) {
    super(status.getDescription(), null, false, false);
    this.status = status;
  }

  /** Returns the status that ends the call. */
  public Status status() {
    return status;
  }
}
