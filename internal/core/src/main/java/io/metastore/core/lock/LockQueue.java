package io.metastore.core.lock;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.core.MetadataStore;
import io.metastore.core.auth.Identity;
import io.metastore.core.message.Compare;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseGrantResponse;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.task.Failures;
import io.metastore.core.task.ScopeTimer;
import io.metastore.protocol.logging.LogLine;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queue of the contenders for a lock or an election, in the order in which their keys were created.
 *
 * <p>Thread-safe; no method blocks.
 *
 * @param store acts with the caller's permissions
 * @param timer pauses between the attempts to give up a place
 * @param timeout longest time of each operation on the store; waiting for a turn has no limit
 * @param name common name of the contenders, without the slash after it
 */
record LockQueue(MetadataStore store, ScopeTimer timer, Duration timeout, ByteString name) {
  private static final Logger LOG = LoggerFactory.getLogger(LockQueue.class);

  /** TTL of the lease that a contender gets if it has none. Nobody renews it, as in etcd. */
  private static final long LEASE_SECONDS = 60;

  /** Together with the pauses, this outlasts an election, but not by much the lease above. */
  private static final int LEAVE_ATTEMPTS_MAX = 60;

  private static final Duration LEAVE_PAUSE = Duration.ofSeconds(1);

  private static final ByteString SLASH = ByteString.copyFromUtf8("/");
  private static final ByteString AFTER_SLASH = ByteString.copyFromUtf8("0");

  /**
   * Place of a contender.
   *
   * @param revision create revision of the key, which tells this place from a later one of the same
   *     lease
   * @param value value of the key when the place was taken, or found
   * @param header header of the response to the transaction that took the place
   */
  record Place(
      ByteString key, long revision, long lease, ByteString value, ResponseHeader header) {}

  /**
   * Turn of a contender.
   *
   * @param header header of the response that showed that no other contender is before this one
   */
  record Turn(Place place, ResponseHeader header) {}

  /**
   * Takes a place and waits for its turn. A caller that no longer waits completes the returned
   * future itself; the place is then given up.
   *
   * @param lease the contender's lease, 0 for a new one
   * @param entering takes the place for the lease
   * @param lost reason for the failure if the place ends while it waits, for example with its lease
   * @param response returns the response for the turn
   */
  <R> CompletableFuture<R> contend(
      long lease,
      Function<Long, CompletableFuture<Place>> entering,
      ErrorCode lost,
      Function<Turn, R> response) {
    CompletableFuture<R> result = new CompletableFuture<>();
    var unused =
        lease(lease)
            .thenCompose(entering)
            .thenCompose(
                place ->
                    awaitOlder(place, /* justEntered= */ true, lost, result)
                        .whenComplete(
                            (turn, failure) -> {
                              if (turn == null || !result.complete(response.apply(turn))) {
                                leave(place, 1);
                              }
                            }))
            .whenComplete(
                (turn, failure) -> {
                  if (failure != null) {
                    result.completeExceptionally(failure);
                  }
                });
    return result;
  }

  /** Returns a lease, which is a new one for 0. */
  CompletableFuture<Long> lease(long lease) {
    return lease == 0
        ? store
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build(), timeout)
            .thenApply(LeaseGrantResponse::getID)
        : CompletableFuture.completedFuture(lease);
  }

  /** Takes a place, or finds the one that the lease has already. */
  CompletableFuture<Place> enter(long lease, ByteString value) {
    // As in Go, a negative id is written with a minus sign.
    ByteString key = name.concat(SLASH).concat(ByteString.copyFromUtf8(Long.toString(lease, 16)));
    // A search for the oldest contender would hold up the apply thread. This branch never runs, but
    // it refuses a caller who may not read the queue.
    RequestOp.Builder mayRead = RequestOp.newBuilder();
    mayRead.getRequestTxnBuilder().addFailureBuilder().setRequestRange(oldest());
    TxnRequest request =
        TxnRequest.newBuilder()
            .addCompare(isCreatedAt(key, 0))
            .addSuccess(put(key, value, lease))
            .addFailure(
                RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)))
            .addFailure(mayRead)
            .build();
    return store
        .txn(request, timeout)
        .thenApply(
            response -> {
              long revision = response.getHeader().getRevision();
              ByteString found = value;
              if (!response.getSucceeded()) {
                KeyValue own = response.getResponses(0).getResponseRange().getKvs(0);
                revision = own.getCreateRevision();
                found = own.getValue();
              }

              return new Place(key, revision, lease, found, response.getHeader());
            });
  }

  /** Returns a request for the contender that has its turn. */
  RangeRequest oldest() {
    return contenders().setSortOrder(RangeRequest.SortOrder.ASCEND).build();
  }

  private RangeRequest.Builder contenders() {
    return RangeRequest.newBuilder()
        .setKey(name.concat(SLASH))
        .setRangeEnd(name.concat(AFTER_SLASH))
        .setSortTarget(RangeRequest.SortTarget.CREATE)
        .setLimit(1);
  }

  /** Waits until no older place is left. Each look shows this place and the next older one. */
  private CompletableFuture<Turn> awaitOlder(
      Place place, boolean justEntered, ErrorCode lost, CompletableFuture<?> result) {
    // This member has just applied the entry, so the first look needs no read index.
    RangeRequest own =
        RangeRequest.newBuilder()
            .setSerializable(justEntered)
            .setKey(place.key())
            .setKeysOnly(true)
            .build();
    RangeRequest older =
        contenders()
            .setSerializable(justEntered)
            .setSortOrder(RangeRequest.SortOrder.DESCEND)
            .setMaxCreateRevision(place.revision() - 1)
            .setKeysOnly(true)
            .build();
    TxnRequest look =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestRange(own))
            .addSuccess(RequestOp.newBuilder().setRequestRange(older))
            .build();
    return store
        .txn(look, timeout)
        .thenCompose(
            seen -> {
              if (!isHeld(place, seen.getResponses(0).getResponseRange())) {
                throw MetastoreException.of(lost);
              }
              RangeResponse before = seen.getResponses(1).getResponseRange();
              return before.getKvsCount() == 0
                  ? CompletableFuture.completedFuture(new Turn(place, seen.getHeader()))
                  : deletion(
                          place.key(),
                          before.getKvs(0).getKey(),
                          seen.getHeader().getRevision(),
                          result)
                      .thenCompose(
                          deleted -> awaitOlder(place, /* justEntered= */ false, lost, result));
            });
  }

  private static boolean isHeld(Place place, RangeResponse own) {
    return own.getKvsCount() == 1 && own.getKvs(0).getCreateRevision() == place.revision();
  }

  /** Waits until one of two keys is deleted, or the caller has completed the result. */
  private CompletableFuture<?> deletion(
      ByteString own, ByteString older, long seen, CompletableFuture<?> result) {
    KeyEvents events = KeyEvents.open(store, deletion(older, seen), deletion(own, seen));
    var unused = result.whenComplete((response, failure) -> events.close());
    return events.next().whenComplete((event, failure) -> events.close());
  }

  private static WatchCreateRequest deletion(ByteString key, long seen) {
    return WatchCreateRequest.newBuilder()
        .setKey(key)
        .setStartRevision(seen + 1)
        .addFilters(WatchCreateRequest.FilterType.NOPUT)
        .build();
  }

  /**
   * Gives up a place. The store acts for this process, which took the place: the caller's
   * permissions may have changed. A place that cannot be given up ends with its lease.
   */
  private void leave(Place place, int attempt) {
    var unused =
        store
            .as(Identity.TRUSTED)
            .txn(ifHeld(place.key(), place.revision(), delete(place.key())), timeout)
            .whenComplete(
                (left, failure) -> {
                  if (failure != null) {
                    leaveLater(place, attempt, failure);
                  }
                });
  }

  private void leaveLater(Place place, int attempt, Throwable failure) {
    if (attempt < LEAVE_ATTEMPTS_MAX && mayPass(failure)) {
      var unused =
          timer
              .delay(LEAVE_PAUSE)
              .whenComplete(
                  (paused, stopped) -> {
                    if (stopped == null) {
                      leave(place, attempt + 1);
                    } else {
                      keep(place, stopped);
                    }
                  });
    } else {
      keep(place, failure);
    }
  }

  private static void keep(Place place, Throwable failure) {
    LogLine.warn(LOG)
        .addKeyValue("key", place.key().toStringUtf8())
        .addKeyValue("lease", Long.toHexString(place.lease()))
        .addKeyValue("because", failure.getMessage())
        .log("cannot leave the queue of a lock or election; the key stays until its lease ends");
  }

  private static boolean mayPass(Throwable failure) {
    Throwable cause = Failures.cause(failure);
    return cause instanceof MetastoreException refused
        && !(cause instanceof RefusedException)
        && refused.code() != ErrorCode.STOPPED;
  }

  /** Returns a transaction that changes a place if its contender still has it. */
  static TxnRequest ifHeld(ByteString key, long revision, RequestOp change) {
    return TxnRequest.newBuilder()
        .addCompare(isCreatedAt(key, revision))
        .addSuccess(change)
        .build();
  }

  private static Compare isCreatedAt(ByteString key, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.CREATE)
        .setCreateRevision(revision)
        .build();
  }

  static RequestOp put(ByteString key, ByteString value, long lease) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease))
        .build();
  }

  static RequestOp delete(ByteString key) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key))
        .build();
  }
}
