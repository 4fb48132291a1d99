package io.metastore.transport.grpc;

import io.metastore.raft.transport.Frame;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Events of a channel, on their way from gRPC's threads to those that wait: answers, room for
 * requests, and the end. It has no more answers than requests were sent. Thread-safe.
 */
final class Inbox {
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition arrived = lock.newCondition();
  private final Condition room = lock.newCondition();
  // Guarded by lock.
  private final Queue<Frame> answers = new ArrayDeque<>();
  // Written under lock.
  private volatile @Nullable IOException end;

  /** Adds an answer, unless the channel has ended. */
  void add(Frame answer) {
    lock.lock();
    try {
      if (end == null) {
        answers.add(answer);
        arrived.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Records the end of the channel. Earlier answers can still be read. Only the first cause counts.
   */
  void end(IOException cause) {
    lock.lock();
    try {
      if (end == null) {
        end = cause;
        arrived.signalAll();
        room.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Throws the cause of the end, if there was one. */
  void requireOpen() throws IOException {
    IOException cause = end;
    if (cause != null) {
      throw cause;
    }
  }

  /** Waits for the next answer. A timeout of zero is none, as for a socket. */
  Frame take(Duration timeout) throws IOException {
    lock.lock();
    try {
      long left = timeout.isZero() ? Long.MAX_VALUE : timeout.toNanos();
      while (answers.isEmpty() && end == null && left > 0) {
        left = arrived.awaitNanos(left);
      }
      if (answers.isEmpty()) {
        requireOpen();
        throw new SocketTimeoutException("no answer within " + timeout);
      }
      return answers.remove();
    } catch (InterruptedException e) {
      throw interrupted();
    } finally {
      lock.unlock();
    }
  }

  /** Waits until a stream takes another request. gRPC would queue any number of them. */
  void awaitRoom(BooleanSupplier ready) throws IOException {
    lock.lock();
    try {
      while (end == null && !ready.getAsBoolean()) {
        room.await();
      }
      requireOpen();
    } catch (InterruptedException e) {
      throw interrupted();
    } finally {
      lock.unlock();
    }
  }

  /** Called when a stream may have room again. */
  void signalRoom() {
    lock.lock();
    try {
      room.signalAll();
    } finally {
      lock.unlock();
    }
  }

  static InterruptedIOException interrupted() {
    Thread.currentThread().interrupt();
    return new InterruptedIOException("this member stops");
  }
}
