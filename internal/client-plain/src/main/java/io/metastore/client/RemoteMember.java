package io.metastore.client;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.metastore.api.ConnectOptions;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.core.message.AuthenticateRequest;
import io.metastore.protocol.Call;
import io.metastore.protocol.Obstacle;
import io.metastore.protocol.text.PasswordFlaws;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Connection of a command to one member of MetaStore or etcd. A call blocks, fails at once if the
 * member cannot be reached, and is not retried. Belongs to one thread; must be closed once.
 */
public final class RemoteMember implements AutoCloseable {
  private final ConnectOptions options;
  private final ClusterConnection connection;
  private final Metadata login = new Metadata();

  private RemoteMember(ConnectOptions options) {
    this.options = options;
    this.connection = new ClusterConnection(options);
  }

  /**
   * Opens a connection, which reaches the member with its first call.
   *
   * @param endpoint client URL of the member
   * @param options certificates, user and timeout; their endpoints are not used
   * @throws IOException if a file for TLS cannot be used
   */
  public static RemoteMember open(URI endpoint, ConnectOptions options) throws IOException {
    try {
      return new RemoteMember(options.only(endpoint));
    } catch (RefusedException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Logs in, so that further calls carry the user's token. Does nothing without a user, or while
   * authentication is off.
   *
   * @throws StatusRuntimeException if the member cannot be reached or refuses
   */
  public void logIn() {
    if (options.user().isPresent()) {
      AuthenticateRequest request =
          AuthenticateRequest.newBuilder()
              .setName(options.user().get().name())
              .setPassword(options.user().get().password())
              .build();
      useToken(Session.NO_TOKEN);
      try {
        useToken(call(Call.AUTHENTICATE, request, options.requestTimeout()).getToken());
      } catch (StatusRuntimeException e) {
        if (StatusErrors.code(e.getStatus()) != ErrorCode.AUTH_NOT_ENABLED) {
          throw e;
        }
      }
    }
  }

  /** Makes a member without a leader refuse all further calls at once, before it checks a token. */
  public void requireLeader() {
    login.put(CallHeaders.HAS_LEADER, "true");
  }

  /** Sets the token of further calls. */
  void useToken(String token) {
    CallHeaders.putToken(login, token);
  }

  /**
   * Makes further calls carry the user's password in place of a token, which needs no quorum. Only
   * MetaStore's reports about the cluster take it. Logs in if the user's name has a colon, which
   * that header cannot express.
   *
   * @throws StatusRuntimeException if that login fails
   */
  public void sendPassword() {
    var user = options.user().orElse(null);
    if (user == null || user.name().contains(":")) {
      logIn();
    } else {
      byte[] pair = (user.name() + ":" + user.password()).getBytes(StandardCharsets.UTF_8);
      login.put(CallHeaders.AUTHORIZATION, "Basic " + Base64.getEncoder().encodeToString(pair));
    }
  }

  /**
   * Sends a request, and waits for its response.
   *
   * @throws StatusRuntimeException if the member cannot be reached or refuses
   */
  public <Q extends Message, R extends Message> R call(
      Call<Q, R> method, Q request, Duration timeout) {
    try {
      return ClientCalls.blockingUnaryCall(
          channel(),
          EtcdMethods.of(method, request),
          CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS),
          request);
    } catch (StatusRuntimeException e) {
      if (StatusErrors.code(e.getStatus()) != ErrorCode.AUTH_FAILED || options.user().isEmpty()) {
        throw e;
      }
      String hint = PasswordFlaws.hint(options.user().get().password());
      throw e.getStatus().withDescription(ErrorCode.AUTH_FAILED.text() + hint).asRuntimeException();
    }
  }

  /** Returns the channel for streams, whose listeners run on the event loop and must not block. */
  Channel channel() {
    return ClientInterceptors.intercept(
        connection.channel(),
        new ClientInterceptor() {
          @Override
          public <Q, R> ClientCall<Q, R> interceptCall(
              MethodDescriptor<Q, R> method, CallOptions call, Channel next) {
            return new MemberCall<>(next.newCall(method, call));
          }
        });
  }

  /** Call with the user's token. A stream may still be read or cancelled after the close. */
  private final class MemberCall<Q, R> extends SimpleForwardingClientCall<Q, R> {
    MemberCall(ClientCall<Q, R> call) {
      super(call);
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
      headers.merge(login);
      super.start(listener, headers);
    }

    @Override
    public void request(int responses) {
      var _ = connection.use(channel -> super.request(responses));
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
      var _ = connection.use(channel -> super.cancel(message, cause));
    }
  }

  /** Returns the reason of a failure in one line, that of the connection if there was none. */
  public static String reason(Status status) {
    Throwable cause = status.getCause();
    if (cause != null && Obstacle.of(cause).isDefinite()) {
      return Obstacle.describe(cause);
    }
    while (cause != null && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause == null || cause.getMessage() == null
        ? StatusErrors.message(status)
        : cause.getMessage();
  }

  @Override
  public void close() {
    connection.close();
  }
}
