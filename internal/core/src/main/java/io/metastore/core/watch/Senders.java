package io.metastore.core.watch;

import io.metastore.api.storage.StorageException;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.task.Carriers;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tasks that pass responses to clients. Sending a response copies it, and a transport counts the
 * copy only afterwards. So one thread sends all large responses, one at a time, and the memory for
 * copies depends neither on the number of streams nor on the number of CPUs.
 *
 * <p>Thread-safe. A stream is in one queue or with one task at a time.
 */
final class Senders {
  private static final Logger LOG = LoggerFactory.getLogger(Senders.class);
  private static final int TASKS = Carriers.poolSize(Runtime.getRuntime().availableProcessors());

  private final PublishedViews views;
  private final WatchHub hub;
  private final BlockingQueue<BufferedStream> streams = new LinkedBlockingQueue<>();
  private final BlockingQueue<BufferedStream> largeStreams = new LinkedBlockingQueue<>();

  Senders(PublishedViews views, WatchHub hub) {
    this.views = views;
    this.hub = hub;
  }

  /** Starts one task, which a stream needs even to end. Returns the starts of the other tasks. */
  List<Runnable> start(TaskScope scope) {
    scope.fork("watch-send-0", this::run);
    List<Runnable> starts = new ArrayList<>();
    // A platform thread, because it reads the history.
    starts.add(() -> scope.forkPlatform("watch-send-large", this::runLarge));
    for (int i = 1; i < TASKS; i++) {
      String name = "watch-send-" + i;
      starts.add(() -> scope.fork(name, this::run));
    }
    return starts;
  }

  /** Gives a stream a turn. */
  void add(BufferedStream stream) {
    streams.add(stream);
  }

  /** Takes over a stream's turn if its next response is large. Returns true if it is. */
  boolean addIfLarge(BufferedStream stream, Outgoing next) {
    // The other tasks together copy at most half a batch.
    return next.exceeds(hub.memory().eventBytesMax() / 2 / TASKS) && largeStreams.add(stream);
  }

  /** Returns true if large responses wait for their thread, and not for their clients. */
  boolean areBehind() {
    return !largeStreams.isEmpty();
  }

  /** Runs the waiting turns on the calling thread. Only for streams that are ending. */
  void finish() {
    List<BufferedStream> waiting = new ArrayList<>();
    streams.drainTo(waiting);
    largeStreams.drainTo(waiting);
    waiting.forEach(stream -> closeOnFailure(stream, stream::drain));
  }

  private void run() throws InterruptedException {
    while (true) {
      BufferedStream stream = streams.take();
      closeOnFailure(stream, stream::drain);
    }
  }

  private void runLarge() throws InterruptedException {
    while (true) {
      sendLarge(largeStreams.take());
    }
  }

  private void sendLarge(BufferedStream stream) throws InterruptedException {
    Outgoing next = stream.pollLarge();
    Outgoing out = next instanceof LargeRevision large ? read(large) : next;
    if (out != null) {
      closeOnFailure(stream, () -> stream.send(out));
    }
    add(stream);
  }

  private @Nullable Outgoing read(LargeRevision large) throws InterruptedException {
    try (PublishedView view = views.acquire()) {
      if (!view.state().isPartial()) {
        int fragmentBytes = Math.min(hub.options().responseBytesMax(), Matching.SECTION_BYTES);
        return large.read(view, views.diskReaders(), hub.memory().eventBytesMax(), fragmentBytes);
      }
    } catch (StorageException e) {
      if (!e.isDamage()) {
        throw e;
      }
      large.watch().stream().endAtDamage();
    }
    TaskScope.pause(CatchUp.PAUSE_NANOS);
    return null;
  }

  private static void closeOnFailure(BufferedStream stream, Runnable sending) {
    try {
      sending.run();
    } catch (RuntimeException | OutOfMemoryError e) {
      // Netty's error for a lack of direct memory too, which passes when clients have read.
      stream.abort();
      LogLine.warn(LOG)
          .addKeyValue("because", e.toString())
          .log("watch stream closed after a failure");
    }
  }
}
