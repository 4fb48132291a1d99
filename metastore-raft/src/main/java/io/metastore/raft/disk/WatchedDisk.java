package io.metastore.raft.disk;

import io.metastore.core.task.Signals;
import io.metastore.core.task.TaskScope;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Disk with a part of a member's data, and the calls that write to it at present. It stalls if one
 * of them is still running after several looks of the watching task:
 *
 * <pre>
 * looks        |    |    |    |    |    |    |    |    |  ...  |
 * a write        [------------------------------]
 * state        works                  stalls                   works
 * </pre>
 *
 * <p>Looks are counted, not seconds: after a pause of the whole process, every call would seem to
 * have taken long. A disk that has stalled works again only after a while without a slow call, so
 * that a disk that is always slow does not alternate.
 *
 * <p>Some calls write for many seconds although the disk works. If one does, a probe writes a few
 * bytes beside it, and the probe must not take long. Elections use probes too.
 *
 * <p>Thread-safe; {@link #look} and {@link #lookForSlowWrite} belong to one task.
 */
public final class WatchedDisk {
  private static final Logger LOG = LoggerFactory.getLogger(WatchedDisk.class);

  /** Number of looks in the time after which a disk stalls. */
  public static final int LOOKS_IN_LIMIT = 4;

  /** Looks without a slow call after which a disk works again. */
  private static final int LOOKS_UNTIL_WELL = 2 * LOOKS_IN_LIMIT;

  private static final int LOOKS_REMEMBERED = 60 * LOOKS_IN_LIMIT;

  /** A write is slow if it outlasts two such pauses. A pause of the process could fill one. */
  private static final Duration SLOW_STEP = Duration.ofMillis(10);

  /** Result of a check for a stall. */
  public enum Change {
    NONE,
    STALLS,
    WORKS_AGAIN
  }

  /** Running call. */
  public final class Call {
    private final long startNanos = System.nanoTime();
    private final boolean mayTakeLong;
    // Used by the watching task only.
    private int looks;

    private Call(boolean mayTakeLong) {
      this.mayTakeLong = mayTakeLong;
    }

    /** Ends the call. */
    public void close() {
      running.remove(this);
    }
  }

  private record Probe(long endNanos, Duration took) {}

  private final String name;
  private final Path path;
  private final Set<Call> running = ConcurrentHashMap.newKeySet();
  private final Semaphore probeDue = new Signals();
  // Written by the probe loop. Null unless its last probe has succeeded.
  private volatile @Nullable Probe lastProbe;
  // Start of the call with which the disk stalled; null while it works. Written by the watching
  // task, like the fields below.
  private volatile @Nullable Long stalledSince;
  private volatile @Nullable Call blocking;
  private volatile SlowLooks slowLooks = SlowLooks.NONE;
  private volatile int looksWithoutSlowCall = LOOKS_REMEMBERED;

  /**
   * Creates a disk without calls.
   *
   * @param name what the disk is for, in log lines and metrics
   * @param path folder on the disk
   */
  public WatchedDisk(String name, Path path) {
    this.name = name;
    this.path = path;
  }

  /** Returns what the disk is for. */
  public String name() {
    return name;
  }

  /** Returns a folder on the disk. */
  public Path path() {
    return path;
  }

  /** Begins a call that takes milliseconds if the disk works. */
  public Call write() {
    return begin(false);
  }

  /** Begins a call that may write for a long time. */
  public Call writeMuch() {
    return begin(true);
  }

  private Call begin(boolean mayTakeLong) {
    Call call = new Call(mayTakeLong);
    running.add(call);
    return call;
  }

  /** Looks at the running calls. */
  public Change look() {
    @Nullable Call slow = null;
    for (Call call : running) {
      call.looks++;
      if (call.mayTakeLong) {
        if (call.looks % LOOKS_IN_LIMIT == 0) {
          requestProbe();
        }
      } else if (call.looks > LOOKS_IN_LIMIT) {
        slow = call;
      }
    }
    blocking = slow;
    if (slow != null) {
      looksWithoutSlowCall = 0;
      if (stalledSince == null) {
        stalledSince = slow.startNanos;
        return Change.STALLS;
      }
      return Change.NONE;
    }
    int looks = Math.min(looksWithoutSlowCall + 1, LOOKS_REMEMBERED);
    looksWithoutSlowCall = looks;
    if (looks == LOOKS_UNTIL_WELL) {
      stalledSince = null;
      return Change.WORKS_AGAIN;
    }
    return Change.NONE;
  }

  /** Records whether a write that runs now is slow. Takes up to 20 ms. */
  public void lookForSlowWrite() throws InterruptedException {
    List<Call> writes = new ArrayList<>(running);
    for (int step = 0; step < 2 && !writes.isEmpty(); step++) {
      TaskScope.pause(SLOW_STEP.toNanos());
      writes.retainAll(running);
    }
    slowLooks = slowLooks.then(!writes.isEmpty());
  }

  /** Returns the latest results of {@link #lookForSlowWrite}. */
  public SlowLooks slowLooks() {
    return slowLooks;
  }

  private void requestProbe() {
    if (!isProbeDue()) {
      probeDue.release();
    }
  }

  /**
   * Asks for a probe, and returns how long the one before has taken. Does not wait, so the caller
   * must ask again and again.
   *
   * @param interval longest time between two such calls
   * @return empty if that probe has failed, or is so old that the next one should have ended
   */
  public Optional<Duration> recentProbe(Duration interval) {
    requestProbe();
    return Optional.ofNullable(lastProbe)
        .filter(last -> System.nanoTime() - last.endNanos() < last.took().plus(interval).toNanos())
        .map(Probe::took);
  }

  /** Writes a few bytes whenever a probe is requested, until interrupted. */
  public void probeLoop() throws InterruptedException {
    while (true) {
      probeDue.acquire();
      Call watched = write();
      try {
        // A long call fails as well if the disk does, and stops the member.
        boolean written = probe();
        long now = System.nanoTime();
        lastProbe = written ? new Probe(now, Duration.ofNanos(now - watched.startNanos)) : null;
      } finally {
        watched.close();
      }
    }
  }

  /** Returns true if {@link #probeLoop} has work. */
  public boolean isProbeDue() {
    return probeDue.availablePermits() > 0;
  }

  /** Writes a byte durably. Returns false if that fails. */
  public boolean probe() {
    // The file disappears when it is opened, so no crash leaves it.
    try (FileChannel file =
        FileChannel.open(
            path.resolve(name + "-probe"),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      var _ = file.write(ByteBuffer.allocate(1));
      file.force(true);
      return true;
    } catch (IOException e) {
      LOG.debug("{} not probed", path, e);
      return false;
    }
  }

  /** Returns true from the time when the disk stalls until it works again. */
  public boolean isStalled() {
    return stalledSince != null;
  }

  /** Returns true if the disk has stalled within about a minute. */
  public boolean hasStalledRecently() {
    return looksWithoutSlowCall < LOOKS_REMEMBERED;
  }

  /** Returns true while the call runs that the last look has found to be too slow. */
  public boolean isBlocked() {
    Call slow = blocking;
    return slow != null && running.contains(slow);
  }

  /** Returns the time since the disk stalled; zero if it works. */
  public Duration stalledFor() {
    Long since = stalledSince;
    return since == null ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - since);
  }

  /** Returns what is wrong, in words; empty if the disk works. */
  public Optional<String> trouble() {
    Duration stalled = stalledFor();
    return stalled.isZero()
        ? Optional.empty()
        : Optional.of(
            "the disk of the %s has stalled for %d s (%s)"
                .formatted(name, stalled.toSeconds(), path));
  }
}
