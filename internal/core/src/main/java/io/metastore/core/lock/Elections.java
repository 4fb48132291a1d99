package io.metastore.core.lock;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.MetadataStore;
import io.metastore.core.message.CampaignRequest;
import io.metastore.core.message.CampaignResponse;
import io.metastore.core.message.LeaderKey;
import io.metastore.core.message.LeaderRequest;
import io.metastore.core.message.LeaderResponse;
import io.metastore.core.message.ProclaimRequest;
import io.metastore.core.message.ProclaimResponse;
import io.metastore.core.message.ResignRequest;
import io.metastore.core.message.ResignResponse;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.task.ScopeTimer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Elections for one caller. Source: etcd {@code server/etcdserver/api/v3election/election.go}.
 *
 * <p>Thread-safe; no method blocks.
 *
 * @param store acts with the caller's permissions
 * @param timer pauses between the attempts to give up a place
 * @param timeout longest time of each operation on the store; a campaign has no limit
 */
public record Elections(MetadataStore store, ScopeTimer timer, Duration timeout) {
  /**
   * Waits until the caller is elected. A caller that no longer waits completes the future itself,
   * which gives up its place, with the exception that {@link Locks#lock} describes.
   *
   * <p>The future fails with {@link ErrorCode#NOT_ELECTED} if the lease ends during the campaign,
   * or a client deletes the key. etcd elects such a candidate, whose key does not exist.
   */
  public CompletableFuture<CampaignResponse> campaign(CampaignRequest request) {
    LockQueue queue = queue(request.getName());
    return queue.contend(
        request.getLease(),
        request.getValue(),
        ErrorCode.NOT_ELECTED,
        turn ->
            CampaignResponse.newBuilder()
                // As in etcd, the header is that of the entry, not of the victory.
                .setHeader(turn.place().header())
                .setLeader(
                    LeaderKey.newBuilder()
                        .setName(request.getName())
                        .setKey(turn.place().key())
                        .setRev(turn.place().revision())
                        .setLease(turn.place().lease()))
                .build());
  }

  /** Changes the value of an elected leader, or of a candidate. */
  public CompletableFuture<ProclaimResponse> proclaim(ProclaimRequest request) {
    if (!request.hasLeader()) {
      return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.LEADER_KEY_MISSING));
    }
    LeaderKey leader = request.getLeader();
    return queue(leader.getName())
        .lease(leader.getLease())
        .thenCompose(lease -> proclaim(leader.getKey(), leader.getRev(), lease, request.getValue()))
        .thenApply(header -> ProclaimResponse.newBuilder().setHeader(header).build());
  }

  private CompletableFuture<ResponseHeader> proclaim(
      ByteString key, long revision, long lease, ByteString value) {
    return store
        .txn(LockQueue.ifHeld(key, revision, LockQueue.put(key, value, lease)), timeout)
        .thenApply(
            response -> {
              if (!response.getSucceeded()) {
                throw MetastoreException.of(ErrorCode.NOT_ELECTED);
              }
              return response.getHeader();
            });
  }

  /** Gives up the leadership, or a candidacy. It is no error if the caller has neither. */
  public CompletableFuture<ResignResponse> resign(ResignRequest request) {
    if (!request.hasLeader()) {
      return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.LEADER_KEY_MISSING));
    }
    ByteString key = request.getLeader().getKey();
    return store
        .txn(LockQueue.ifHeld(key, request.getLeader().getRev(), LockQueue.delete(key)), timeout)
        .thenApply(response -> ResignResponse.newBuilder().setHeader(response.getHeader()).build());
  }

  /**
   * Returns the elected leader. Fails with {@link ErrorCode#NO_ELECTED_LEADER} if there is none.
   */
  public CompletableFuture<LeaderResponse> leader(LeaderRequest request) {
    return store
        .range(queue(request.getName()).oldest(), timeout)
        .thenApply(
            found -> {
              if (found.getKvsCount() == 0) {
                throw MetastoreException.of(ErrorCode.NO_ELECTED_LEADER);
              }
              return LeaderResponse.newBuilder()
                  .setHeader(found.getHeader())
                  .setKv(found.getKvs(0))
                  .build();
            });
  }

  /** Returns the elected leaders and their proclamations, from the present leader on. */
  public Observation observe(LeaderRequest request) {
    return new Observation(queue(request.getName()));
  }

  private LockQueue queue(ByteString name) {
    return new LockQueue(store, timer, timeout, name);
  }
}
