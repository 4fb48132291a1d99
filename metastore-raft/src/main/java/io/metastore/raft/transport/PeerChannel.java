package io.metastore.raft.transport;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Connection that this member opens with a {@link PeerTransport}.
 *
 * <p><b>A channel reaches one process, the one that has greeted.</b> It never connects again by
 * itself, because the introduction at its start says which incarnation of the other member gives
 * all later answers. It neither repeats a request nor invents an answer. Requests of different
 * kinds may overtake each other.
 *
 * <p>One thread connects, and one reads. Any thread may write, but only one at a time the requests
 * of a leader to its follower. Any thread may close, which ends all waits.
 */
public interface PeerChannel extends AutoCloseable {
  /**
   * Connects.
   *
   * @param host name for which the other member's certificate must be valid
   * @throws IOException if nothing can be reached at the address
   */
  void connect(SocketAddress address, String host, Duration timeout) throws IOException;

  /**
   * Exchanges greetings.
   *
   * @param tls secures the connection first; null for one in the clear
   * @return greeting of the other end, unchecked
   * @throws java.net.ProtocolException if the other end speaks another protocol; see {@link
   *     Misfits}
   * @throws javax.net.ssl.SSLException if one end does not accept the other's certificate
   */
  Greeting greet(@Nullable PeerTls tls, Duration timeout) throws IOException;

  /** Sets how long {@link #read} may wait; zero, the default, means without limit. */
  void setReadTimeout(Duration timeout) throws IOException;

  /** Sends a request. Blocks while the other end does not read. */
  void write(Frame request) throws IOException;

  /** Returns the next answer. After an exception, the channel must be closed. */
  Frame read() throws IOException;

  /** Ends the connection without waiting. Closing twice is harmless. */
  @Override
  void close();
}
