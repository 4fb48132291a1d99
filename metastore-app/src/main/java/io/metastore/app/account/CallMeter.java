package io.metastore.app.account;

import com.google.protobuf.MessageLite;
import io.metastore.core.message.OverviewRequest;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Meter of one call, which charges the caller's account and reports a slow request.
 *
 * <p>A timed request passes {@link #started}, perhaps {@link #turnGranted}, and {@link #answered}.
 * Each of these steps must happen before the next, on any thread. The other methods are
 * thread-safe. A call that waits on purpose, such as a watch, only counts its messages.
 */
public final class CallMeter {
  /** A smaller response fits the first window of HTTP/2, so the time to send it is not measured. */
  private static final int LARGE_BYTES_MIN = 64 << 10;

  private final Accounts accounts;
  private final Account account;
  private final String method;
  // A large response is charged after both its answer and the end of its call, in either order.
  private final AtomicInteger stepsLeft = new AtomicInteger(2);
  // The order of the steps guards the fields below.
  private @Nullable NamedKeys keys;
  private boolean timed;
  private int requestBytes;
  private long responseBytes;
  private long startNanos;
  private long turnNanos;
  private long answerNanos;

  /** Creates the meter for a call of the method with a full name. */
  public CallMeter(Accounts accounts, Account account, String method) {
    this.accounts = accounts;
    this.account = account;
    this.method = method;
  }

  /** Returns the account of the caller. */
  public Account account() {
    return account;
  }

  String name() {
    return method.substring(method.indexOf('/') + 1);
  }

  /** Counts a request that is not timed. */
  public void received(MessageLite request) {
    long now = accounts.nowNanos();
    account.requested(now);
    accounts.costs().add(this, NamedKeys.of(request), 1, request.getSerializedSize(), 0, now);
  }

  /** Counts a response to a request that is not timed. */
  public void sent(MessageLite response) {
    long now = accounts.nowNanos();
    accounts.costs().add(this, NamedKeys.of(response), 0, response.getSerializedSize(), 0, now);
  }

  /** Begins to time a request. */
  public void started(MessageLite request) {
    keys = NamedKeys.of(request);
    // A report waits for members that are down, which must not make its reader the busiest caller.
    timed = !(request instanceof OverviewRequest);
    requestBytes = request.getSerializedSize();
    startNanos = accounts.nowNanos();
    turnNanos = startNanos;
    account.requested(startNanos);
  }

  /** Notes that the request has waited for its turn until now. */
  public void turnGranted() {
    turnNanos = accounts.nowNanos();
  }

  /** Notes a part of the response. The time after the first part counts as sending. */
  public void answeredInPart(int bytes) {
    if (responseBytes == 0) {
      answerNanos = accounts.nowNanos();
    }
    responseBytes += bytes;
  }

  /** Notes that the store has answered with a response of some size, or has failed. */
  public void answered(int bytes) {
    answeredInPart(bytes);
    if (responseBytes < LARGE_BYTES_MIN) {
      charge(answerNanos);
    } else {
      ended();
    }
  }

  /** Notes that the response is sent, or that the client has left. To be called once. */
  public void ended() {
    if (stepsLeft.decrementAndGet() == 0) {
      charge(accounts.nowNanos());
    }
  }

  private void charge(long now) {
    long nanos = timed ? now - startNanos : 0;
    accounts.costs().add(this, keys, 1, requestBytes + responseBytes, nanos, now);
    long storeNanos = answerNanos - turnNanos;
    // The limit for the store is not for calls without keys: a login is slow on purpose.
    if (accounts.slowRequests().isSlow(keys == null ? 0 : storeNanos, nanos)) {
      var request =
          new SlowRequestLog.SlowRequest(
              keys,
              requestBytes,
              responseBytes,
              turnNanos - startNanos,
              storeNanos,
              now - answerNanos);
      accounts.slowRequests().add(this, request, now);
    }
  }
}
