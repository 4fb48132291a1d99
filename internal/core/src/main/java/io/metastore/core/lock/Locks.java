package io.metastore.core.lock;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.MetadataStore;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.LockRequest;
import io.metastore.core.message.LockResponse;
import io.metastore.core.message.UnlockRequest;
import io.metastore.core.message.UnlockResponse;
import io.metastore.core.task.ScopeTimer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Locks for one caller. Source: etcd {@code server/etcdserver/api/v3lock/lock.go}.
 *
 * <p>Thread-safe; no method blocks.
 *
 * @param store acts with the caller's permissions
 * @param timer pauses between the attempts to give up a place
 * @param timeout longest time of each operation on the store; waiting for a lock has no limit
 */
public record Locks(MetadataStore store, ScopeTimer timer, Duration timeout) {
  /**
   * Waits for a lock. It is held until the key in the response is deleted, at the latest when the
   * lease ends; a lease that has the lock already gets the same key again.
   *
   * <p>A caller that no longer waits completes the future itself, which gives up its place. The
   * exception is a lease that is first in the queue, and with which another call was made: that
   * call may have returned the lock. The lease then keeps the lock until {@link #unlock} or its own
   * end, even if no call has returned it.
   *
   * <p>The future fails with {@link ErrorCode#SESSION_EXPIRED} if the lease ends during the wait,
   * or a client deletes the key.
   */
  public CompletableFuture<LockResponse> lock(LockRequest request) {
    LockQueue queue = new LockQueue(store, timer, timeout, request.getName());
    return queue.contend(
        request.getLease(),
        /* value= */ null,
        ErrorCode.SESSION_EXPIRED,
        turn ->
            LockResponse.newBuilder().setHeader(turn.header()).setKey(turn.place().key()).build());
  }

  /** Gives up a lock by its key. An unknown key is no error. */
  public CompletableFuture<UnlockResponse> unlock(UnlockRequest request) {
    return store
        .deleteRange(DeleteRangeRequest.newBuilder().setKey(request.getKey()).build(), timeout)
        .thenApply(deleted -> UnlockResponse.newBuilder().setHeader(deleted.getHeader()).build());
  }
}
