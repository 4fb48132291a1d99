package io.metastore.app.account;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Account of one caller. It is kept at least while the caller has an open call. Thread-safe. */
public final class Account {
  private final CallOrigin origin;
  private final AtomicInteger openCalls = new AtomicInteger();
  private final AtomicInteger spareCalls = new AtomicInteger();
  private final AtomicLong requestBytes = new AtomicLong();
  private final AtomicLong responseBytes = new AtomicLong();

  Account(CallOrigin origin) {
    this.origin = origin;
  }

  /** Returns where the calls come from. */
  public CallOrigin origin() {
    return origin;
  }

  /** Returns the counter of the calls that have started and not ended. */
  public AtomicInteger openCalls() {
    return openCalls;
  }

  /** Returns the counter of the open calls that started while the memory for calls was full. */
  public AtomicInteger spareCalls() {
    return spareCalls;
  }

  /** Returns the counter of the memory that the requests of open calls hold. */
  public AtomicLong requestBytes() {
    return requestBytes;
  }

  /** Returns the counter of the memory of the responses that the caller has not taken. */
  public AtomicLong responseBytes() {
    return responseBytes;
  }
}
