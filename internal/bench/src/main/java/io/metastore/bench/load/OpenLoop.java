package io.metastore.bench.load;

import io.metastore.bench.client.Requester;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Run of a workload whose requests are sent when they are due, whether earlier ones were answered
 * or not. A latency counts from the due time.
 *
 * <p>The caller of {@link #run} waits for each due time and sends. The connections' event loops
 * receive the answers.
 */
public final class OpenLoop implements Loop {
  private static final String BACKLOG =
      "not sent, because 256 MiB of requests wait for their answers";

  private static final long OUTSTANDING_BYTES_MAX = 256 << 20;

  /** Estimate of the memory that an outstanding request takes beside its message. */
  private static final int REQUEST_BYTES = 1024;

  private static final long SEND_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long END_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final Workload workload;
  private final Limits limits;
  private final Requester requester;
  private final LongSupplier schedule;
  private final Tally tally;
  private final AtomicLong outstanding = new AtomicLong();
  private final AtomicLong outstandingBytes = new AtomicLong();
  private volatile long lastAnswerNanos;
  private volatile boolean ended;

  // Used by the caller of run only.
  private long startNanos;

  /** Time of the first request that was sent after an answer; silence counts from then at most. */
  private long askedNanos;

  /**
   * Creates a run at the rate of the limits.
   *
   * @param seed seed of random arrivals
   */
  public OpenLoop(
      Workload workload, Limits limits, Requester requester, Arrivals arrivals, long seed) {
    if (!limits.isPaced()) {
      throw new IllegalArgumentException("an open loop needs a rate");
    }
    this.workload = workload;
    this.limits = limits;
    this.requester = requester;
    this.schedule = arrivals.schedule(limits.perSecond(), seed);
    this.tally = new Tally(workload);
  }

  @Override
  public void end() {
    ended = true;
  }

  @Override
  public Measurements run(Progress progress) throws InterruptedException {
    Duration cpuBefore = ClosedLoop.cpuTime();
    startNanos = System.nanoTime();
    askedNanos = startNanos;
    lastAnswerNanos = startNanos;
    try {
      sendAll(progress);
      while (outstanding.get() > 0 && !isSilent()) {
        pause(END_POLL_NANOS, progress);
      }
      // The silence before giving up is not part of the measured time.
      Duration elapsed = Duration.ofNanos(lastAnswerNanos - startNanos);
      return tally.measurements(elapsed, ClosedLoop.cpuTime().minus(cpuBefore), outstanding.get());
    } finally {
      progress.clear();
    }
  }

  private void sendAll(Progress progress) throws InterruptedException {
    for (long sent = 0; sent < limits.total(); sent++) {
      long due = schedule.getAsLong();
      if (sent > 0 && due >= limits.duration().toNanos()) {
        return;
      }
      do {
        if (ended || isSilent()) {
          return;
        }
        pause(Math.min(due - sinceStartNanos(), SEND_POLL_NANOS), progress);
      } while (due > sinceStartNanos());
      send(startNanos + due);
    }
  }

  private long sinceStartNanos() {
    return System.nanoTime() - startNanos;
  }

  private void pause(long nanos, Progress progress) throws InterruptedException {
    tally.show(progress, sinceStartNanos());
    LockSupport.parkNanos(nanos);
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  /** Returns true if the server has owed an answer for too long. Long intervals are no silence. */
  private boolean isSilent() {
    long answered = lastAnswerNanos;
    boolean askedSince = askedNanos - answered > 0;
    return (askedSince || outstanding.get() > 0)
        && System.nanoTime() - (askedSince ? askedNanos : answered) > limits.giveUp().toNanos();
  }

  private void send(long dueNanos) {
    if (outstandingBytes.get() >= OUTSTANDING_BYTES_MAX) {
      tally.failed(BACKLOG);
      return;
    }
    if (lastAnswerNanos - askedNanos >= 0) {
      askedNanos = System.nanoTime();
    }
    long number = workload.next();
    byte[] request = workload.request(number);
    long bytes = (long) REQUEST_BYTES + request.length;
    outstanding.incrementAndGet();
    outstandingBytes.addAndGet(bytes);
    requester.send(workload.method(number), request, new Call(number, dueNanos, bytes));
  }

  /** Request that waits for its answer. */
  private final class Call implements Requester.Reply {
    private final long number;
    private final long dueNanos;
    private final long bytes;

    Call(long number, long dueNanos, long bytes) {
      this.number = number;
      this.dueNanos = dueNanos;
      this.bytes = bytes;
    }

    @Override
    public void onMessage(byte[] message) {
      long now = System.nanoTime();
      tally.answered(number, message, now - dueNanos);
      lastAnswerNanos = now;
      done();
    }

    @Override
    public void onError(String text) {
      tally.failed(text);
      done();
    }

    private void done() {
      outstandingBytes.addAndGet(-bytes);
      outstanding.decrementAndGet();
    }
  }
}
