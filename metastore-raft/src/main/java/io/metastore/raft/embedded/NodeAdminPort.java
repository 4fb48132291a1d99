package io.metastore.raft.embedded;

import com.google.protobuf.Message;
import io.metastore.api.LeaderChange;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnavailableException;
import io.metastore.backup.DiskRoom;
import io.metastore.core.auth.Identity;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.message.AuthCommand;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.MoveLeaderRequest;
import io.metastore.core.message.PeerNothing;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.message.StatusResponse;
import io.metastore.core.task.Failures;
import io.metastore.protocol.typed.AdminPort;
import io.metastore.raft.Node;
import io.metastore.raft.ProgramGate;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Administration through a node in this JVM, with all rights. Thread-safe. */
record NodeAdminPort(NodePort store, EmbeddedNode embedded) implements AdminPort {
  private Node node() {
    return embedded.node();
  }

  private boolean restarts() {
    return ProgramGate.of(node()).restarts();
  }

  @Override
  public String metrics() {
    if (restarts()) {
      throw ProgramGate.restarting();
    }
    try {
      return embedded.monitor().metrics();
    } catch (RuntimeException e) {
      throw restarts() ? Failures.withCause(ProgramGate.restarting(), e) : e;
    }
  }

  @Override
  public CompletableFuture<?> change(AuthCommand command, Duration timeout) {
    AuthCommand.Builder hashed = command.toBuilder();
    if (!command.getUserAdd().getPassword().isEmpty()) {
      hashed
          .getUserAddBuilder()
          .clearPassword()
          .setHashedPassword(hash(command.getUserAdd().getPassword()));
    } else if (command.hasUserChangePassword()) {
      hashed
          .getUserChangePasswordBuilder()
          .clearPassword()
          .setHashedPassword(hash(command.getUserChangePassword().getPassword()));
    }
    return store.withLeader(
        timeout,
        left -> node().auth().change(Identity.TRUSTED, hashed.build(), Message.class, left));
  }

  /** Only a port for clients checks passwords, so its provider hashes them. */
  private static String hash(String password) {
    return PlannedFrontEnd.installed("a password").hashPassword(password);
  }

  @Override
  public CompletableFuture<LeaderChange> leader(Duration timeout) {
    ConsensusStatus now = node().consensus();
    return CompletableFuture.completedFuture(
        restarts()
            ? new LeaderChange(0, now.term(), false)
            : new LeaderChange(now.leaderId(), now.term(), now.isLeader()));
  }

  @Override
  public CompletableFuture<StatusResponse> statusAt(URI endpoint, Duration timeout) {
    return store.status();
  }

  @Override
  public CompletableFuture<StatusResponse> statusOf(Member member, Duration timeout) {
    return isSelf(member)
        ? store.status()
        : ask(member, PeerRequest.newBuilder().setStatus(PeerNothing.getDefaultInstance()), timeout)
            .thenApply(PeerResponse::getStatus);
  }

  @Override
  public CompletableFuture<?> moveLeader(
      Member leader, MoveLeaderRequest request, Duration timeout) {
    return isSelf(leader)
        ? node().cluster().moveLeader(request, timeout)
        : ask(leader, PeerRequest.newBuilder().setMoveLeader(request.getTargetID()), timeout);
  }

  private boolean isSelf(Member member) {
    return member.getID() == node().consensus().memberId();
  }

  private CompletableFuture<PeerResponse> ask(
      Member member, PeerRequest.Builder call, Duration timeout) {
    String who = "member " + member.getName() + " at " + member.getPeerURLsList();
    return node()
        .ask(member.getID(), call, timeout)
        .exceptionallyCompose(
            failure -> CompletableFuture.failedFuture(explained(who, Failures.cause(failure))));
  }

  private static Throwable explained(String who, Throwable failure) {
    return failure instanceof MetastoreException known && known.code() == ErrorCode.LEADER_CHANGED
        ? MetastoreException.of(known.code(), who + " cannot be reached, or has a new role")
        : failure;
  }

  @Override
  public void writeSnapshot(OutputStream out, Duration timeout) throws IOException {
    MemberListRequest barrier = MemberListRequest.newBuilder().setLinearizable(true).build();
    try {
      var _ = store.members(barrier, timeout).get(timeout.toNanos(), TimeUnit.NANOSECONDS);
      node().store().writeSnapshot(out).get();
    } catch (TimeoutException e) {
      throw new UnavailableException(
          ErrorCode.TIMEOUT, "no majority confirmed that this member is current");
    } catch (ExecutionException e) {
      if (e.getCause() instanceof MetastoreException refused) {
        throw refused;
      }
      throw new IOException("the snapshot was not written: " + e.getCause(), e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw MetastoreException.of(ErrorCode.CANCELED);
    }
  }

  @Override
  public OutputStream guard(OutputStream file, Path folder) {
    DiskRoom room = new DiskRoom(folder);
    return room.isShared() ? room.guard(file) : file;
  }
}
