package io.metastore.client;

import io.metastore.protocol.logging.LogLine;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Log of a time in which no endpoint serves. A call fails with the reason, but a watch waits for
 * ever, and would look like a watch of quiet keys. Belongs to the event loop.
 */
final class Outage {
  private static final Logger LOG = LoggerFactory.getLogger(Outage.class);

  private final Duration patience;
  private long beginNanos;
  private boolean warned;
  // Read by any thread.
  private volatile @Nullable String reason;
  private volatile @Nullable Throwable cause;

  /**
   * Creates the log of one connection.
   *
   * @param patience a shorter outage is not logged
   */
  Outage(Duration patience) {
    this.patience = patience;
  }

  /** Called when the client begins to look for an endpoint. */
  void begin() {
    beginNanos = System.nanoTime();
  }

  void failed(String why, @Nullable Throwable exception) {
    reason = why;
    cause = exception;
  }

  Optional<Throwable> cause() {
    return Optional.ofNullable(cause);
  }

  Optional<String> reason() {
    return Optional.ofNullable(reason);
  }

  void warnIfLong(boolean watching) {
    if (!warned && reason != null && System.nanoTime() - beginNanos > patience.toNanos()) {
      warned = true;
      LogLine.warn(LOG)
          .addKeyValue("because", reason)
          .log(
              "no server is available"
                  + (watching ? ", watches get no events" : "")
                  + "; trying again");
    }
  }

  void end(EndpointChannel serving) {
    reason = null;
    cause = null;
    if (warned) {
      warned = false;
      LogLine.info(LOG).addKeyValue("endpoint", serving).log("a server is available again");
    }
  }
}
