package io.metastore.core;

import com.google.protobuf.UnsafeByteOperations;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.memory.Reservation;
import io.metastore.core.auth.Permissions;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.lease.LeaseRenewer;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseGrantResponse;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.LeaseKeepAliveResponse;
import io.metastore.core.message.LeaseLeasesResponse;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.LeaseRevokeResponse;
import io.metastore.core.message.LeaseStatus;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.core.message.LeaseTimeToLiveResponse;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.message.UserRenewal;
import io.metastore.core.mvcc.LeaseRecord;
import io.metastore.core.mvcc.LeaseTable;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.ReplyRoom;
import io.metastore.core.reply.LargeReplies;
import io.metastore.protocol.FixedTermGrants;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Façade for leases. It fills in the values that all members must share before a grant enters the
 * log, and it answers the calls that need no log entry (behaviours 57 to 60 of the contract; etcd
 * {@code server/etcdserver/v3_server.go}).
 *
 * <p>Thread-safe; no method blocks. The keys of a lease are listed on the scan executor. A renewal
 * never waits for that executor, or its lease would expire behind the scans of other clients.
 */
final class LeaseFacade {
  /** The limit of etcd: 285 years, which fit in a long as nanoseconds. */
  static final long TTL_SECONDS_MAX = 9_000_000_000L;

  private static final long UNKNOWN = -1;

  /** Number of copies of a lease's key while its reply is encoded as JSON. */
  private static final int KEY_COPIES = 3;

  private final Consensus consensus;
  private final WritePath writes;
  private final ReadPath reads;
  private final LargeReplies replies;
  private final LeaseRenewer renewer;
  private final long ttlSecondsMin;
  private final Caller caller;

  /**
   * Creates the façade.
   *
   * @param ttlSecondsMin shortest TTL that is granted
   * @param caller the caller of the requests
   */
  LeaseFacade(
      Consensus consensus,
      WritePath writes,
      ReadPath reads,
      LargeReplies replies,
      LeaseRenewer renewer,
      long ttlSecondsMin,
      Caller caller) {
    this.consensus = consensus;
    this.writes = writes;
    this.reads = reads;
    this.replies = replies;
    this.renewer = renewer;
    this.ttlSecondsMin = ttlSecondsMin;
    this.caller = caller;
  }

  private static void check(LeaseGrantRequest request) {
    if (request.getTTL() > TTL_SECONDS_MAX) {
      throw MetastoreException.of(ErrorCode.LEASE_TTL_TOO_LARGE);
    }
  }

  /**
   * Fills in the values that must be the same on every member: the id if the client leaves it open,
   * and the shortest TTL.
   */
  private LeaseGrantRequest fillIn(LeaseGrantRequest request) {
    long id =
        request.getID() == 0
            ? ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE)
            : request.getID();
    LeaseGrantRequest filled =
        LeaseGrantRequest.newBuilder()
            .setID(id)
            .setTTL(Math.max(request.getTTL(), ttlSecondsMin))
            .build();
    return FixedTermGrants.isMarked(request) ? FixedTermGrants.mark(filled) : filled;
  }

  CompletableFuture<LeaseGrantResponse> grant(LeaseGrantRequest request, Duration timeout) {
    return writes.propose(
        () -> check(request),
        Proposal.newBuilder().setLeaseGrant(fillIn(request)),
        timeout,
        LeaseGrantResponse.Builder.class,
        response -> response.setHeader(writes.complete(response.getHeader())).build());
  }

  CompletableFuture<LeaseRevokeResponse> revoke(LeaseRevokeRequest request, Duration timeout) {
    return writes.propose(
        () -> {},
        // Without the unknown fields, which could fill the log.
        Proposal.newBuilder()
            .setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(request.getID())),
        timeout,
        LeaseRevokeResponse.Builder.class,
        response -> response.setHeader(writes.complete(response.getHeader())).build());
  }

  CompletableFuture<LeaseKeepAliveResponse> keepAlive(
      LeaseKeepAliveRequest request, Duration timeout) {
    // Taken before the renewal: if the lease expires afterwards, the response must not carry a
    // revision that includes the expiry.
    ResponseHeader before = header();
    return renew(request.getID(), timeout)
        .thenApply(
            ttl ->
                LeaseKeepAliveResponse.newBuilder()
                    .setHeader(before)
                    .setID(request.getID())
                    .setTTL(ttl)
                    .build());
  }

  private CompletableFuture<Long> renew(long id, Duration timeout) {
    if (!caller.isChecked()) {
      return renewer.renew(id, timeout);
    }
    UserRenewal renewal =
        UserRenewal.newBuilder()
            .setLease(id)
            .setUser(caller.identity().user())
            .setAuthRevision(caller.identity().revision())
            .build();
    return renewer.renew(renewal, () -> checkRenewal(id), timeout);
  }

  private CompletableFuture<Long> checkRenewal(long id) {
    return caller.permissions().isAdmin()
        ? CompletableFuture.completedFuture(id)
        : reads.runBesideScans(
            () -> {
              try (PublishedView view = caller.views().acquire()) {
                caller.permissions().checkLeaseWrite(id, view.view());
                return id;
              }
            });
  }

  CompletableFuture<LeaseTimeToLiveResponse> timeToLive(
      LeaseTimeToLiveRequest request, Duration timeout) {
    // The leader's answer may include entries that are not applied here yet. The rest of the
    // response is read here, so wait until this member is as new.
    return renewer
        .remainingSeconds(request.getID(), timeout)
        .thenCompose(known -> behindBarrier(known, timeout))
        .thenCompose(
            left -> {
              if (caller.isChecked()) {
                caller.permissions().requireUser();
              }
              if (left.isEmpty()) {
                return CompletableFuture.completedFuture(unknown(request).build());
              }
              return request.getKeys()
                  ? reads.runScan(
                      probe -> LeaseTable.keysFit(probe, request.getID()),
                      () -> describe(request, left.getAsLong()))
                  : reads.runGet(
                      view -> LeaseTable.isCached(view, request.getID()),
                      () -> describe(request, left.getAsLong()));
            });
  }

  private <T> CompletableFuture<T> behindBarrier(T known, Duration timeout) {
    return consensus.readBarrier().await(timeout).thenApply(passed -> known);
  }

  private LeaseTimeToLiveResponse.Builder unknown(LeaseTimeToLiveRequest request) {
    return LeaseTimeToLiveResponse.newBuilder()
        .setHeader(header())
        .setID(request.getID())
        .setTTL(UNKNOWN);
  }

  private LeaseTimeToLiveResponse describe(LeaseTimeToLiveRequest request, long secondsLeft) {
    LeaseTimeToLiveResponse.Builder response = unknown(request);
    try (PublishedView view = caller.views().acquire();
        Reservation memory = new Reservation(replies.limits().messages())) {
      Optional<LeaseRecord> lease = LeaseTable.find(view.view(), request.getID());
      if (lease.isEmpty()) {
        // The lease was revoked after the leader answered.
        return response.build();
      }
      response.setTTL(secondsLeft).setGrantedTTL(lease.get().ttlSeconds());
      if (request.getKeys()) {
        if (caller.isChecked()) {
          caller.permissions().checkLeaseRead(request.getID(), view.view());
        }
        ReplyRoom room = reads.replyRoom();
        LeaseTable.forEachKey(
            view.view(),
            request.getID(),
            key -> {
              if (!room.take(KEY_COPIES * key.length)) {
                throw MetastoreException.of(ErrorCode.REPLY_TOO_LARGE);
              }
              if (!memory.tryResize(room.takenBytes())) {
                throw MetastoreException.of(ErrorCode.REQUEST_TOO_MANY_REQUESTS);
              }
              response.addKeys(UnsafeByteOperations.unsafeWrap(key));
            });
      }
      return response.build();
    }
  }

  CompletableFuture<LeaseLeasesResponse> leases(Duration timeout) {
    return renewer.withIds(timeout, ids -> leases(ids, timeout));
  }

  private CompletableFuture<LeaseLeasesResponse> leases(List<Long> ofLeader, Duration timeout) {
    return behindBarrier(ofLeader, timeout)
        .thenCompose(
            ids ->
                caller.isChecked()
                    ? reads.runOnScanThread(() -> checked(ids))
                    : CompletableFuture.completedFuture(ids))
        .thenApply(
            ids -> {
              LeaseLeasesResponse.Builder response =
                  LeaseLeasesResponse.newBuilder().setHeader(header());
              ids.forEach(id -> response.addLeases(LeaseStatus.newBuilder().setID(id)));
              return response.build();
            });
  }

  private List<Long> checked(List<Long> ids) {
    try (PublishedView view = caller.views().acquire()) {
      Permissions permissions = caller.permissions();
      permissions.requireUser();
      ids.forEach(id -> permissions.checkLeaseRead(id, view.view()));
      return ids;
    }
  }

  private ResponseHeader header() {
    return consensus.status().header(caller.views().state().revision());
  }
}
