package io.metastore.api;

import io.metastore.api.error.MetastoreException;
import java.time.Duration;

/** Outcome of asking one member for its state. Immutable. */
public sealed interface StatusReport {
  /**
   * Report of a member that has answered.
   *
   * @param status state of the member
   * @param quotaBytes size of the store above which writes are refused; 0 if there is no limit, or
   *     the member does not report one, like etcd before 3.6
   * @param took time until the answer, with the time to connect
   */
  record Answered(Status status, long quotaBytes, Duration took) implements StatusReport {}

  /**
   * Report of a member that has not answered, or has refused.
   *
   * @param failure the reason
   */
  record Failed(MetastoreException failure) implements StatusReport {}
}
