package io.metastore.core.lock;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.core.MetadataStore;
import io.metastore.core.auth.Identity;
import io.metastore.core.message.Compare;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseGrantResponse;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.core.task.Failures;
import io.metastore.core.task.ScopeTimer;
import io.metastore.protocol.logging.LogLine;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queue of the contenders for a lock or an election, in the order in which their keys were created.
 *
 * <p>Calls with the same lease share one key, and a retry may overtake the call that it repeats. So
 * each call writes the key, and gives the place up only if no other call has written it since. A
 * call that has not created the key never gives up the first place, because an earlier call may
 * have reported that turn to its client. So the first place stays if two calls have written the key
 * and both are abandoned: neither can know that the other has reported nothing.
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
   * @param header header of the response to the transaction in which this call wrote the key
   */
  record Place(ByteString key, long revision, long lease, ResponseHeader header) {}

  /**
   * Turn of a contender.
   *
   * @param header header of the response that showed that no other contender is before this one
   */
  record Turn(Place place, ResponseHeader header) {}

  /**
   * Takes a place and waits for its turn. A caller that no longer waits completes the returned
   * future itself; the place is then given up, unless another call may rely on it.
   *
   * @param lease the contender's lease, 0 for a new one
   * @param value value of the key; null to keep that of an existing key
   * @param lost reason for the failure if the place ends while it waits, for example with its lease
   * @param response returns the response for the turn
   */
  <R> CompletableFuture<R> contend(
      long lease, @Nullable ByteString value, ErrorCode lost, Function<Turn, R> response) {
    CompletableFuture<R> result = new CompletableFuture<>();
    var _ =
        lease(lease)
            .thenCompose(id -> enter(id, value))
            .thenCompose(new Call<>(this, value, lost, response, result)::await)
            .whenComplete(
                (turn, failure) -> {
                  if (failure != null) {
                    result.completeExceptionally(failure);
                  }
                });
    return result;
  }

  /** Call of {@link #contend}. */
  private record Call<R>(
      LockQueue queue,
      @Nullable ByteString value,
      ErrorCode lost,
      Function<Turn, R> response,
      CompletableFuture<R> result) {
    CompletableFuture<Void> await(Place place) {
      return queue
          .awaitOlder(place, place.header().getRevision(), /* justEntered= */ true, lost, result)
          .whenComplete(
              (turn, failure) -> {
                if (failure != null
                    || (turn.isPresent() && !result.complete(response.apply(turn.get())))) {
                  queue.leave(place, 1);
                }
              })
          .thenCompose(turn -> turn.isPresent() ? CompletableFuture.allOf() : enterAgain(place));
    }

    private CompletableFuture<Void> enterAgain(Place former) {
      return queue
          .enter(former.lease(), value)
          .exceptionallyCompose(
              failure ->
                  CompletableFuture.failedFuture(
                      Failures.cause(failure) instanceof MetastoreException refused
                              && refused.code() == ErrorCode.LEASE_NOT_FOUND
                          ? MetastoreException.of(lost)
                          : failure))
          .thenCompose(this::await);
    }
  }

  /** Returns a lease, which is a new one for 0. */
  CompletableFuture<Long> lease(long lease) {
    return lease == 0
        ? store
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build(), timeout)
            .thenApply(LeaseGrantResponse::getID)
        : CompletableFuture.completedFuture(lease);
  }

  /** Takes a new place, or reuses the one that the lease has already. */
  private CompletableFuture<Place> enter(long lease, @Nullable ByteString value) {
    // As in Go, a negative id is written with a minus sign.
    ByteString key = name.concat(SLASH).concat(ByteString.copyFromUtf8(Long.toString(lease, 16)));
    // A search for the oldest contender would hold up the apply thread. This branch never runs, but
    // it refuses a caller who may not read the queue.
    RequestOp.Builder mayRead = RequestOp.newBuilder();
    mayRead.getRequestTxnBuilder().addFailureBuilder().setRequestRange(oldest());
    RequestOp create = put(key, value == null ? ByteString.EMPTY : value, lease);
    RequestOp.Builder reuse = create.toBuilder();
    reuse.getRequestPutBuilder().setIgnoreValue(value == null).setPrevKv(true);
    TxnRequest request =
        TxnRequest.newBuilder()
            .addCompare(isCreatedAt(key, 0))
            .addSuccess(create)
            .addFailure(reuse)
            .addFailure(mayRead)
            .build();
    return store
        .txn(request, timeout)
        .thenApply(
            response -> {
              long revision =
                  response.getSucceeded()
                      ? response.getHeader().getRevision()
                      : response.getResponses(0).getResponsePut().getPrevKv().getCreateRevision();
              return new Place(key, revision, lease, response.getHeader());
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

  /**
   * Waits until no older place is left. Each look shows this place and the next older one.
   *
   * @param held last revision at which the place is known to have existed
   * @return empty if the place is gone, and the caller must take a new one
   */
  private CompletableFuture<Optional<Turn>> awaitOlder(
      Place place, long held, boolean justEntered, ErrorCode lost, CompletableFuture<?> result) {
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
                return first(result, deletion(place.key(), held).setPrevKv(true).build())
                    .thenApply(
                        deleted -> {
                          if (hasEnded(place, deleted)) {
                            throw MetastoreException.of(lost);
                          }
                          return Optional.empty();
                        });
              }
              RangeResponse before = seen.getResponses(1).getResponseRange();
              if (before.getKvsCount() == 0) {
                return CompletableFuture.completedFuture(
                    Optional.of(new Turn(place, seen.getHeader())));
              }
              long now = seen.getHeader().getRevision();
              return first(
                      result,
                      deletion(before.getKvs(0).getKey(), now).build(),
                      deletion(place.key(), now).build())
                  .thenCompose(
                      deleted -> awaitOlder(place, now, /* justEntered= */ false, lost, result));
            });
  }

  /**
   * Returns true if the key was deleted as this call had written it: by a client, or with its
   * lease. Otherwise another call has reused the place and may have given it up, or the history
   * that would tell is compacted. A new attempt to enter then shows whether the lease lives.
   */
  private static boolean hasEnded(Place place, WatchResponse deleted) {
    return deleted.getEventsCount() > 0
        && deleted.getEvents(0).getPrevKv().getModRevision() == place.header().getRevision();
  }

  private static boolean isHeld(Place place, RangeResponse own) {
    return own.getKvsCount() == 1 && own.getKvs(0).getCreateRevision() == place.revision();
  }

  /** Waits for the first event of some watches, or until the caller has completed the result. */
  private CompletableFuture<WatchResponse> first(
      CompletableFuture<?> result, WatchCreateRequest... watches) {
    KeyEvents events = KeyEvents.open(store, watches);
    var _ = result.whenComplete((response, failure) -> events.close());
    return events.next().whenComplete((event, failure) -> events.close());
  }

  private static WatchCreateRequest.Builder deletion(ByteString key, long seen) {
    return WatchCreateRequest.newBuilder()
        .setKey(key)
        .setStartRevision(seen + 1)
        .addFilters(WatchCreateRequest.FilterType.NOPUT);
  }

  /**
   * Gives up a place. The store acts for this process, which took the place: the caller's
   * permissions may have changed. A place that cannot be given up ends with its lease.
   */
  private void leave(Place place, int attempt) {
    var _ =
        store
            .as(Identity.TRUSTED)
            .txn(undoing(place), timeout)
            .whenComplete(
                (left, failure) -> {
                  if (failure != null) {
                    leaveLater(place, attempt, failure);
                  }
                });
  }

  /** Returns a transaction that deletes a place, unless another call may rely on it. */
  private TxnRequest undoing(Place place) {
    long written = place.header().getRevision();
    TxnRequest.Builder ifUnchanged = TxnRequest.newBuilder();
    ifUnchanged
        .addCompareBuilder()
        .setKey(place.key())
        .setTarget(Compare.CompareTarget.MOD)
        .setModRevision(written);
    if (written == place.revision()) {
      return ifUnchanged.addSuccess(delete(place.key())).build();
    }
    Compare.Builder noneIsOlder =
        isCreatedAt(name.concat(SLASH), place.revision() - 1).toBuilder()
            .setRangeEnd(name.concat(AFTER_SLASH))
            .setResult(Compare.CompareResult.GREATER);
    ifUnchanged
        .addSuccessBuilder()
        .getRequestTxnBuilder()
        .addCompare(noneIsOlder)
        .addFailure(delete(place.key()));
    return ifUnchanged.build();
  }

  private void leaveLater(Place place, int attempt, Throwable failure) {
    if (attempt < LEAVE_ATTEMPTS_MAX && mayPass(failure)) {
      var _ =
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
