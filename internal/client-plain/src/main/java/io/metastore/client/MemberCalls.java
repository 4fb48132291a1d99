package io.metastore.client;

import com.google.protobuf.Message;
import io.grpc.StatusRuntimeException;
import io.metastore.api.ConnectOptions;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.net.HostPort;
import io.metastore.core.message.Member;
import io.metastore.core.message.SnapshotResponse;
import io.metastore.core.message.StatusRequest;
import io.metastore.core.message.StatusResponse;
import io.metastore.core.task.Failures;
import io.metastore.protocol.Call;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/**
 * Blocking calls of a store to one particular member. Each has a connection of its own, and fails
 * at once if the member cannot be reached. Thread-safe.
 *
 * @param store the store's connection, which has the user and the token
 */
record MemberCalls(ClusterConnection store, ConnectOptions options) {
  /** Member that has answered at an endpoint. */
  record Found(URI endpoint, StatusResponse status) {}

  StatusResponse status(URI endpoint, Duration timeout) {
    return call(endpoint, Call.STATUS, StatusRequest.getDefaultInstance(), timeout);
  }

  /**
   * Finds a member at its client URLs, or else at an endpoint, because its URLs may be those of
   * another network. A URL with another scheme is not used, so that no password is sent without
   * TLS.
   */
  Found find(Member member, Duration timeout) {
    String scheme = options.endpoints().getFirst().getScheme();
    List<URI> candidates =
        Stream.concat(member.getClientURLsList().stream().map(URI::create), store.urls().stream())
            .filter(url -> scheme.equals(url.getScheme()) && HostPort.in(url).isPresent())
            .distinct()
            .toList();
    long deadline = System.nanoTime() + timeout.toNanos();
    List<MetastoreException> failures = new ArrayList<>();
    for (URI url : candidates) {
      try {
        long share = (deadline - System.nanoTime()) / (url.equals(candidates.getLast()) ? 1 : 2);
        StatusResponse status = status(url, Duration.ofNanos(Math.max(1, share)));
        if (status.getHeader().getMemberId() == member.getID()) {
          return new Found(url, status);
        }
      } catch (MetastoreException e) {
        failures.add(e);
      }
    }
    throw failures.isEmpty()
        ? new UnavailableException(
            ErrorCode.OTHER,
            "member " + Long.toHexString(member.getID()) + " answers at none of " + candidates)
        : failures.getFirst();
  }

  /** Sends a request with the store's token, because a login needs a leader and is expensive. */
  <Q extends Message, R extends Message> R call(
      URI endpoint, Call<Q, R> method, Q request, Duration timeout) {
    String token = store.knownToken();
    try (RemoteMember member = open(endpoint, timeout)) {
      member.useToken(token);
      try {
        return member.call(method, request, timeout);
      } catch (StatusRuntimeException e) {
        if (store.session().isEmpty() || !Session.needsLogin(token, e.getStatus())) {
          throw e;
        }
        if (store.urls().contains(endpoint)) {
          member.logIn();
        } else {
          member.useToken(tokenAfter(token, store.session().get()));
        }
        return member.call(method, request, timeout);
      }
    } catch (StatusRuntimeException e) {
      throw StatusErrors.of(e.getStatus(), !method.isIdempotent(request));
    }
  }

  /**
   * Logs in at the endpoints. An advertised URL, such as localhost, may lead to another cluster.
   */
  private static String tokenAfter(String refusedToken, Session session) {
    try {
      return session.tokenAfter(refusedToken).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof MetastoreException refused ? refused : e;
    }
  }

  /** Copies the snapshot of the first endpoint whose member has every acknowledged write. */
  void writeSnapshot(OutputStream out, Duration timeout) throws IOException {
    List<MetastoreException> failures = new ArrayList<>();
    for (URI endpoint : store.urls()) {
      try (RemoteMember sender = open(endpoint, timeout)) {
        sender.logIn();
        RemoteSnapshot.requireCurrent(sender, timeout);
        copy(sender, out);
        return;
      } catch (StatusRuntimeException e) {
        failures.add(StatusErrors.of(e.getStatus(), false));
      }
    }
    throw failures.getFirst();
  }

  private static void copy(RemoteMember sender, OutputStream out) throws IOException {
    SnapshotCheck check = new SnapshotCheck();
    try {
      Iterator<SnapshotResponse> pieces =
          RemoteSnapshot.pieces(sender, true, /* checkpoint= */ false);
      while (pieces.hasNext()) {
        SnapshotResponse piece = pieces.next();
        check.add(piece);
        piece.getBlob().writeTo(out);
      }
    } catch (StatusRuntimeException e) {
      // No other endpoint may continue: the stream has a part of this snapshot.
      throw StatusErrors.of(e.getStatus(), false);
    }
    check.requireIntact();
  }

  private RemoteMember open(URI endpoint, Duration timeout) {
    try {
      return RemoteMember.open(
          endpoint,
          new ConnectOptions(
              options.endpoints(),
              timeout,
              options.tls(),
              store.session().map(Session::user),
              Optional.empty(),
              false));
    } catch (IOException e) {
      throw Failures.withCause(
          new RefusedException(ErrorCode.OTHER, String.valueOf(e.getMessage())), e);
    }
  }
}
