package io.metastore.app.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.Set;

/**
 * Filter for the errors that libraries log although nothing is wrong: Ratis when a request meets a
 * member that starts or stops, and gRPC when a refused request is discarded. Thread-safe.
 */
final class ExpectedRefusals extends Filter<ILoggingEvent> {
  private static final Set<String> EXPECTED =
      Set.of(
          "org.apache.ratis.protocol.exceptions.ServerNotReadyException",
          "io.metastore.app.grpc.IncomingRequests$DiscardedRequest");

  @Override
  public FilterReply decide(ILoggingEvent event) {
    IThrowableProxy cause = event.getThrowableProxy();
    boolean expected =
        cause != null
            && EXPECTED.contains(cause.getClassName())
            && !Logging.isOurs(event.getLoggerName());
    return expected ? FilterReply.DENY : FilterReply.NEUTRAL;
  }
}
