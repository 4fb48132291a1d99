package io.metastore.spring.actuate;

import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.spring.config.ImportedConfiguration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Health of a store, in terms that both versions of Boot can use.
 *
 * @param status {@code UP} if a quorum answers, the member reports no error except NOSPACE, and the
 *     imported configuration follows the store; else {@code DOWN}
 */
record StoreProbe(String status, Map<String, Object> details) {
  static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final String NO_SPACE = "alarm:NOSPACE";

  static StoreProbe of(Metastore store, @Nullable ImportedConfiguration configuration) {
    Metastore hasty = store.withTimeout(TIMEOUT);
    Map<String, Object> details = new LinkedHashMap<>();
    List<String> errors = new ArrayList<>();
    List<String> alarms = new ArrayList<>();
    store.failure().ifPresent(failure -> errors.add(failure.toString()));
    attempt(() -> hasty.range(Range.of("health").countOnly()), errors);
    attempt(
        () -> {
          Status status = hasty.status();
          details.put("member", Long.toHexString(status.member().id()));
          details.put("leader", Long.toHexString(status.raft().leaderId()));
          details.put("revision", status.revision());
          for (String error : status.errors()) {
            (error.contains(NO_SPACE) ? alarms : errors).add(error);
          }
        },
        errors);
    if (!errors.isEmpty()) {
      details.put("errors", errors.stream().distinct().toList());
    }
    // Not an error: all instances have the alarm, also those of the deployment that brings space.
    if (!alarms.isEmpty()) {
      details.put("alarms", alarms);
    }
    // Not an error: one bad value would take all instances out of service at once.
    if (configuration != null && !configuration.problems().isEmpty()) {
      details.put("refusedConfiguration", configuration.problems());
    }
    List<String> staleness = configuration == null ? List.of() : configuration.staleness();
    if (!staleness.isEmpty()) {
      details.put("staleConfiguration", staleness);
    }
    return new StoreProbe(errors.isEmpty() && staleness.isEmpty() ? "UP" : "DOWN", details);
  }

  private static void attempt(Runnable call, List<String> errors) {
    try {
      call.run();
    } catch (MetastoreException e) {
      // The store works for a user who may read only other keys.
      if (e.code() != ErrorCode.PERMISSION_DENIED) {
        errors.add(String.valueOf(e.getMessage()));
      }
    }
  }
}
