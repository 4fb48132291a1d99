package io.metastore.raft;

import com.google.protobuf.InvalidProtocolBufferException;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.MetadataStore;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.auth.Identity;
import io.metastore.core.lease.LeaseRenewer;
import io.metastore.core.message.DiskQuestion;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.MoveLeaderRequest;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.message.UserRenewal;
import io.metastore.core.task.Failures;
import io.metastore.core.version.ClusterVersion;
import io.metastore.protocol.EpochMicros;
import io.metastore.raft.divergence.DivergenceCheck;
import io.metastore.raft.membership.Membership;
import io.metastore.raft.peer.PeerClient;
import io.metastore.raft.snapshot.StoreSnapshots;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Server side of the requests between members ({@link PeerClient}).
 *
 * <p>Thread-safe. No method blocks, because the connections' threads call them.
 */
final class PeerService {
  private static final Logger LOG = LoggerFactory.getLogger(PeerService.class);

  /** What answers the guards of other members, and checks the permissions of their clients. */
  record Checks(
      DivergenceCheck divergence,
      Function<DiskQuestion, CompletableFuture<Boolean>> disk,
      Function<Identity, MetadataStore> clients) {}

  private final LeaseRenewer leases;
  private final Membership membership;
  private final StoreSnapshots snapshots;
  private final StateMachine store;
  private final Checks checks;
  private final OwnReport report;

  /**
   * Creates the service.
   *
   * @param leases refuses with {@code NOT_LEADER} if this member does not lead
   */
  PeerService(
      LeaseRenewer leases,
      Membership membership,
      StoreSnapshots snapshots,
      StateMachine store,
      Checks checks,
      OwnReport report) {
    this.checks = checks;
    this.report = report;
    this.store = store;
    this.leases = leases;
    this.membership = membership;
    this.snapshots = snapshots;
  }

  /** Answers an encoded {@link PeerRequest} with an encoded {@link PeerResponse}. */
  CompletableFuture<byte[]> handle(byte[] encoded) {
    CompletableFuture<PeerResponse.Builder> answer;
    try {
      answer = answer(PeerRequest.parseFrom(encoded));
    } catch (InvalidProtocolBufferException | RuntimeException e) {
      answer = CompletableFuture.failedFuture(e);
    }
    return answer
        .exceptionally(failure -> PeerResponse.newBuilder().setError(code(failure).name()))
        .thenApply(response -> response.build().toByteArray());
  }

  private CompletableFuture<PeerResponse.Builder> renew(UserRenewal renewal, Duration timeout) {
    return checks
        .clients()
        .apply(new Identity(renewal.getUser(), renewal.getAuthRevision(), true))
        .leaseKeepAlive(
            LeaseKeepAliveRequest.newBuilder().setID(renewal.getLease()).build(), timeout)
        .thenApply(renewed -> number(renewed.getTTL()));
  }

  private static ErrorCode code(Throwable failure) {
    Throwable cause = Failures.cause(failure);
    if (cause instanceof MetastoreException refused) {
      return refused.code();
    }
    LOG.warn("request of another member failed, it gets an error and may retry", cause);
    return ErrorCode.UNHEALTHY;
  }

  private CompletableFuture<PeerResponse.Builder> answer(PeerRequest request) {
    Duration timeout = Duration.ofMillis(request.getTimeoutMillis());
    return switch (request.getCallCase()) {
      case LEASE_RENEW -> leases.renew(request.getLeaseRenew(), timeout).thenApply(this::number);
      case USER_RENEWAL -> renew(request.getUserRenewal(), timeout);
      case LEASE_REMAINING ->
          leases
              .remainingSeconds(request.getLeaseRemaining(), timeout)
              .thenApply(seconds -> number(seconds.orElse(-1)));
      case LEASE_IDS ->
          leases.ids(timeout).thenApply(ids -> PeerResponse.newBuilder().addAllIds(ids));
      case MEMBER ->
          membership
              .change(request.getMember(), timeout)
              .thenApply(all -> PeerResponse.newBuilder().addAllMembers(all));
      case MEMBERS -> membership.members(timeout);
      case JOIN -> CompletableFuture.completedFuture(membership.announced(request.getJoin()));
      case STATUS ->
          report
              .answer(request)
              .thenApply(
                  own -> PeerResponse.newBuilder().setStatus(own.getStatus()).setReport(own));
      case MOVE_LEADER ->
          membership
              .facade()
              .moveLeader(
                  MoveLeaderRequest.newBuilder().setTargetID(request.getMoveLeader()).build(),
                  timeout)
              .thenApply(moved -> PeerResponse.newBuilder());
      case ENROL -> membership.enrol(request);
      case DISK -> checks.disk().apply(request.getDisk()).thenApply(fit -> number(fit ? 1 : 0));
      case VERSIONS ->
          CompletableFuture.completedFuture(
              PeerResponse.newBuilder()
                  .setSupport(ClusterVersion.support(membership.version()))
                  .setClockMicros(EpochMicros.of(Instant.now())));
      case SNAPSHOT_BEGIN -> store.isDistrusted() ? corrupt() : snapshots.begin(request);
      case SNAPSHOT_PIECE ->
          store.isDistrusted() ? corrupt() : snapshots.piece(request.getSnapshotPiece());
      case SNAPSHOT_END -> snapshots.end(request.getSnapshotEnd(), request.getSnapshotRefused());
      case DIGESTS ->
          CompletableFuture.completedFuture(checks.divergence().answer(request.getDigests()));
      case CALL_NOT_SET ->
          request.hasInstance()
              ? CompletableFuture.completedFuture(membership.answer(request.getInstance()))
              : CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.NOT_CAPABLE));
      // The transport answers an introduction itself.
      case INTRODUCTION ->
          CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.NOT_CAPABLE));
    };
  }

  private PeerResponse.Builder number(long number) {
    return PeerResponse.newBuilder().setNumber(number);
  }

  private static CompletableFuture<PeerResponse.Builder> corrupt() {
    return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.CORRUPT));
  }
}
