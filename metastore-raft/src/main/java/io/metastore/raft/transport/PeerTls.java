package io.metastore.raft.transport;

import io.metastore.core.tls.TlsConnection;
import io.metastore.core.tls.TlsCredentials;
import io.metastore.core.tls.TlsException;
import io.metastore.core.tls.TlsOptions;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS on the connections between members. Each new connection uses the newest certificates.
 * Thread-safe.
 */
public final class PeerTls implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeerTls.class);

  private final TlsCredentials credentials;

  private PeerTls(TlsCredentials credentials) {
    this.credentials = credentials;
  }

  /**
   * Reads the certificates of a member, and follows their files until {@link #close}.
   *
   * @throws TlsException if a file cannot be used
   */
  public static PeerTls open(TlsOptions options) throws TlsException {
    return new PeerTls(TlsCredentials.openForServer("peers", options));
  }

  /** Returns the certificates and their rules, for a transport that has its own sockets. */
  public TlsCredentials credentials() {
    return credentials;
  }

  /** Returns the end of the validity of each certificate of this member, by file. */
  public Map<Path, Instant> expiries() {
    return credentials.expiries();
  }

  /** Returns the end of the validity of the trusted authority that matters next, by its file. */
  public Map<Path, Instant> authorityExpiries() {
    return credentials.authorityExpiries();
  }

  /**
   * Secures a connection.
   *
   * @param server name of the other member, for which its certificate must be valid; null if the
   *     other member has connected to this one
   * @return socket with the streams to use; it is on top of the given one
   * @throws SSLException if one of the two members does not accept the other. With TLS 1.3, the one
   *     that has connected may get to know it only when it reads
   */
  Socket secure(Socket socket, @Nullable String server) throws IOException {
    String host = server == null ? socket.getInetAddress().getHostAddress() : server;
    SSLSocket secured =
        (SSLSocket)
            credentials
                .context()
                .getSocketFactory()
                .createSocket(socket, host, socket.getPort(), true);
    secured.setUseClientMode(server != null);
    secured.setSSLParameters(
        server == null ? credentials.serverParameters() : credentials.clientParameters());
    secured.startHandshake();
    if (server == null) {
      credentials.checkClient(secured.getSession(), socket.getInetAddress());
    }
    credentials.endWhenRevoked(secured.getSession(), new OpenSocket(socket));
    return secured;
  }

  /** Connection that is closed through its TCP socket, which needs none of the locks of TLS. */
  private record OpenSocket(Socket socket) implements TlsConnection {
    @Override
    public boolean isOpen() {
      return !socket.isClosed();
    }

    @Override
    public void end() {
      try {
        socket.close();
      } catch (IOException e) {
        LOG.debug("connection not closed cleanly", e);
      }
    }
  }

  /** Stops following the files. */
  @Override
  public void close() {
    credentials.close();
  }
}
