package io.metastore.bench;

import io.metastore.bench.client.ConnectionPool;
import io.metastore.bench.client.ServerAddress;
import io.metastore.core.tls.ClientTls;
import io.metastore.core.tls.KeyFiles;
import io.metastore.core.tls.TlsException;
import io.metastore.tools.context.AccessFlags;
import io.metastore.tools.context.ClusterAccess;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.SafeText;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Options for the servers: the connection flags of all commands. Unlike a client, a run may mix
 * endpoints with and without TLS.
 */
final class EndpointsOption implements CheckedOptions {
  private static final Duration CONNECT_MAX = Duration.ofSeconds(30);

  @Mixin private AccessFlags flags = new AccessFlags();

  @Option(
      names = "--source-addresses",
      paramLabel = "<address>",
      split = ",",
      description =
          "Addresses of this machine that the connections use in turn, like several hosts.")
  private List<InetAddress> sources = new ArrayList<>();

  private ConnectionPool.Servers servers =
      new ConnectionPool.Servers(List.of(), Optional.empty(), Optional.empty(), List.of());

  private Duration connectMax = CONNECT_MAX;

  List<ServerAddress> list() {
    return servers.endpoints();
  }

  @Override
  public void check(OptionChecks checks) {
    try {
      ClusterAccess access = flags.named(checks.streams());
      List<ServerAddress> endpoints = endpoints(access, checks);
      // It does not limit the measured requests, whose time is the result.
      connectMax = access.timeout().orElse(CONNECT_MAX);
      boolean secure = endpoints.stream().anyMatch(ServerAddress::secure);
      checks.allow(
          secure || !hasCertificates(access),
          "--endpoints",
          endpoints,
          "must begin with https:// if --cacert, --cert or --key is set");
      servers =
          new ConnectionPool.Servers(
              endpoints,
              secure ? Optional.of(tls(access)) : Optional.empty(),
              access.user(checks.streams()),
              sources);
      flags.requireOneCluster(access, servers.user().orElse(null));
    } catch (CommandFailure | IOException | TlsException e) {
      throw checks.refused(SafeText.of(String.valueOf(e.getMessage())));
    }
  }

  private List<ServerAddress> endpoints(ClusterAccess access, OptionChecks checks) {
    List<String> typed = new ArrayList<>(access.endpoints());
    while (typed.size() > 1 && typed.getLast().isEmpty()) {
      typed.removeLast();
    }
    // Beside an endpoint with https://, one without a scheme is plain, unless a context has both.
    boolean mixed = !flags.namesContext() && typed.stream().anyMatch(e -> e.startsWith("https://"));
    try {
      return typed.stream()
          .map(e -> ServerAddress.of(e, hasCertificates(access) && !mixed))
          .toList();
    } catch (IllegalArgumentException e) {
      throw checks.refused("Invalid value for option '--endpoints': " + e.getMessage());
    }
  }

  private static boolean hasCertificates(ClusterAccess access) {
    return Stream.of("cacert", "cert", "key").anyMatch(name -> access.get(name).isPresent());
  }

  private static ClientTls tls(ClusterAccess access) throws TlsException {
    Optional<Path> certificate = access.get("cert").map(Path::of);
    Optional<Path> key = access.get("key").map(Path::of);
    if (certificate.isPresent() != key.isPresent()) {
      throw CommandFailure.usage("--cert and --key must be given together");
    }
    return ClientTls.read(
        new ClientTls.Files(
            access.get("cacert").map(Path::of),
            certificate.map(own -> new KeyFiles(own, key.orElseThrow()))));
  }

  /** Connects to the servers in turn. See {@link ConnectionPool#open}. */
  ConnectionPool connect(int connections, int threads) throws IOException, InterruptedException {
    return ConnectionPool.open(servers, connections, threads, connectMax);
  }
}
