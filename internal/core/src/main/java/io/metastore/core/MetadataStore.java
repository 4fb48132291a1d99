package io.metastore.core;

import io.metastore.core.auth.Identity;
import io.metastore.core.backup.send.SnapshotStream;
import io.metastore.core.fair.Ticket;
import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AlarmResponse;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.CompactionResponse;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.DeleteRangeResponse;
import io.metastore.core.message.DowngradeRequest;
import io.metastore.core.message.DowngradeResponse;
import io.metastore.core.message.HashKVRequest;
import io.metastore.core.message.HashKVResponse;
import io.metastore.core.message.HashRequest;
import io.metastore.core.message.HashResponse;
import io.metastore.core.message.KeySizesRequest;
import io.metastore.core.message.KeySizesResponse;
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
import io.metastore.core.message.MirrorCommand;
import io.metastore.core.message.MirrorStatus;
import io.metastore.core.message.OriginsRequest;
import io.metastore.core.message.OriginsResponse;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.QuotaListRequest;
import io.metastore.core.message.QuotaRemoveRequest;
import io.metastore.core.message.QuotaResponse;
import io.metastore.core.message.QuotaSetRequest;
import io.metastore.core.message.QuotaStatus;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.RevisionAtRequest;
import io.metastore.core.message.RevisionAtResponse;
import io.metastore.core.message.SnapshotRequest;
import io.metastore.core.message.StatusResponse;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import io.metastore.core.reply.OpenResponse;
import io.metastore.core.reply.ReplyReader;
import io.metastore.core.watch.WatchReceiver;
import io.metastore.core.watch.WatchStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Façade of a node: its complete API, in etcd's messages and without a transport. All front ends
 * call it.
 *
 * <p>Thread-safe. Calls do not block. The futures complete on threads of the node, which dependent
 * stages must not block either. They fail with a {@link io.metastore.api.error.MetastoreException}
 * whose code is that of etcd, never with anything else that a caller can cause. Responses have
 * complete headers. The front end checks the permissions for status, hashes, snapshots and watches;
 * this interface checks the others.
 */
public interface MetadataStore {
  /**
   * Returns the same store for one caller, whose permissions are checked at each call. Without this
   * method, the store acts for this process, which may do everything.
   */
  MetadataStore as(Identity caller);

  /** Returns the same store for one call, whose work waits and is charged with a ticket. */
  MetadataStore as(Identity caller, Ticket ticket);

  /**
   * Reads keys. Linearizable unless the request is serializable. A response above an eighth of the
   * member's memory is refused, here and for deletes and transactions, which are then not executed.
   */
  CompletableFuture<RangeResponse> range(RangeRequest request, Duration timeout);

  /**
   * Reads keys like {@link #range}, for a response of up to 2 GiB. A large response waits for its
   * place. The caller must close the response, or cancel the future.
   */
  CompletableFuture<OpenResponse<RangeResponse>> openRange(
      RangeRequest request, Duration timeout, ReplyReader reader);

  /** Writes a key like {@link #put}, with a response like that of {@link #openRange}. */
  CompletableFuture<OpenResponse<PutResponse>> openPut(
      PutRequest request, Duration timeout, ReplyReader reader);

  /** Deletes keys like {@link #deleteRange}, with a response like that of {@link #openRange}. */
  CompletableFuture<OpenResponse<DeleteRangeResponse>> openDeleteRange(
      DeleteRangeRequest request, Duration timeout, ReplyReader reader);

  /** Runs a transaction like {@link #txn}, with a response like that of {@link #openRange}. */
  CompletableFuture<OpenResponse<TxnResponse>> openTxn(
      TxnRequest request, Duration timeout, ReplyReader reader);

  /**
   * Writes one key. After {@link io.metastore.api.error.ErrorCode#TIMEOUT} the outcome is unknown:
   * the write may still happen.
   */
  CompletableFuture<PutResponse> put(PutRequest request, Duration timeout);

  /** Deletes keys in one revision. After a timeout the outcome is unknown, as for a put. */
  CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request, Duration timeout);

  /**
   * Runs a transaction. It goes through the log if one of its branches writes. After a timeout the
   * outcome is unknown, as for a put.
   */
  CompletableFuture<TxnResponse> txn(TxnRequest request, Duration timeout);

  /**
   * Opens a stream for watches. It ends with {@link io.metastore.api.error.ErrorCode#STOPPED} when
   * the node stops. A watch is cancelled as soon as the caller may not read its keys.
   */
  WatchStream watch(WatchReceiver receiver);

  /**
   * Reads keys in pieces that each take little memory, whatever the size of the range. Linearizable
   * unless the request is serializable. A sorted stream ends if its reader stops reading.
   *
   * @return the result, of which nothing has been read yet
   */
  KeyStream rangeStream(RangeRequest request, ReplyReader reader);

  /**
   * Makes older revisions unreadable. If the request is {@code physical}, the future also waits
   * until this member has removed them, which may take long.
   */
  CompletableFuture<CompactionResponse> compact(CompactionRequest request, Duration timeout);

  /**
   * Erases compacted data from this member's store, which may take longer than the timeout. Needs
   * no leader, and checks no permission.
   *
   * @param impatience when it completes, a member that is not at its quota answers, and goes on in
   *     the background
   */
  CompletableFuture<Void> defragment(Duration timeout, CompletableFuture<Void> impatience);

  /** Lists, raises or disarms alarms. */
  CompletableFuture<AlarmResponse> alarm(AlarmRequest request, Duration timeout);

  /** Returns the alarms as this member knows them. Needs no leader. */
  List<AlarmMember> alarms();

  /** Hashes this member's history up to a revision. Needs no leader. */
  CompletableFuture<HashKVResponse> hashKv(HashKVRequest request, Duration timeout);

  /** Hashes all replicated state of this member. Needs no leader. */
  CompletableFuture<HashResponse> hash(HashRequest request, Duration timeout);

  /**
   * Opens a snapshot of this member's newest state, in the format of etcd's file unless the request
   * says otherwise. Needs no leader.
   */
  SnapshotStream snapshot(SnapshotRequest request);

  /**
   * Writes a snapshot of this member's newest state to a stream, in MetaStore's format. Old data
   * stay on the disk until that is done, so the stream should lead to a file and not to a client.
   * Needs no leader.
   *
   * @return completes when everything is written. The stream stays open
   */
  CompletableFuture<Void> writeSnapshot(OutputStream out);

  /**
   * Grants a lease. With the id 0 this member chooses one; a TTL that is too short is raised. After
   * a timeout the lease may exist.
   */
  CompletableFuture<LeaseGrantResponse> leaseGrant(LeaseGrantRequest request, Duration timeout);

  /**
   * Revokes a lease and deletes its keys, in one revision. After a timeout the outcome is unknown.
   */
  CompletableFuture<LeaseRevokeResponse> leaseRevoke(LeaseRevokeRequest request, Duration timeout);

  /**
   * Renews a lease. The TTL in the response is 0 if there is no such lease. For a lease that has
   * expired, the response waits until the lease is revoked, and then has a TTL of 0 too.
   */
  CompletableFuture<LeaseKeepAliveResponse> leaseKeepAlive(
      LeaseKeepAliveRequest request, Duration timeout);

  /**
   * Returns the time left of a lease, and its keys if requested. The TTL in the response is -1 if
   * there is no such lease.
   */
  CompletableFuture<LeaseTimeToLiveResponse> leaseTimeToLive(
      LeaseTimeToLiveRequest request, Duration timeout);

  /** Returns all leases, in the order in which they end. */
  CompletableFuture<LeaseLeasesResponse> leaseLeases(LeaseLeasesRequest request, Duration timeout);

  /**
   * Checks, announces or cancels a downgrade of the cluster to etcd's minor version before the
   * present one. This changes the response to {@code Status} and nothing else, because the data has
   * the same format in all versions of etcd's API.
   */
  CompletableFuture<DowngradeResponse> downgrade(DowngradeRequest request, Duration timeout);

  /**
   * Makes the cluster a mirror of another one, or changes it as one. A command without a change
   * returns the state. After a timeout the same command may be sent again: it is executed once.
   */
  CompletableFuture<MirrorStatus> mirror(MirrorCommand command, Duration timeout);

  /**
   * Sets the quota of a prefix. The response waits up to two seconds for the count of its use, and
   * so does the response to a compaction.
   */
  CompletableFuture<QuotaResponse> quotaSet(QuotaSetRequest request, Duration timeout);

  /** Removes the quota of a prefix. The response has that quota, if there was one. */
  CompletableFuture<QuotaResponse> quotaRemove(QuotaRemoveRequest request, Duration timeout);

  /** Returns the quotas under which the caller may read or write a key. Linearizable. */
  CompletableFuture<QuotaResponse> quotaList(QuotaListRequest request, Duration timeout);

  /** Returns all quotas as this member knows them. Needs no leader, and checks no permission. */
  List<QuotaStatus> quotas();

  /** Returns this member's own state. Needs no leader. */
  StatusResponse status();

  /** Returns the largest number of conditions, or of operations in a branch, of a transaction. */
  int txnOpsMax();

  /** Returns when and by whom keys were changed. Linearizable. */
  CompletableFuture<OriginsResponse> origins(OriginsRequest request, Duration timeout);

  /** Returns the revision that the store had at a time. Linearizable. */
  CompletableFuture<RevisionAtResponse> revisionAt(RevisionAtRequest request, Duration timeout);

  /** Returns a page of the sizes of keys and their history. */
  CompletableFuture<KeySizesResponse> keySizes(KeySizesRequest request, Duration timeout);
}
