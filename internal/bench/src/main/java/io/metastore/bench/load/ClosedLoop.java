package io.metastore.bench.load;

import io.metastore.bench.client.Requester;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Run of a workload by clients that each have one request outstanding.
 *
 * <p>A client is a small object, not a thread: the callback of a request sends the next one. An
 * instance is used for one run. {@link #run} blocks its caller; everything else runs on the
 * connections' event loops and on the timer's thread.
 */
public final class ClosedLoop implements Loop {
  /** Pause of a client after a failed request, to spare a server that is down. */
  private static final long ERROR_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long WATCH_PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Workload workload;
  private final Limits limits;
  private final List<? extends Requester> requesters;
  private final int clients;
  private final Tally tally;
  private final AtomicLong taken = new AtomicLong();
  private final AtomicInteger inFlight = new AtomicInteger();
  private final CountDownLatch running;
  private final long startNanos = System.nanoTime();
  private final Pacer pacer;
  private volatile long lastSuccessNanos = startNanos;
  private volatile boolean stopped;
  private volatile boolean ended;

  // Not an event loop's own timer: its ticks of a millisecond would add to the latencies. A
  // platform thread, as it lives as long as the run.
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("bench-timer").daemon().factory());

  /** Creates a run. Client i uses requester i modulo their number. */
  public ClosedLoop(
      Workload workload, Limits limits, List<? extends Requester> requesters, int clients) {
    this.workload = workload;
    this.limits = limits;
    this.requesters = requesters;
    this.clients = clients;
    this.tally = new Tally(workload);
    this.running = new CountDownLatch(clients);
    this.pacer = new Pacer(limits.perSecond(), System::nanoTime);
  }

  @Override
  public void end() {
    ended = true;
  }

  @Override
  public Measurements run(Progress progress) throws InterruptedException {
    Duration cpuBefore = cpuTime();
    try {
      for (int i = 0; i < clients; i++) {
        new Client(requesters.get(i % requesters.size())).next();
      }
      while (!running.await(WATCH_PERIOD_NANOS, TimeUnit.NANOSECONDS) && !stopped) {
        long now = System.nanoTime();
        stopped = now - lastSuccessNanos > limits.giveUp().toNanos();
        tally.show(progress, now - startNanos);
      }
      return outcome(cpuTime().minus(cpuBefore));
    } finally {
      stopped = true;
      timer.shutdownNow();
      progress.clear();
    }
  }

  private Measurements outcome(Duration cpu) {
    // The silence before giving up is not part of the measured time.
    long end = stopped ? lastSuccessNanos : System.nanoTime();
    return tally.measurements(
        Duration.ofNanos(end - startNanos), cpu, stopped ? inFlight.get() : 0);
  }

  /** Returns the CPU time of this process so far; zero where the system does not report it. */
  public static Duration cpuTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }

  /** Client with one request in flight. One thread at a time uses it. */
  private final class Client implements Requester.Reply {
    private final Requester requester;
    private long number;
    private long dueNanos;

    Client(Requester requester) {
      this.requester = requester;
    }

    void next() {
      long earlier = taken.getAndIncrement();
      if (stopped || ended || earlier >= limits.total()) {
        running.countDown();
        return;
      }
      dueNanos = pacer.nextDueNanos();
      // On a busy machine a short run may be over before it begins. It must measure something.
      if (earlier > 0 && dueNanos - startNanos >= limits.duration().toNanos()) {
        running.countDown();
        return;
      }
      // Without a rate the request is due now, which saves a look at the clock.
      long waitNanos = limits.isPaced() ? dueNanos - System.nanoTime() : 0;
      if (waitNanos > 0) {
        after(waitNanos, this::send);
      } else {
        send();
      }
    }

    private void send() {
      number = workload.next();
      inFlight.incrementAndGet();
      requester.send(workload.method(number), workload.request(number), this);
    }

    @Override
    public void onMessage(byte[] message) {
      long now = System.nanoTime();
      inFlight.decrementAndGet();
      tally.answered(number, message, now - dueNanos);
      lastSuccessNanos = now;
      next();
    }

    @Override
    public void onError(String text) {
      inFlight.decrementAndGet();
      tally.failed(text);
      after(ERROR_PAUSE_NANOS, this::next);
    }

    private void after(long nanos, Runnable action) {
      if (stopped) {
        running.countDown();
        return;
      }
      // The future is dropped, as failures of the actions reach onError.
      var _ = timer.schedule(action, nanos, TimeUnit.NANOSECONDS);
    }
  }
}
