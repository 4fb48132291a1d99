package io.metastore.raft.transport;

import io.metastore.raft.log.StageQueue;
import io.metastore.raft.log.Wakeup;
import java.io.IOException;
import java.util.Optional;

/**
 * Frames that wait to be written to one connection, so that a member that does not read holds up no
 * other thread. Thread-safe, but for {@link #run}.
 */
final class FrameWriter {
  /** Connection that takes the frames. */
  @FunctionalInterface
  interface Sink {
    void write(Frame frame) throws IOException;
  }

  private static final int FRAMES_MAX = 1 << 16;
  private static final long BYTES_MAX = 64L << 20;

  private final Wakeup wakeup = new Wakeup(this::isDue);
  private final StageQueue<Frame> waiting =
      new StageQueue<>(FRAMES_MAX, frame -> frame.body().length, BYTES_MAX, wakeup::check);

  /**
   * Adds a frame.
   *
   * @return false if too much is waiting already, or the connection has ended
   */
  boolean offer(Frame frame) {
    return waiting.offer(frame) == StageQueue.Offer.ACCEPTED;
  }

  /** Writes frames as they come, until {@link #close}. For one task. */
  void run(Sink connection) throws IOException, InterruptedException {
    while (!waiting.isClosed()) {
      wakeup.await();
      Optional<Frame> next = waiting.poll();
      if (next.isPresent()) {
        connection.write(next.get());
      }
    }
  }

  private boolean isDue() {
    return waiting.isReady() || waiting.isClosed();
  }

  /** Drops what is waiting, and all that comes later. */
  void close() {
    var _ = waiting.closeAndDrain();
  }
}
