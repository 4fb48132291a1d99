package io.metastore.client;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.metastore.api.ConnectOptions;
import io.metastore.api.error.ErrorCode;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.SnapshotRequest;
import io.metastore.core.message.SnapshotResponse;
import io.metastore.protocol.Call;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;

/**
 * Snapshot that a running member of MetaStore or etcd sends. Immutable.
 *
 * @param member connection, whose first endpoint is the member
 * @param ownFormat true to request MetaStore's format, false for etcd's; etcd always sends its own
 */
public record RemoteSnapshot(ConnectOptions member, boolean ownFormat) {
  /** Cheapest read that a member answers only when it has everything that is committed. */
  public static final RangeRequest LINEARIZABLE_READ =
      RangeRequest.newBuilder().setKey(ByteString.copyFrom(new byte[1])).setCountOnly(true).build();

  /** Receiver of the progress of a transfer. */
  @FunctionalInterface
  public interface Progress {
    /**
     * Called after each piece.
     *
     * @param received number of bytes so far
     * @param remaining number of bytes to come; 1 if the member does not know it
     */
    void received(long received, long remaining);
  }

  /** Returns the client URL of the member. */
  public URI endpoint() {
    return member.endpoints().getFirst();
  }

  /**
   * Waits until the member has all writes that were acknowledged before the call, for the request
   * timeout at most.
   *
   * @return the reason why the member has not confirmed that; empty if it has
   * @throws IOException if a file for TLS cannot be used, or the member refuses the user
   */
  public Optional<String> awaitCurrent() throws IOException {
    try (RemoteMember sender = RemoteMember.open(endpoint(), member)) {
      sender.logIn();
      requireCurrent(sender, member.requestTimeout());
      return Optional.empty();
    } catch (StatusRuntimeException e) {
      requirePermitted(e);
      return Optional.of(RemoteMember.reason(e.getStatus()));
    }
  }

  /** Throws with a remedy if a member has refused the user. Every member would do so. */
  void requirePermitted(StatusRuntimeException failure) throws IOException {
    String remedy =
        switch (StatusErrors.code(failure.getStatus())) {
          case USER_EMPTY -> "authentication is on; log in with --user or a context";
          case AUTH_FAILED -> "check the user and its password";
          case PERMISSION_DENIED ->
              "use another user, or ask root for a role that permits this:"
                  + " `metastore role allow ROLE snapshot`, and `metastore user grant USER ROLE`."
                  + " etcd needs the role root";
          default -> "";
        };
    if (!remedy.isEmpty()) {
      throw new IOException(
          "%s refuses the snapshot (%s): %s"
              .formatted(endpoint(), RemoteMember.reason(failure.getStatus()), remedy),
          failure);
    }
  }

  /** Throws unless a member confirms that it has all acknowledged writes. */
  static void requireCurrent(RemoteMember sender, Duration timeout) {
    try {
      var _ = sender.call(Call.RANGE, LINEARIZABLE_READ, timeout);
    } catch (StatusRuntimeException e) {
      if (!ErrorCode.CORRUPT.text().equals(e.getStatus().getDescription())) {
        throw e;
      }
      // Behind the fence of a migration MetaStore shows no keys, but still its members.
      var _ =
          sender.call(
              Call.MEMBERS, MemberListRequest.newBuilder().setLinearizable(true).build(), timeout);
    }
  }

  /**
   * Requests a snapshot. The iterator blocks, and throws a {@link StatusRuntimeException}.
   *
   * @param checkpoint true to accept the files of the member's engine, which a restore then needs
   */
  static Iterator<SnapshotResponse> pieces(
      RemoteMember sender, boolean ownFormat, boolean checkpoint) {
    return ClientCalls.blockingServerStreamingCall(
        sender.channel(),
        EtcdMethods.SNAPSHOT,
        CallOptions.DEFAULT,
        SnapshotRequest.newBuilder()
            .setMetastoreFormat(ownFormat)
            .setMetastoreOrigins(ownFormat)
            .setMetastoreCheckpoint(checkpoint)
            .build());
  }

  /**
   * Writes the snapshot to a stream.
   *
   * @throws IOException if the member cannot be reached, refuses or breaks off, or the stream fails
   */
  public void copyTo(OutputStream out, Progress progress) throws IOException {
    try (InputStream in = new SnapshotDownload(this, progress, null)) {
      // InputStream.transferTo would write smaller parts.
      byte[] buffer = new byte[128 << 10];
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        out.write(buffer, 0, read);
      }
    }
  }

  /**
   * Returns the snapshot as a stream, which the caller closes. A read throws if the member cannot
   * be reached, refuses or breaks off, and at the end of etcd's format if the hash is wrong.
   */
  public InputStream open(Progress progress) throws IOException {
    return new SnapshotDownload(this, progress, new SnapshotCheck());
  }
}
