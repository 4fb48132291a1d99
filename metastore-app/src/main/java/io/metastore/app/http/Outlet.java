package io.metastore.app.http;

import io.grpc.Attributes;
import io.grpc.ServerCall;
import io.metastore.app.account.Account;
import io.metastore.protocol.logging.LogLine;
import io.netty.channel.Channel;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Way of one call's responses to its client: a stream of HTTP/2, or a connection with HTTP/1.1. It
 * tells whether the client reads, and can end the call although unsent bytes are in the way.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class Outlet {
  /** Attribute of a call. Ask it while the call starts: gRPC names no stream later. */
  public static final Attributes.Key<Supplier<Outlet>> KEY = Attributes.Key.create("outlet");

  /**
   * True for a call that obeys {@code setOnReadyThreshold}, and queues the responses that it gets
   * while it is not ready.
   */
  public static final Attributes.Key<Boolean> QUEUES = Attributes.Key.create("outlet-queues");

  private static final Logger LOG = LoggerFactory.getLogger(Outlet.class);

  /** Number of looks in a row after which a socket that takes no byte counts as dead. */
  private static final int STUCK_LOOKS_MAX = 3;

  /** Part that depends on the protocol. The event loop calls it. */
  public interface Wire {
    /** Returns a number that changes when the client reads, given such a number for the socket. */
    long progress(long ofSocket);

    /** Ends the call, and frees its unsent bytes; see {@link Outlet#abort}. */
    void reset(boolean repeatable);
  }

  private final Channel channel;
  private final Wire wire;
  private final AtomicBoolean stuck = new AtomicBoolean();
  // The event loop owns the fields below, which are those of the last look.
  private boolean looked;
  private long socketProgress;
  private long progress;
  private int stuckLooks;

  /** Creates the outlet of a call on a connection. */
  public Outlet(Channel channel, Wire wire) {
    this.channel = channel;
    this.wire = wire;
  }

  /** Returns a new outlet of the call that is starting on this thread; null if it has none. */
  public static @Nullable Outlet of(ServerCall<?, ?> call) {
    Supplier<Outlet> source = call.getAttributes().get(KEY);
    return source == null ? null : source.get();
  }

  /**
   * Returns true if the last look at the call found no progress, and starts the next look. Call it
   * about once a second. A look for which the event loop had no time is not the client's fault.
   */
  public boolean isStuck() {
    boolean found = stuck.getAndSet(false);
    onEventLoop(this::look);
    return found;
  }

  private void look() {
    long socket = SocketProgress.of(channel);
    long now = wire.progress(socket);
    stuckLooks = socket != 0 && socket == socketProgress ? stuckLooks + 1 : 0;
    stuck.set(!looked || now == progress);
    looked = true;
    socketProgress = socket;
    progress = now;
  }

  /**
   * Ends the call and frees its unsent bytes. The other calls of the connection go on, unless its
   * socket takes no byte: only a close frees the buffers that wait for the socket.
   *
   * @param repeatable true if the client may send the same request again by itself
   */
  public void abort(boolean repeatable) {
    onEventLoop(
        () -> {
          boolean dead =
              stuckLooks >= STUCK_LOOKS_MAX && SocketProgress.of(channel) == socketProgress;
          wire.reset(repeatable);
          if (dead) {
            Disconnection.close(channel);
          }
        });
  }

  /** Aborts the call of a client that does not read, and logs that. */
  public void drop(Account client, String method, boolean repeatable) {
    LogLine.warn(LOG)
        .addKeyValue("client", client)
        .addKeyValue("method", method)
        .log("call ended, because its client did not read the response in time");
    abort(repeatable);
  }

  private void onEventLoop(Runnable task) {
    try {
      channel.eventLoop().execute(task);
    } catch (RejectedExecutionException e) {
      stuck.set(true); // The port has closed, and with it the connection.
    }
  }
}
