package io.metastore.raft.transport;

import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.TaskScope;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connection to another member for many requests at a time, whose answers come in any order. It is
 * made in the background; requests wait for it, and their timeouts do not end the attempt.
 *
 * <p>Thread-safe; only {@link #prove} blocks. After a failure all requests fail, and the connection
 * is of no more use.
 */
public final class SharedConnection implements AutoCloseable {
  /**
   * Bytes that the buffers of a connection take without a wait. Within them a request is written by
   * the calling thread, which saves a hand-over. That may be an event loop, so this must not exceed
   * what a stream of gRPC takes before it is no longer ready.
   */
  private static final int ROOM_BYTES = 32 << 10;

  /** Room that a frame may take in those buffers besides its body. */
  private static final int FRAME_BYTES = 1 << 10;

  /**
   * Request without an answer.
   *
   * @param sentBytes room that it and all earlier requests have taken
   */
  private record Call(CompletableFuture<byte[]> answer, long sentBytes) {}

  /**
   * Actions at the changes of a connection. They must not block.
   *
   * @param ended gets true if the connection had been open
   */
  record Observer(Runnable opened, Consumer<Boolean> ended) {}

  private final PeerAddress address;
  private final Duration silenceMax;
  private final Observer observer;
  private final FrameWriter writer = new FrameWriter();
  private final Map<Long, Call> calls = new ConcurrentHashMap<>();
  private final AtomicLong lastCall = new AtomicLong();
  private final ScopeTimer timer;
  private final AtomicReference<@Nullable IOException> ended = new AtomicReference<>();
  private final CompletableFuture<Void> whenEnded = new CompletableFuture<>();
  // Set before the channel.
  private volatile @Nullable CallerProof proof;
  private volatile @Nullable PeerChannel channel;
  private volatile boolean closedHere;
  private volatile long heardNanos = System.nanoTime();
  // If later than heardNanos: when the first request was sent that has timed out since.
  private final AtomicLong unansweredNanos = new AtomicLong(heardNanos);
  // Keeps the requests in order.
  private final ReentrantLock sending = new ReentrantLock();
  // Requests that the writer has and has not written.
  private final AtomicInteger queued = new AtomicInteger();
  // Room that all requests so far have taken, and all up to the last answered one.
  private long sentBytes;
  private final AtomicLong arrivedBytes = new AtomicLong();

  private SharedConnection(
      PeerAddress address, Duration silenceMax, ScopeTimer timer, Observer observer) {
    this.silenceMax = silenceMax;
    this.observer = observer;
    this.timer = timer;
    this.address = address;
  }

  /**
   * Begins to connect.
   *
   * @param silenceMax time after which a member that does not answer is disconnected
   * @param scope runs the connection's tasks
   * @throws IllegalStateException if the scope is closed
   */
  static SharedConnection open(
      PeerAddress address,
      LocalPeer own,
      Duration silenceMax,
      TaskScope scope,
      ScopeTimer timer,
      Observer observer) {
    SharedConnection connection = new SharedConnection(address, silenceMax, timer, observer);
    try {
      // A platform thread, so that leases are renewed while a program uses all carrier threads.
      scope.forkPlatform("to " + address, () -> connection.run(own, scope));
    } catch (OutOfMemoryError e) {
      connection.end(new IOException("no thread for a connection to " + address, e));
    }
    return connection;
  }

  private void run(LocalPeer own, TaskScope scope) throws InterruptedException {
    try (PeerChannel connected = own.transport().channel(address, own)) {
      // An interrupt does not end the waits of platform threads at a socket.
      var _ = whenEnded.thenRun(connected::close);
      scope.completeAtCancel(whenEnded);
      Duration greetingMax = silenceMax.plus(IncomingConnection.GREETING_MAX);
      proof = Dialer.open(connected, address, own, silenceMax, greetingMax);
      heardNanos = System.nanoTime();
      channel = connected;
      if (ended.get() == null) {
        observer.opened().run();
        // A platform thread, which the answer to each proposal of a follower wakes directly.
        scope.forkPlatform("from " + address, () -> readLoop(connected));
        writer.run(
            request -> {
              write(connected, request);
              queued.decrementAndGet();
            });
      }
    } catch (IOException e) {
      end(e);
    } catch (RuntimeException | Error e) {
      // This member stops, or no thread can be created. Other connections must not end with it.
      end(new IOException("no connection to " + address, e));
    }
  }

  private void readLoop(PeerChannel connected) {
    try {
      while (true) {
        Frame answer = connected.read();
        heardNanos = System.nanoTime();
        Call call = calls.get(answer.call());
        if (call == null) {
          continue;
        }
        arrivedBytes.accumulateAndGet(call.sentBytes(), Math::max);
        try {
          call.answer().complete(answer.answer());
        } catch (RequestFailedException e) {
          call.answer().completeExceptionally(e);
        }
      }
    } catch (IOException e) {
      end(e);
    } catch (RuntimeException | Error e) {
      end(new IOException("answers from " + address + " cannot be read", e));
      throw e;
    }
  }

  /**
   * Sends a request.
   *
   * @param timeout for the answer
   * @return the answer; fails with an {@link IOException} or a {@link TimeoutException}
   */
  public CompletableFuture<byte[]> ask(RequestKind kind, byte[] body, Duration timeout) {
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    ask(kind, body, timeout, answer);
    return answer;
  }

  /** Sends a request whose answer completes a future of the caller. */
  public void ask(
      RequestKind kind, byte[] body, Duration timeout, CompletableFuture<byte[]> answer) {
    long sentNanos = System.nanoTime();
    long call = lastCall.incrementAndGet();
    boolean accepted = send(Frame.request(kind, call, body), answer);
    IOException end = ended.get();
    if (end != null) {
      // Or nothing would complete it: the connection may have ended before it was in the table.
      answer.completeExceptionally(end);
    } else if (!accepted) {
      answer.completeExceptionally(new IOException("too many requests wait for " + address));
    }
    var _ =
        timer
            .limit(answer, timeout)
            .whenComplete(
                (done, failure) -> {
                  calls.remove(call);
                  if (failure instanceof TimeoutException) {
                    timedOut(sentNanos);
                  }
                });
  }

  /** Ends an open connection on which requests have had no answer at all for too long. */
  private void timedOut(long sentNanos) {
    boolean open = isOpen();
    long heard = heardNanos;
    if (!open || heard - sentNanos >= 0) {
      return;
    }
    long since =
        unansweredNanos.updateAndGet(
            first -> first - heard > 0 && first - sentNanos < 0 ? first : sentNanos);
    if (System.nanoTime() - since >= silenceMax.toNanos()) {
      end(new IOException("no answer from " + address + " within " + silenceMax));
    }
  }

  /**
   * Sends a request that has no answer.
   *
   * @throws IOException if the connection has ended, or too much is waiting
   */
  public void tell(RequestKind kind, byte[] body) throws IOException {
    if (!send(Frame.request(kind, lastCall.incrementAndGet(), body), null) || isEnded()) {
      throw new IOException("nothing can be sent to " + address, ended.get());
    }
  }

  /** Writes a request, or queues it. Returns false if too much is waiting already. */
  private boolean send(Frame request, @Nullable CompletableFuture<byte[]> answer) {
    IOException failure;
    sending.lock();
    try {
      sentBytes += FRAME_BYTES + request.body().length;
      if (answer != null) {
        calls.put(request.call(), new Call(answer, sentBytes));
      }
      PeerChannel open = channel;
      if (open != null && queued.get() == 0 && sentBytes - arrivedBytes.get() <= ROOM_BYTES) {
        write(open, request);
        return true;
      }
      queued.incrementAndGet();
      if (writer.offer(request)) {
        return true;
      }
      queued.decrementAndGet();
      return false;
    } catch (IOException e) {
      failure = e;
    } finally {
      sending.unlock();
    }
    end(failure);
    return true;
  }

  private void write(PeerChannel open, Frame request) throws IOException {
    if (!Objects.requireNonNull(proof).isTrusted()) {
      throw new IOException("the connection to " + address + " is older than the peer key");
    }
    open.write(request);
  }

  /** Proves the peer key if need be. Returns false if the open connection lacks a proof. Blocks. */
  boolean prove(Duration timeout) {
    CallerProof begun = proof;
    if (begun == null || isEnded() || begun.outlastsClosing()) {
      return true;
    }
    try {
      var _ = begun.prove((kind, body) -> await(ask(kind, body, timeout)));
      return begun.outlastsClosing();
    } catch (IOException e) {
      return isEnded();
    }
  }

  private static byte[] await(CompletableFuture<byte[]> answer) throws IOException {
    try {
      return answer.get();
    } catch (ExecutionException e) {
      throw new IOException("no answer", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("this member stops");
    }
  }

  /** Returns true if the connection has been made, and has not ended. */
  public boolean isOpen() {
    return channel != null && !isEnded();
  }

  /** Returns true if the connection is of no more use. */
  boolean isEnded() {
    return ended.get() != null;
  }

  /** Returns the reason why the connection has ended; null if it has not. */
  @Nullable IOException failure() {
    return ended.get();
  }

  /** Returns true if this member has ended the connection, and not a failure. */
  boolean isClosedHere() {
    return closedHere;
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
    observer.ended().accept(open != null);
    calls.values().forEach(call -> call.answer().completeExceptionally(cause));
    whenEnded.complete(null);
  }

  @Override
  public void close() {
    if (!isEnded()) {
      closedHere = true;
    }
    end(new IOException("connection to " + address + " closed"));
  }
}
