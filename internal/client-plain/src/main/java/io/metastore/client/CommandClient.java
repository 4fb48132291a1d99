package io.metastore.client;

import io.grpc.Status;
import io.metastore.api.ConnectOptions;
import io.metastore.api.Metastore;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnavailableException;
import io.metastore.core.task.Failures;
import io.metastore.protocol.Diagnosis;
import io.metastore.protocol.Obstacle;
import java.net.URI;
import java.util.function.Consumer;

/**
 * Client for the command line. Until it has reached a server, its calls fail at once if each
 * endpoint fails in TLS, because that is usually a mistake in the command. At a closed port they
 * wait until their timeout, as those of a program do, and the user gets a hint meanwhile.
 */
public final class CommandClient {
  private CommandClient() {}

  /**
   * Connects as a program does.
   *
   * @param hints gets the obstacles and their remedies once, if calls wait at closed ports
   */
  public static Metastore connect(ConnectOptions options, Consumer<String> hints) {

    GrpcPort port = new GrpcPort(options);
    port.beginCommand(new FirstContact(hints));
    return GrpcProvider.over(port, options);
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
  static MetastoreException unreachable(String message) {
    return Failures.withCause(
        new UnavailableException(ErrorCode.TIMEOUT, message), new Unreachable());
  }

  /** Mark of such a failure. It is a cause, because the API makes its exceptions anew. */
  private static final class Unreachable extends Exception {
    private static final long serialVersionUID = 1L;
  }
}
