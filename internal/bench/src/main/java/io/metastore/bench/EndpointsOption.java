package io.metastore.bench;

import io.metastore.bench.client.ConnectionPool;
import io.metastore.bench.client.ServerAddress;
import io.metastore.core.tls.ClientTls;
import io.metastore.core.tls.KeyFiles;
import io.metastore.core.tls.TlsException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for the servers: {@code --endpoints}, and etcdctl's options for certificates. */
final class EndpointsOption implements CheckedOptions {
  private static final Duration CONNECT_MAX = Duration.ofSeconds(30);

  @Option(
      names = "--endpoints",
      paramLabel = "<host:port>",
      split = ",",
      defaultValue = "127.0.0.1:2379",
      description =
          "Servers, separated by commas; connections take turns (${DEFAULT-VALUE}). With https://"
              + " before it, TLS is used.")
  private List<ServerAddress> endpoints = List.of();

  @Option(
      names = "--cacert",
      paramLabel = "<file>",
      description = "Certificates of trusted authorities (those of the JDK).")
  private @Nullable Path authorities;

  @Option(
      names = "--cert",
      paramLabel = "<file>",
      description = "Certificate of this client (none).")
  private @Nullable Path certificate;

  @Option(names = "--key", paramLabel = "<file>", description = "Key of the certificate.")
  private @Nullable Path key;

  private @Nullable ClientTls tls;

  List<ServerAddress> list() {
    return endpoints;
  }

  @Override
  public void check(OptionChecks checks) {
    boolean secure = endpoints.stream().anyMatch(ServerAddress::secure);
    checks.allow(
        secure || (authorities == null && certificate == null && key == null),
        "--endpoints",
        endpoints,
        "must begin with https:// if there are certificates");
    if (secure) {
      if ((certificate == null) != (key == null)) {
        throw checks.refused("--cert and --key must be given together");
      }
      try {
        tls = ClientTls.read(new ClientTls.Files(Optional.ofNullable(authorities), identity()));
      } catch (TlsException e) {
        throw checks.refused(String.valueOf(e.getMessage()));
      }
    }
  }

  private Optional<KeyFiles> identity() {
    return certificate == null || key == null
        ? Optional.empty()
        : Optional.of(new KeyFiles(certificate, key));
  }

  /** Connects to the servers in turn. See {@link ConnectionPool#open}. */
  ConnectionPool connect(int connections, int threads) throws IOException, InterruptedException {
    ConnectionPool.Servers servers =
        new ConnectionPool.Servers(endpoints, Optional.ofNullable(tls));
    return ConnectionPool.open(servers, connections, threads, CONNECT_MAX);
  }
}
