package io.metastore.tools.operation;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.metastore.api.ConnectOptions;
import io.metastore.api.error.ErrorCode;
import io.metastore.client.RemoteMember;
import io.metastore.core.message.UpgradeRequest;
import io.metastore.core.message.UpgradeStatus;
import io.metastore.protocol.Call;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Client of the service for the cluster version. It keeps to the first endpoint that answers.
 * Belongs to one thread.
 */
final class UpgradeClient {
  /** Longer than a member usually takes to give up, so that its reason arrives. */
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final ConnectOptions options;
  private final Duration timeout;
  private final Deque<URI> endpoints;
  private final PrintWriter err;
  // The endpoint that was named last; null before the first answer.
  private @Nullable URI named;

  /**
   * Creates a client that is not connected.
   *
   * @param err gets a line for each endpoint that is passed over, and for the one that answers
   */
  UpgradeClient(ConnectOptions options, Duration timeout, PrintWriter err) {
    this.timeout = timeout;
    this.options = options;
    this.endpoints = new ArrayDeque<>(options.endpoints());
    this.err = err;
  }

  /**
   * Calls a method. It may be executed more than once.
   *
   * @throws IOException if no endpoint answers, or if one refuses the user
   */
  UpgradeStatus call(Call<UpgradeRequest, UpgradeStatus> method) throws IOException {
    while (true) {
      URI endpoint = endpoints.getFirst();
      try (RemoteMember member = RemoteMember.open(endpoint, options)) {
        member.logIn();
        UpgradeStatus status = member.call(method, UpgradeRequest.getDefaultInstance(), timeout);
        if (!endpoint.equals(named)) {
          named = endpoint;
          err.println("Cluster at " + endpoint);
        }
        return status;
      } catch (StatusRuntimeException e) {
        String failure = endpoint + " " + describe(e.getStatus());
        if (refusesUser(e) || endpoints.size() == 1) {
          throw new IOException(failure);
        }
        err.println("metastore: " + failure + "; trying the next endpoint");
        endpoints.removeFirst();
      }
    }
  }

  private static String describe(Status status) {
    if (status.getCode() == Status.Code.UNIMPLEMENTED) {
      return "runs etcd, which has no `metastore upgrade`";
    }
    return switch (code(status)) {
      case USER_EMPTY, PERMISSION_DENIED -> "needs a user with the role root (--user)";
      case OTHER -> "does not answer: " + RemoteMember.reason(status);
      default -> "refuses: " + status.getDescription();
    };
  }

  /** Returns true if every member would refuse in the same way. */
  private static boolean refusesUser(StatusRuntimeException failure) {
    return switch (code(failure.getStatus())) {
      case USER_EMPTY, PERMISSION_DENIED, AUTH_FAILED, AUTH_NOT_ENABLED -> true;
      default -> false;
    };
  }

  private static ErrorCode code(Status status) {
    return ErrorCode.ofText(String.valueOf(status.getDescription()));
  }
}
