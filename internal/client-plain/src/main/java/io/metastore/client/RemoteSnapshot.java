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
import java.io.OutputStream;
import java.nio.ByteBuffer;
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

  /**
   * Waits until the member has all writes that were acknowledged before the call, for the request
   * timeout at most.
   *
   * @return the reason why the member has not confirmed that; empty if it has
   * @throws IOException if a file for TLS cannot be used
   */
  public Optional<String> awaitCurrent() throws IOException {
    try (RemoteMember sender = RemoteMember.open(member.endpoints().getFirst(), member)) {
      sender.logIn();
      requireCurrent(sender, member.requestTimeout());
      return Optional.empty();
    } catch (StatusRuntimeException e) {
      return Optional.of(RemoteMember.reason(e.getStatus()));
    }
  }

  /** Throws unless a member confirms that it has all acknowledged writes. */
  static void requireCurrent(RemoteMember sender, Duration timeout) {
    try {
      var unused = sender.call(Call.RANGE, LINEARIZABLE_READ, timeout);
    } catch (StatusRuntimeException e) {
      if (!ErrorCode.CORRUPT.text().equals(e.getStatus().getDescription())) {
        throw e;
      }
      // Behind the fence of a migration MetaStore shows no keys, but still its members.
      var unused =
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
    try (RemoteMember sender = RemoteMember.open(member.endpoints().getFirst(), member)) {
      sender.logIn();
      Iterator<SnapshotResponse> pieces = pieces(sender, ownFormat, /* checkpoint= */ ownFormat);
      long received = 0;
      // ByteString.writeTo would allocate a copy of each piece.
      byte[] buffer = new byte[128 << 10];
      while (pieces.hasNext()) {
        SnapshotResponse piece = pieces.next();
        ByteString blob = piece.getBlob();
        for (ByteBuffer rest = blob.asReadOnlyByteBuffer(); rest.hasRemaining(); ) {
          int part = Math.min(rest.remaining(), buffer.length);
          rest.get(buffer, 0, part);
          out.write(buffer, 0, part);
        }
        received += blob.size();
        progress.received(received, piece.getRemainingBytes());
      }
    } catch (StatusRuntimeException e) {
      throw new IOException(
          member.endpoints().getFirst()
              + " sent no complete snapshot: "
              + RemoteMember.reason(e.getStatus()),
          e);
    }
  }
}
