package io.metastore.raft.transport;

import io.metastore.core.task.Failures;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Connection to the peer port, with any transport. It is the only way from a transport to the
 * {@link RequestHandler}, and passes no request on before it has accepted a greeting. A closed
 * member also demands the proof of its {@link PeerKey}.
 *
 * <p>Thread-safe. The transport closes it when the connection ends; closing twice is harmless.
 */
public final class IncomingConnection implements AutoCloseable {
  /** Time for a greeting to arrive: a connection that stays silent is not one of a member. */
  public static final Duration GREETING_MAX = Duration.ofSeconds(10);

  private final IncomingConnections all;
  private final LocalPeer own;
  private final RequestHandler handler;
  private final SocketAddress remote;
  private final Runnable end;
  private final long acceptedNanos = System.nanoTime();
  private final CalleeProof proof;
  private volatile @Nullable Greeting peer;
  // True once a request has reached the handler.
  private volatile boolean served;
  private volatile boolean closed;

  IncomingConnection(
      IncomingConnections all,
      LocalPeer own,
      RequestHandler handler,
      SocketAddress remote,
      Runnable end) {
    this.all = all;
    this.own = own;
    this.handler = handler;
    this.remote = remote;
    this.end = end;
    proof = new CalleeProof(own, remote);
  }

  /**
   * Accepts the greeting of the other end. To be called once.
   *
   * @throws ProtocolException if it is of another cluster
   */
  public void greeted(Greeting from) throws ProtocolException {
    own.greeting().requireSameCluster(from);
    peer = from;
    if (isOfThisCluster(from)) {
      all.changed();
      own.routes().accepted(from.member(), remote, this);
      if (closed) {
        own.routes().ended(this);
      }
    }
  }

  /** Returns the member of this cluster that has greeted; empty for any other caller. */
  OptionalLong member() {
    Greeting from = peer;
    return from != null && isOfThisCluster(from) && proof.isTrusted()
        ? OptionalLong.of(from.member())
        : OptionalLong.empty();
  }

  private boolean isOfThisCluster(Greeting from) {
    return from.member() != 0 && from.cluster() == own.greeting().cluster();
  }

  /** Returns true if the other end may send any request. */
  boolean isTrusted() {
    return isGreeted() && proof.isTrusted();
  }

  long acceptedNanos() {
    return acceptedNanos;
  }

  /** Returns true if a greeting was accepted. */
  public boolean isGreeted() {
    return peer != null;
  }

  /** Logs why the other end or its request is refused, if the reason concerns an operator. */
  public void refused(IOException reason) {
    own.refusals().add(remote, false, reason);
  }

  /**
   * Hands a request to this member. Blocks as long as {@link RequestHandler#handle}.
   *
   * @return the answer, or the failure of the request; it never fails itself. It never completes
   *     for a member that is {@linkplain IncomingConnections#setUnheard unheard}
   * @throws IllegalArgumentException if the frame is no request
   */
  public CompletableFuture<Frame> answer(Frame request) {
    Greeting from = peer;
    if (from != null && all.isUnheard(from.member())) {
      return new CompletableFuture<>();
    }
    return handle(from, request.requestKind(), request.body())
        .handle(
            (body, failure) ->
                failure == null
                    ? Frame.answer(request.call(), body)
                    : Frame.failure(request.call(), Failures.cause(failure).toString()));
  }

  private CompletableFuture<byte[]> handle(@Nullable Greeting from, RequestKind kind, byte[] body) {
    try {
      if (from == null) {
        throw new ProtocolException("the other side sent a request without a greeting");
      }
      if (kind == RequestKind.KEY) {
        return proveOrFetch(from, body);
      }
      if (!proof.isTrusted()) {
        if (served) {
          // This member has closed since. The other end proves the key on its next connection.
          close();
        }
        throw new IOException(CalleeProof.NO_PROOF);
      }
      served = true;
      return handler.handle(from, kind, body);
    } catch (IOException e) {
      refused(e);
      return CompletableFuture.failedFuture(e);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private CompletableFuture<byte[]> proveOrFetch(Greeting from, byte[] body) throws IOException {
    boolean wasMember = member().isPresent();
    CompletableFuture<byte[]> answer = proof.answer(from, body);
    if (!wasMember && member().isPresent()) {
      all.changed();
    }
    return answer;
  }

  @Override
  public void close() {
    closed = true;
    all.remove(this);
    own.routes().ended(this);
    end.run();
  }
}
