package io.metastore.app.account;

import com.google.protobuf.ByteString;
import io.metastore.api.Bytes;
import io.metastore.app.config.SlowRequestLimits;
import io.metastore.protocol.logging.LogLine;
import io.metastore.tools.terminal.SafeText;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Log of slow requests. Thread-safe.
 *
 * <p>A line follows the previous line after a second at the earliest. Only a request of ten times
 * the size is logged sooner, so that the many small requests that it has delayed do not hide it.
 */
public final class SlowRequestLog {
  private static final Logger LOG = LoggerFactory.getLogger(SlowRequestLog.class);
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int LARGER_FACTOR = 10;
  private static final int SMALL_BYTES = 1000;
  private static final int UNWRITTEN_LINES_MAX = 8;

  /** Two parts of a write's time in the store: until its commit, and from then on. */
  record Replication(long commitNanos, long applyNanos) {}

  /** Request with its sizes, and the three parts of its duration. */
  record SlowRequest(
      @Nullable NamedKeys keys,
      long requestBytes,
      long responseBytes,
      long waitNanos,
      long storeNanos,
      @Nullable Replication replication,
      long sendNanos) {}

  private final long storeNanosMax;
  private final long totalNanosMax;
  private final Executor writer;
  private final Semaphore unwritten = new Semaphore(UNWRITTEN_LINES_MAX);
  private final Object lock = new Object();
  // Guarded by lock, like the fields below. 0 before the first line.
  private long lastBytes;
  private long lastNanos;
  private long suppressed;

  /**
   * Creates the log.
   *
   * @param writer writes the lines, because a slow disk must not hold up the threads of requests
   */
  public SlowRequestLog(SlowRequestLimits limits, Executor writer) {
    this.writer = writer;
    storeNanosMax = limits.storeMax().toNanos();
    totalNanosMax = limits.totalMax().toNanos();
  }

  boolean isSlow(long storeNanos, long totalNanos) {
    return storeNanos > storeNanosMax || totalNanos > totalNanosMax;
  }

  void add(CallMeter call, SlowRequest request, long nowNanos) {
    long bytes = Math.max(SMALL_BYTES, request.requestBytes() + request.responseBytes());
    long leftOut;
    synchronized (lock) {
      boolean due = bytes >= LARGER_FACTOR * lastBytes || nowNanos - lastNanos >= PAUSE_NANOS;
      if (!due || !unwritten.tryAcquire()) {
        suppressed++;
        return;
      }
      lastBytes = bytes;
      lastNanos = nowNanos;
      leftOut = suppressed;
      suppressed = 0;
    }
    LogLine line = line(call, request, leftOut);
    writer.execute(
        () -> {
          line.log("slow request");
          unwritten.release();
        });
  }

  private static LogLine line(CallMeter call, SlowRequest request, long leftOut) {
    LogLine line =
        LogLine.warn(LOG)
            .addKeyValue("client", call.account().toString())
            .addKeyValue("call", call.name());
    NamedKeys keys = request.keys();
    if (keys != null) {
      line.addKeyValue("key", text(keys.key()));
      if (!keys.end().isEmpty()) {
        line.addKeyValue("range-end", text(keys.end()));
      }
    }
    line.addKeyValue("request-bytes", request.requestBytes())
        .addKeyValue("response-bytes", request.responseBytes())
        .addKeyValue("wait-ms", TimeUnit.NANOSECONDS.toMillis(request.waitNanos()))
        .addKeyValue("store-ms", TimeUnit.NANOSECONDS.toMillis(request.storeNanos()))
        .addKeyValue("send-ms", TimeUnit.NANOSECONDS.toMillis(request.sendNanos()));
    Replication write = request.replication();
    if (write != null) {
      line.addKeyValue("commit-ms", TimeUnit.NANOSECONDS.toMillis(write.commitNanos()))
          .addKeyValue("apply-ms", TimeUnit.NANOSECONDS.toMillis(write.applyNanos()));
    }
    if (leftOut > 0) {
      line.addKeyValue("suppressed", leftOut);
    }
    return line;
  }

  private static String text(ByteString key) {
    ByteString shown = key.substring(0, Math.min(key.size(), NamedKeys.KEY_BYTES_MAX));
    return SafeText.key(Bytes.copyOf(shown.toByteArray())) + (shown.equals(key) ? "" : "...");
  }
}
