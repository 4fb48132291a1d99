package io.metastore.core.tls;

import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;

/** TLS of a client that runs for a short time, and so reads its files once. Thread-safe. */
public final class ClientTls {
  private final SSLContext context;

  private ClientTls(SSLContext context) {
    this.context = context;
  }

  /**
   * Files of a client.
   *
   * @param authorities certificates of the authorities that it trusts; empty for those of the JDK
   * @param identity its own certificate, for servers that ask for one
   */
  public record Files(Optional<Path> authorities, Optional<KeyFiles> identity) {}

  /**
   * Reads the files of a client.
   *
   * @throws TlsException if one cannot be used
   */
  public static ClientTls read(Files files) throws TlsException {
    TlsOptions options = TlsOptions.ofClient(files);
    try (TlsCredentials credentials = TlsCredentials.open("servers", options)) {
      return new ClientTls(credentials.context());
    }
  }

  /** Returns the factory of connections, for libraries that set the parameters themselves. */
  public SSLContext context() {
    return context;
  }

  /** Returns a factory of sockets for clients of the JDK, which compare the name of the host. */
  public SSLSocketFactory sockets() {
    return context.getSocketFactory();
  }
}
