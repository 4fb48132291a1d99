package io.metastore.app.metrics;

import com.google.common.base.CaseFormat;
import io.grpc.Status;

/** Status codes in the spelling of Go's gRPC, which etcd's dashboards and clients expect. */
public final class GoCodes {
  private GoCodes() {}

  /** Returns the spelling of a code. */
  public static String name(Status.Code code) {
    return switch (code) {
      case OK -> "OK";
      case CANCELLED -> "Canceled";
      default -> CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, code.name());
    };
  }
}
