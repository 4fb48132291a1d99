package io.metastore.client;

import io.grpc.Status;
import io.metastore.api.ConnectOptions;
import io.metastore.api.Metastore;
import io.metastore.api.RemoteSetup;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnavailableException;
import io.metastore.core.task.Failures;
import io.metastore.protocol.Diagnosis;
import io.metastore.protocol.Obstacle;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Client for the command line. A program waits for a server that restarts. A command does so only
 * after it has reached a server. Until then its calls fail early if each endpoint has a closed port
 * or fails in TLS, because that is usually a mistake in the command.
 */
public final class CommandClient {
  private CommandClient() {}

  /**
   * Connects as {@link Metastore#connect(ConnectOptions)} does.
   *
   * @param startWait time for which a closed port may be that of a server that is starting
   */
  public static Metastore connect(ConnectOptions options, Duration startWait) {
    RemoteSetup setup = RemoteSetup.of(options);
    GrpcPort port = new GrpcPort(setup);
    port.failFast(startWait);
    return GrpcProvider.over(port, setup);
  }

  /** Returns true if a failure's message has each endpoint with its obstacle and its remedy. */
  public static boolean isUnreachable(MetastoreException failure) {
    return Failures.chain(failure).anyMatch(Unreachable.class::isInstance);
  }

  /** Returns why there is no connection to an endpoint, with the remedy. */
  public static Diagnosis diagnose(URI endpoint, Status failure) {
    String reason = RemoteMember.reason(failure);
    // The reason itself advises https:// if a server needs TLS. That also takes the server's CA.
    Obstacle obstacle =
        reason.equals(MissingTls.REFUSAL) ? Obstacle.UNTRUSTED : Obstacle.of(failure.getCause());
    return new Diagnosis(endpoint + ": " + reason, Diagnosis.forCommand(obstacle));
  }

  /** Returns the failure of calls for which each endpoint has failed. */
  static MetastoreException unreachable(List<URI> endpoints, Map<URI, Diagnosis> failures) {
    String message =
        endpoints.stream()
            .map(url -> Objects.requireNonNull(failures.get(url)).text())
            .distinct()
            .collect(Collectors.joining(" "));
    return Failures.withCause(
        new UnavailableException(ErrorCode.TIMEOUT, message), new Unreachable());
  }

  /** Mark of such a failure. It is a cause, because the API makes its exceptions anew. */
  private static final class Unreachable extends Exception {
    private static final long serialVersionUID = 1L;
  }
}
