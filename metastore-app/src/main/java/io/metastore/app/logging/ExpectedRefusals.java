package io.metastore.app.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;

/**
 * Filter for the error that Ratis logs when a request meets a member that starts or stops. Nothing
 * is wrong then, and the leader sends the request again. Thread-safe.
 */
final class ExpectedRefusals extends Filter<ILoggingEvent> {
  private static final String NOT_READY =
      "org.apache.ratis.protocol.exceptions.ServerNotReadyException";

  @Override
  public FilterReply decide(ILoggingEvent event) {
    IThrowableProxy cause = event.getThrowableProxy();
    boolean expected =
        cause != null
            && cause.getClassName().equals(NOT_READY)
            && !Logging.isOurs(event.getLoggerName());
    return expected ? FilterReply.DENY : FilterReply.NEUTRAL;
  }
}
