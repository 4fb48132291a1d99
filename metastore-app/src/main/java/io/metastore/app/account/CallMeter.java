package io.metastore.app.account;

import com.google.protobuf.MessageLite;
import io.metastore.core.fair.Flow;
import io.metastore.core.fair.Ticket;
import io.metastore.core.message.OverviewRequest;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Meter of one call, which charges the caller's account and reports a slow request.
 *
 * <p>A timed request passes {@link #started} and {@link #answered}. Each of these steps must happen
 * before the next, on any thread. The other methods are thread-safe. A call that waits on purpose,
 * such as a watch, only counts its messages.
 */
public final class CallMeter implements Ticket {
  /** Estimates for work that is too short to measure, or is shared: network, log and disk. */
  private static final long MESSAGE_NANOS = 20_000;

  private static final long BYTE_NANOS = 10;

  /** A smaller response fits the first window of HTTP/2, so the time to send it is not measured. */
  private static final int LARGE_BYTES_MIN = 64 << 10;

  private final Accounts accounts;
  // Both change once, when a token has named the user.
  private volatile Account account;
  private volatile Flow flow;
  private volatile boolean left; // never reset
  private final AtomicLong waitNanos = new AtomicLong();
  private final AtomicLong workNanos = new AtomicLong();
  // Of the last proposal; null for a call without one.
  private volatile SlowRequestLog.@Nullable Replication replication;
  private final String method;
  // A large response is charged after both its answer and the end of its call, in either order.
  private final AtomicInteger stepsLeft = new AtomicInteger(2);
  // The order of the steps guards the fields below.
  private @Nullable NamedKeys keys;
  private boolean timed;
  private int requestBytes;
  private long responseBytes;
  private long startNanos;
  private long waitBeforeAnswerNanos;
  private long answerNanos;

  /** Creates the meter for a call of the method with a full name. */
  public CallMeter(Accounts accounts, Account account, String method) {
    this.accounts = accounts;
    this.account = account;
    this.flow = account.flow();
    this.method = method;
  }

  /** Returns the account of the caller. */
  public Account account() {
    return account;
  }

  /** Notes the user that the call's token has proved. */
  public void identified(String user) {
    if (!user.equals(account.user())) {
      Account known = account.withUser(user);
      account = known;
      flow = known.flow();
    }
  }

  /** Notes that the client no longer waits for the answer. */
  public void left() {
    left = true;
  }

  @Override
  public Flow flow() {
    return flow;
  }

  @Override
  public boolean hasLeft() {
    return left;
  }

  @Override
  public void waited(long nanos) {
    waitNanos.addAndGet(nanos);
  }

  @Override
  public void worked(long nanos) {
    workNanos.addAndGet(nanos);
  }

  @Override
  public void replicated(long commitNanos, long applyNanos) {
    replication = new SlowRequestLog.Replication(commitNanos, applyNanos);
  }

  private void count(@Nullable NamedKeys named, int requests, long bytes, long now) {
    long work = MESSAGE_NANOS + bytes * BYTE_NANOS + workNanos.getAndSet(0);
    accounts.costs().add(this, named, requests, bytes, work, now);
  }

  String name() {
    return method.substring(method.indexOf('/') + 1);
  }

  /** Counts a request that is not timed. */
  public void received(MessageLite request) {
    count(NamedKeys.of(request), 1, request.getSerializedSize(), accounts.nowNanos());
  }

  /** Counts a response to a request that is not timed. */
  public void sent(MessageLite response) {
    count(NamedKeys.of(response), 0, response.getSerializedSize(), accounts.nowNanos());
  }

  /** Begins to time a request. */
  public void started(MessageLite request) {
    keys = NamedKeys.of(request);
    // A report waits for members that are down, which is no reason for a line in the log.
    timed = !(request instanceof OverviewRequest);
    requestBytes = request.getSerializedSize();
    startNanos = accounts.nowNanos();
  }

  /** Notes a part of the response. The time after the first part counts as sending. */
  public void answeredInPart(int bytes) {
    if (responseBytes == 0) {
      answerNanos = accounts.nowNanos();
      waitBeforeAnswerNanos = waitNanos.get();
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
    count(keys, 1, requestBytes + responseBytes, now);
    long storeNanos = answerNanos - startNanos - waitBeforeAnswerNanos;
    // The limit for the store is not for calls without keys: a login is slow on purpose.
    if (accounts.slowRequests().isSlow(keys == null ? 0 : storeNanos, nanos)) {
      var request =
          new SlowRequestLog.SlowRequest(
              keys,
              requestBytes,
              responseBytes,
              waitBeforeAnswerNanos,
              storeNanos,
              replication,
              now - answerNanos);
      accounts.slowRequests().add(this, request, now);
    }
  }
}
