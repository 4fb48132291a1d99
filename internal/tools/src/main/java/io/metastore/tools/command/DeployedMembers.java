package io.metastore.tools.command;

import io.metastore.api.Metastore;
import io.metastore.api.StatusReport;
import io.metastore.client.GrpcProvider;
import io.metastore.tools.context.ClusterAccess;
import io.metastore.tools.terminal.CommandFailure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Members that were deployed before a change. A hook that runs before every change needs them,
 * because a first installation or a repair has no cluster to ask (ADR 61). Immutable.
 */
final class DeployedMembers {
  /** Lookup in DNS. */
  interface Resolver {
    InetAddress resolve(String host) throws UnknownHostException;
  }

  private final Resolver resolver;

  DeployedMembers(Resolver resolver) {
    this.resolver = resolver;
  }

  /**
   * Returns why no member has to be removed; empty if only the cluster can tell.
   *
   * @param file has the client URL of each deployed member on a line; may be missing
   * @param staying number of members after the change
   */
  Optional<String> whyNoRemoval(Path file, int staying, ClusterAccess access) throws IOException {
    List<URI> endpoints = access.anonymousConnection().endpoints();
    if (Files.notExists(file)) {
      // A deployment of an earlier release has no file either. The domain of its hosts has an
      // address while any pod exists, also one that does not stay.
      return endpoints.stream()
              .map(URI::getHost)
              .anyMatch(host -> mayExist(host) || mayExist(host.substring(host.indexOf('.') + 1)))
          ? Optional.empty()
          : Optional.of("Nothing is deployed yet.");
    }
    List<URI> deployed = read(file);
    if (deployed.size() <= staying) {
      return Optional.of("The deployment does not shrink.");
    }
    List<URI> existing = deployed.stream().filter(url -> mayExist(url.getHost())).toList();
    // A minority without data may have lost it, while the others are only away. A majority without
    // data may be waiting to join those that stay.
    return 2 * existing.size() > deployed.size()
            && existing.containsAll(endpoints)
            && haveNoLog(existing, access)
        ? Optional.of("The members have not founded a cluster.")
        : Optional.empty();
  }

  private static List<URI> read(Path file) throws IOException {
    List<String> lines = Files.readString(file).strip().lines().map(String::strip).toList();
    if (lines.isEmpty() || !lines.stream().allMatch(line -> line.matches("https?://[^\\s,]+"))) {
      throw CommandFailure.usage("--deployed=" + file + ": must have one client URL on each line");
    }
    return lines.stream().map(URI::create).toList();
  }

  private boolean mayExist(@Nullable String host) {
    try {
      return host == null || resolver.resolve(host) != null;
    } catch (UnknownHostException e) {
      // Only the C library's text tells a name server that is away from a name that is unknown.
      return String.valueOf(e.getMessage()).contains("failure in name resolution");
    }
  }

  private static boolean haveNoLog(List<URI> urls, ClusterAccess access) {
    Map<String, String> settings = new HashMap<>(access.settings());
    settings.put("endpoints", String.join(",", urls.stream().map(URI::toString).toList()));
    try (Metastore store =
        new GrpcProvider().connect(new ClusterAccess(settings).anonymousConnection())) {
      return store.admin().endpointStatuses().values().stream()
          .allMatch(
              report ->
                  report instanceof StatusReport.Answered answered
                      && answered.status().raft().term() == 0
                      && answered.status().raft().appliedIndex() == 0);
    }
  }
}
