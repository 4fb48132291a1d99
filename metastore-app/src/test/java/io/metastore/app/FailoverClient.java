package io.metastore.app;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.grpc.stub.AuthGrpc;
import io.metastore.app.grpc.stub.WatchGrpc;
import io.metastore.core.message.AuthenticateRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Client of a cluster with authentication, as the user root. It has one token for all members. Like
 * etcd's libraries, it logs in again if a member does not know that token. Belongs to one thread.
 */
final class FailoverClient implements AutoCloseable {
  static final String USER = "root";
  static final String PASSWORD = "secret";

  /** Time for each call but a watch. */
  static final int DEADLINE_SECONDS = 25;

  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private static final ClientInterceptor DEADLINE =
      new ClientInterceptor() {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(
            MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
          boolean endless = WatchGrpc.SERVICE_NAME.equals(method.getServiceName());
          return next.newCall(
              method,
              endless ? options : options.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS));
        }
      };

  private final List<Integer> ports;
  private final Map<Integer, ManagedChannel> channels = new HashMap<>();
  private String token = "";
  private int turn;
  private int repeated;

  /** Creates a client whose first call goes to a member. */
  FailoverClient(List<Integer> ports, int first) {
    this.ports = List.copyOf(ports);
    this.turn = first;
  }

  /**
   * Makes a call to the member whose turn it is. If that fails, repeats it once with the next one.
   *
   * @throws IllegalStateException if it fails twice
   */
  <T> T call(Function<Channel, T> call) {
    int member = turn++ % ports.size();
    try {
      return callAt(member, call);
    } catch (StatusRuntimeException first) {
      repeated++;
      try {
        return callAt((member + 1) % ports.size(), call);
      } catch (StatusRuntimeException second) {
        throw new IllegalStateException(
            "n" + member + ": " + first.getMessage() + "; the next: " + second.getMessage(),
            second);
      }
    }
  }

  /** Makes a call to one member. */
  <T> T callAt(int member, Function<Channel, T> call) {
    if (!token.isEmpty()) {
      try {
        return callAnonymously(member, channel -> call.apply(withToken(channel)));
      } catch (StatusRuntimeException e) {
        if (code(e) != ErrorCode.INVALID_AUTH_TOKEN) {
          throw e;
        }
      }
    }
    var login = AuthenticateRequest.newBuilder().setName(USER).setPassword(PASSWORD).build();
    return callAnonymously(
        member,
        channel -> {
          token = AuthGrpc.newBlockingStub(channel).authenticate(login).getToken();
          return call.apply(withToken(channel));
        });
  }

  /** Makes a call to one member without a token. */
  <T> T callAnonymously(int member, Function<Channel, T> call) {
    ManagedChannel channel =
        channels.computeIfAbsent(
            member,
            key ->
                NettyChannelBuilder.forAddress("127.0.0.1", ports.get(key)).usePlaintext().build());
    try {
      return call.apply(ClientInterceptors.intercept(channel, DEADLINE));
    } catch (StatusRuntimeException e) {
      // A channel that has failed refuses calls for a while, although its member is back.
      channels.remove(member);
      channel.shutdownNow();
      throw e;
    }
  }

  private Channel withToken(Channel channel) {
    Metadata headers = new Metadata();
    headers.put(TOKEN, token);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /** Returns the error that a member has sent. */
  static ErrorCode code(StatusRuntimeException failure) {
    return ErrorCode.ofText(String.valueOf(failure.getStatus().getDescription()));
  }

  /** Makes the next call begin with a login. */
  void logOut() {
    token = "";
  }

  /** Returns the number of calls that were repeated. */
  int repeated() {
    return repeated;
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
