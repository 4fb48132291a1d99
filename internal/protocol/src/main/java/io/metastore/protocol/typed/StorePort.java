package io.metastore.protocol.typed;

import com.google.protobuf.Message;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.RangeRequest;
import io.metastore.protocol.Call;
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
  /** Sends a request. */
  <Q extends Message, R extends Message> CompletableFuture<R> call(
      Call<Q, R> call, Q request, Duration timeout);

  /**
   * Reads keys in key order, piece by piece. A piece is a few MiB at most, or one entry that is
   * larger.
   *
   * @param request without another order and without filters by revision
   * @param timeout time limit for each piece
   */
  RangePieces rangeStream(RangeRequest request, Duration timeout);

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
}
