package io.metastore.raft.transport;

import java.io.IOException;
import java.net.ProtocolException;
import java.nio.channels.spi.AbstractInterruptibleChannel;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Connection to another member for one request at a time. The thread that sends a request also
 * reads its answer. The first request connects.
 *
 * <p>For one thread; any thread may close it, which fails the request that is under way. An
 * interrupt during {@link #peer} or {@link #ask} closes it too, which a socket alone does only on a
 * virtual thread.
 */
public final class SerialConnection extends AbstractInterruptibleChannel {
  private final PeerChannel channel;
  private final PeerAddress address;
  private final LocalPeer own;
  private final Duration connectTimeout;
  private final Duration answerTimeout;
  private @Nullable CallerProof proof;
  private long calls;

  /**
   * Creates a connection.
   *
   * @param connectTimeout for the connection
   * @param answerTimeout for each answer
   */
  public SerialConnection(
      PeerAddress address, LocalPeer own, Duration connectTimeout, Duration answerTimeout) {
    this.channel = own.transport().channel(address, own);
    this.address = address;
    this.own = own;
    this.connectTimeout = connectTimeout;
    this.answerTimeout = answerTimeout;
  }

  /** Returns who is at the other end. */
  public Greeting peer() throws IOException {
    return peer(Duration.ZERO);
  }

  /** Returns who is at the other end. TLS and the greeting get some additional time. */
  public Greeting peer(Duration patience) throws IOException {
    return connect(patience).peer();
  }

  /** Returns true if the other end has shown a peer certificate that stands for its proof. */
  boolean isCertified() throws IOException {
    return connect(Duration.ZERO).isCertified();
  }

  private CallerProof connect(Duration patience) throws IOException {
    CallerProof known = proof;
    if (known == null) {
      try {
        begin();
        known = Dialer.open(channel, address, own, connectTimeout, connectTimeout.plus(patience));
      } finally {
        end(true);
      }
      channel.setReadTimeout(answerTimeout);
      proof = known;
    }
    return known;
  }

  /**
   * Sends a request and waits for its answer.
   *
   * @throws RequestFailedException if the other member answers that it failed; the connection can
   *     be used further. It must be closed after any other exception
   */
  public byte[] ask(RequestKind kind, byte[] body) throws IOException {
    return connect(Duration.ZERO).ask(this::exchange, kind, body);
  }

  /** Does the same as {@link #ask}, but proves no key. */
  byte[] exchange(RequestKind kind, byte[] body) throws IOException {
    long call = ++calls;
    var _ = peer(); // connects
    try {
      begin();
      channel.write(Frame.request(kind, call, body));
      return answer(call);
    } finally {
      end(true);
    }
  }

  private byte[] answer(long call) throws IOException {
    Frame answer = channel.read();
    if (answer.call() != call) {
      throw new ProtocolException(
          "answer to call " + answer.call() + " instead of " + call + " from " + address);
    }
    return answer.answer();
  }

  @Override
  protected void implCloseChannel() {
    channel.close();
  }
}
