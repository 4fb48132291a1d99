package io.metastore.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.core.message.AuthStatusRequest;
import io.metastore.core.message.MemberListRequest;
import java.net.URI;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Channel to one endpoint, with the result of its last probe. Belongs to the event loop.
 *
 * <p>The probe is a linearizable list of the members. It needs no permission, and only a voter that
 * is current and reaches a quorum answers it. etcd 3.4 checks only that it knows a leader.
 *
 * <p>The list needs a token, and a server logs each refusal. So a user without a token asks for the
 * status of authentication instead. That is no probe for every day: etcd writes it to its log.
 */
final class EndpointChannel {
  private static final MemberListRequest PROBE =
      MemberListRequest.newBuilder().setLinearizable(true).build();
  private static final long PROBE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** Time between attempts to connect. gRPC's own backoff grows to two minutes. */
  private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final URI url;
  private final ManagedChannel channel;
  private boolean probing;
  private boolean answered;
  private long reconnectedNanos = System.nanoTime();

  EndpointChannel(URI url, ManagedChannel channel) {
    this.url = url;
    this.channel = channel;
  }

  ManagedChannel channel() {
    return channel;
  }

  boolean isConnected() {
    return channel.getState(false) == ConnectivityState.READY;
  }

  boolean isProbing() {
    return probing;
  }

  /** Returns true if a server has answered the last probe, perhaps with a refusal. */
  boolean answers() {
    return answered && !probing;
  }

  /** Returns the reason of a failure at this endpoint, with the endpoint. */
  String describe(Status failure) {
    return url + ": " + StatusErrors.message(failure);
  }

  /**
   * Sends a probe, and passes its status to a receiver.
   *
   * @param token null if the client has none that the server would accept
   */
  void probe(CallOptions options, @Nullable String token, Consumer<Status> receiver) {
    probing = true;
    CallOptions limited = options.withDeadlineAfter(PROBE_TIMEOUT_NANOS, TimeUnit.NANOSECONDS);
    Consumer<Status> end =
        status -> {
          probing = false;
          answered =
              !StatusErrors.blamesMember(status)
                  || StatusErrors.isTurnedAway(status)
                  || StatusErrors.code(status) == ErrorCode.CORRUPT;
          receiver.accept(status);
        };
    if (token != null) {
      send(EtcdMethods.MEMBERS, PROBE, limited, token, end);
      return;
    }
    send(
        EtcdMethods.AUTH_STATUS,
        AuthStatusRequest.getDefaultInstance(),
        limited,
        Session.NO_TOKEN,
        status -> {
          if (status.isOk() || StatusErrors.blamesMember(status)) {
            end.accept(status);
          } else {
            // Older releases of etcd lack the method or want a token for it, but not for the list.
            send(EtcdMethods.MEMBERS, PROBE, limited, Session.NO_TOKEN, end);
          }
        });
  }

  private <Q, R> void send(
      MethodDescriptor<Q, R> method,
      Q request,
      CallOptions options,
      String token,
      Consumer<Status> receiver) {
    ClientCall<Q, R> call = channel.newCall(method, options);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            receiver.accept(status);
          }
        },
        CallHeaders.of(token, true));
    call.request(2);
    call.sendMessage(request);
    call.halfClose();
  }

  /**
   * Connects again if the last attempt has failed, at most once per second.
   *
   * @param replace true to replace an open connection too; its calls continue
   */
  void reconnect(boolean replace) {
    if (System.nanoTime() - reconnectedNanos >= RECONNECT_NANOS) {
      reconnectedNanos = System.nanoTime();
      if (replace) {
        channel.enterIdle();
      } else {
        channel.resetConnectBackoff();
      }
    }
  }

  @Override
  public String toString() {
    return url.toString();
  }
}
