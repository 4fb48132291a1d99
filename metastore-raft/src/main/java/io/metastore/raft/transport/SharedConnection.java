package io.metastore.raft.transport;

import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.TaskScope;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Connection to another member for many requests at a time, whose answers come in any order. It is
 * made in the background; requests wait for it.
 *
 * <p>Thread-safe; nothing blocks. After a failure all requests fail, and the connection is of no
 * more use.
 */
final class SharedConnection implements AutoCloseable {
  private final PeerAddress address;
  private final FrameWriter writer = new FrameWriter();
  private final Map<Long, CompletableFuture<byte[]>> calls = new ConcurrentHashMap<>();
  private final AtomicLong lastCall = new AtomicLong();
  private final ScopeTimer timer;
  private final AtomicReference<@Nullable IOException> ended = new AtomicReference<>();
  private final CompletableFuture<Void> whenEnded = new CompletableFuture<>();
  private volatile @Nullable PeerChannel channel;
  private volatile long heardNanos = System.nanoTime();

  private SharedConnection(PeerAddress address, ScopeTimer timer) {
    this.timer = timer;
    this.address = address;
  }

  /**
   * Begins to connect.
   *
   * @param scope runs the connection's tasks
   * @throws IllegalStateException if the scope is closed
   */
  static SharedConnection open(
      PeerAddress address,
      LocalPeer own,
      Duration connectTimeout,
      TaskScope scope,
      ScopeTimer timer) {
    SharedConnection connection = new SharedConnection(address, timer);
    scope.fork("to " + address, () -> connection.run(own, connectTimeout, scope));
    return connection;
  }

  private void run(LocalPeer own, Duration connectTimeout, TaskScope scope)
      throws InterruptedException {
    try (PeerChannel connected = own.transport().channel(address, own)) {
      Greeting unused = Dialer.open(connected, address, own, connectTimeout);
      channel = connected;
      if (ended.get() == null) {
        // A platform thread, which the answer to each proposal of a follower wakes directly.
        scope.forkPlatform("from " + address, () -> readLoop(connected));
        writer.run(connected::write);
      }
    } catch (IOException e) {
      end(e);
    } catch (RuntimeException | OutOfMemoryError e) {
      // This member stops, or no thread can be created. Other connections must not end with it.
      end(new IOException("no connection to " + address, e));
    }
  }

  private void readLoop(PeerChannel connected) {
    try {
      while (true) {
        Frame answer = connected.read();
        heardNanos = System.nanoTime();
        CompletableFuture<byte[]> call = calls.get(answer.call());
        if (call == null) {
          continue;
        }
        try {
          call.complete(answer.answer());
        } catch (RequestFailedException e) {
          call.completeExceptionally(e);
        }
      }
    } catch (IOException e) {
      end(e);
    }
  }

  /**
   * Sends a request.
   *
   * @param timeout for the answer. If nothing at all was heard from the other member in that time,
   *     the connection ends
   * @return the answer; fails with an {@link IOException} or a {@link TimeoutException}
   */
  CompletableFuture<byte[]> ask(RequestKind kind, byte[] body, Duration timeout) {
    long sentNanos = System.nanoTime();
    long call = lastCall.incrementAndGet();
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    calls.put(call, answer);
    boolean accepted = send(kind, Frame.request(kind, call, body));
    IOException end = ended.get();
    if (end != null) {
      // Or nothing would complete it: the connection may have ended before it was in the table.
      answer.completeExceptionally(end);
    } else if (!accepted) {
      answer.completeExceptionally(new IOException("too many requests wait for " + address));
    }
    CompletableFuture<byte[]> unused =
        timer
            .limit(answer, timeout)
            .whenComplete(
                (done, failure) -> {
                  calls.remove(call);
                  if (failure instanceof TimeoutException && heardNanos - sentNanos < 0) {
                    end(new IOException("no answer from " + address + " within " + timeout));
                  }
                });
    // Not the stage after it, which would wrap the failure.
    return answer;
  }

  /** Sends a request, or queues it. Returns false if too much is waiting already. */
  private boolean send(RequestKind kind, Frame request) {
    PeerChannel open = channel;
    if (!kind.isSentAtOnce() || open == null || calls.size() > 1) {
      return writer.offer(request);
    }
    try {
      // At once, on the caller's thread.
      open.write(request);
    } catch (IOException e) {
      end(e);
    }
    return true;
  }

  /** Returns true if a request has no answer yet. */
  boolean isWaiting() {
    return !calls.isEmpty();
  }

  /** Returns true if the connection is of no more use. */
  boolean isEnded() {
    return ended.get() != null;
  }

  /** Runs an action, which must not block, when the connection has ended. */
  void onEnd(Runnable action) {
    CompletableFuture<Void> unused = whenEnded.thenRun(action);
  }

  private void end(IOException cause) {
    if (!ended.compareAndSet(null, cause)) {
      return;
    }
    writer.close();
    PeerChannel open = channel;
    if (open != null) {
      open.close();
    }
    calls.values().forEach(call -> call.completeExceptionally(cause));
    whenEnded.complete(null);
  }

  @Override
  public void close() {
    end(new IOException("connection to " + address + " closed"));
  }
}
