package io.metastore.raft.disk;

import io.metastore.core.task.Signals;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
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
 * bytes beside it, and the probe must not take long.
 *
 * <p>Thread-safe; {@link #look} belongs to one task.
 */
public final class WatchedDisk {
  private static final Logger LOG = LoggerFactory.getLogger(WatchedDisk.class);

  /** Number of looks in the time after which a disk stalls. */
  public static final int LOOKS_IN_LIMIT = 4;

  /** Looks without a slow call after which a disk works again. */
  private static final int LOOKS_UNTIL_WELL = 2 * LOOKS_IN_LIMIT;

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

  private final String name;
  private final Path path;
  private final Set<Call> running = ConcurrentHashMap.newKeySet();
  private final Semaphore probeDue = new Signals();
  // Start of the call with which the disk stalled; null while it works. Written by the watching
  // task, like the fields below.
  private volatile @Nullable Long stalledSince;
  private volatile boolean blocked;
  private int looksWithoutSlowCall;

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
        if (call.looks % LOOKS_IN_LIMIT == 0 && probeDue.availablePermits() == 0) {
          probeDue.release();
        }
      } else if (call.looks > LOOKS_IN_LIMIT) {
        slow = call;
      }
    }
    blocked = slow != null;
    if (slow != null) {
      looksWithoutSlowCall = 0;
      if (stalledSince == null) {
        stalledSince = slow.startNanos;
        return Change.STALLS;
      }
    } else if (stalledSince != null && ++looksWithoutSlowCall == LOOKS_UNTIL_WELL) {
      stalledSince = null;
      return Change.WORKS_AGAIN;
    }
    return Change.NONE;
  }

  /** Writes a few bytes whenever a long call makes that necessary, until interrupted. */
  public void probeLoop() throws InterruptedException {
    while (true) {
      probeDue.acquire();
      probe();
    }
  }

  /** Returns true if {@link #probeLoop} has work. */
  public boolean isProbeDue() {
    return probeDue.availablePermits() > 0;
  }

  private void probe() {
    Call watched = write();
    // The file disappears when it is opened, so no crash leaves it.
    try (FileChannel file =
        FileChannel.open(
            path.resolve(name + "-probe"),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      int unused = file.write(ByteBuffer.allocate(1));
      file.force(true);
    } catch (IOException e) {
      // The long call fails as well if the disk does, and stops the member.
      LOG.debug("{} not probed", path, e);
    } finally {
      watched.close();
    }
  }

  /** Returns true from the time when the disk stalls until it works again. */
  public boolean isStalled() {
    return stalledSince != null;
  }

  /** Returns true if the last look has found a slow call. */
  public boolean isBlocked() {
    return blocked;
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
