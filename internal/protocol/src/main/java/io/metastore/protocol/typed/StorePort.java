package io.metastore.protocol.typed;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.CompactionResponse;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.DeleteRangeResponse;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseGrantResponse;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.LeaseKeepAliveResponse;
import io.metastore.core.message.LeaseLeasesRequest;
import io.metastore.core.message.LeaseLeasesResponse;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.LeaseRevokeResponse;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.core.message.LeaseTimeToLiveResponse;
import io.metastore.core.message.OriginsRequest;
import io.metastore.core.message.OriginsResponse;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.RevisionAtRequest;
import io.metastore.core.message.RevisionAtResponse;
import io.metastore.core.message.StatusResponse;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Port between the typed API and a store that answers etcd's requests: a node in this JVM, or
 * servers over a network.
 *
 * <p>Thread-safe; no method blocks. Every future completes within the timeout. It fails with a
 * {@link io.metastore.api.error.MetastoreException}, or with a failure that no request can cause,
 * such as a {@link io.metastore.api.storage.StorageException}.
 */
public interface StorePort {
  /** Reads keys. */
  CompletableFuture<RangeResponse> range(RangeRequest request, Duration timeout);

  /**
   * Reads keys in key order, piece by piece. A piece is a few MiB at most, or one entry that is
   * larger.
   *
   * @param request without another order and without filters by revision
   * @param timeout time limit for each piece
   */
  RangePieces rangeStream(RangeRequest request, Duration timeout);

  /** Writes a key. */
  CompletableFuture<PutResponse> put(PutRequest request, Duration timeout);

  /** Deletes keys. */
  CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request, Duration timeout);

  /** Runs a transaction. */
  CompletableFuture<TxnResponse> txn(TxnRequest request, Duration timeout);

  /** Discards the history before a revision. */
  CompletableFuture<CompactionResponse> compact(CompactionRequest request, Duration timeout);

  /** Grants a lease. */
  CompletableFuture<LeaseGrantResponse> leaseGrant(LeaseGrantRequest request, Duration timeout);

  /** Revokes a lease. */
  CompletableFuture<LeaseRevokeResponse> leaseRevoke(LeaseRevokeRequest request, Duration timeout);

  /** Renews a lease once. */
  CompletableFuture<LeaseKeepAliveResponse> leaseKeepAlive(
      LeaseKeepAliveRequest request, Duration timeout);

  /** Returns the time left of a lease, and its keys. */
  CompletableFuture<LeaseTimeToLiveResponse> leaseTimeToLive(
      LeaseTimeToLiveRequest request, Duration timeout);

  /** Returns the ids of all leases. */
  CompletableFuture<LeaseLeasesResponse> leaseLeases(LeaseLeasesRequest request, Duration timeout);

  /** Returns the state of the member that answers. */
  CompletableFuture<StatusResponse> status(Duration timeout);

  /**
   * Opens a stream for one watch. The stream resumes by itself after a lost connection; its
   * receiver does not notice.
   */
  WatchFeed watch(WatchSink receiver);

  /** Returns true for a replica in this JVM. */
  default boolean isLocalCopy() {
    return false;
  }

  /** Returns the port for the administration. The default refuses. */
  default AdminPort admin() {
    throw MetastoreException.of(ErrorCode.NOT_CAPABLE);
  }

  /** Returns when and by whom keys were changed. Linearizable. The default refuses. */
  default CompletableFuture<OriginsResponse> origins(OriginsRequest request, Duration timeout) {
    return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.NOT_CAPABLE));
  }

  /** Returns the revision that the store had at a time. Linearizable. The default refuses. */
  default CompletableFuture<RevisionAtResponse> revisionAt(
      RevisionAtRequest request, Duration timeout) {
    return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.NOT_CAPABLE));
  }
}
