package io.metastore.app.config;

import java.time.Duration;

/**
 * Times above which a request is logged as slow.
 *
 * @param storeMax time in the store
 * @param totalMax time from the request's arrival until its response is sent
 */
public record SlowRequestLimits(Duration storeMax, Duration totalMax) {
  /** Limits that no request exceeds. */
  public static final SlowRequestLimits NONE =
      new SlowRequestLimits(Duration.ofNanos(Long.MAX_VALUE), Duration.ofNanos(Long.MAX_VALUE));

  /** etcd's defaults. */
  public static final SlowRequestLimits DEFAULTS =
      new SlowRequestLimits(Duration.ofMillis(100), Duration.ofMillis(300));
}
