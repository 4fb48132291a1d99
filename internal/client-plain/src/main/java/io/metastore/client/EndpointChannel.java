package io.metastore.client;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.core.message.AuthStatusRequest;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.MemberListResponse;
import io.metastore.protocol.Call;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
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
  private final boolean given;
  // Read by any thread.
  private volatile boolean trusted;
  private boolean probing;
  private boolean answered;
  private long reconnectedNanos = System.nanoTime();

  /**
   * Creates an endpoint.
   *
   * @param given true if the program has named the URL, false if a member advertises it
   */
  EndpointChannel(URI url, ManagedChannel channel, boolean given) {
    this.url = url;
    this.channel = channel;
    this.given = given;
    trusted = given;
  }

  URI url() {
    return url;
  }

  boolean isGiven() {
    return given;
  }

  /** Returns true if the endpoint was given, or has answered with the id of the cluster. */
  boolean isTrusted() {
    return trusted;
  }

  void trust(boolean sameCluster) {
    trusted = sameCluster;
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
    return answered && trusted && !probing;
  }

  /** Returns the reason of a failure at this endpoint, with the endpoint. */
  String describe(Status failure) {
    return url + ": " + StatusErrors.message(failure);
  }

  /**
   * Sends a probe, and passes its status and its answer to a receiver. The answer may lack the
   * members.
   *
   * @param token null if the client has none that the server would accept
   */
  void probe(
      CallOptions options,
      @Nullable String token,
      BiConsumer<Status, Optional<MemberListResponse>> receiver) {
    probing = true;
    CallOptions limited = options.withDeadlineAfter(PROBE_TIMEOUT_NANOS, TimeUnit.NANOSECONDS);
    BiConsumer<Status, Optional<MemberListResponse>> end =
        (status, answer) -> {
          probing = false;
          answered =
              !StatusErrors.blamesMember(status)
                  || StatusErrors.isTurnedAway(status)
                  || StatusErrors.code(status) == ErrorCode.CORRUPT;
          receiver.accept(status, answer);
        };
    if (token != null) {
      send(Call.MEMBERS, PROBE, limited, token, end);
      return;
    }
    send(
        Call.AUTH_STATUS,
        AuthStatusRequest.getDefaultInstance(),
        limited,
        Session.NO_TOKEN,
        (status, answer) -> {
          if (status.isOk() || StatusErrors.blamesMember(status)) {
            end.accept(
                status,
                answer.map(
                    auth -> MemberListResponse.newBuilder().setHeader(auth.getHeader()).build()));
          } else {
            // Older releases of etcd lack the method or want a token for it, but not for the list.
            send(Call.MEMBERS, PROBE, limited, Session.NO_TOKEN, end);
          }
        });
  }

  private <Q extends Message, R extends Message> void send(
      Call<Q, R> method,
      Q request,
      CallOptions options,
      String token,
      BiConsumer<Status, Optional<R>> receiver) {
    ClientCall<Q, R> call = channel.newCall(EtcdMethods.of(method, request), options);
    call.start(
        new ClientCall.Listener<>() {
          private @Nullable R answer;

          @Override
          public void onMessage(R message) {
            answer = message;
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            receiver.accept(status, Optional.ofNullable(answer));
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
