package io.metastore.core.backup.send;

import io.metastore.backup.etcd.EtcdFileStream;
import io.metastore.core.message.SnapshotResponse;
import java.util.concurrent.CompletableFuture;

/**
 * Snapshot that is sent in pieces. Each piece is read when it is requested.
 *
 * <p>One thread at a time requests pieces. {@link #close} may be called by any thread at any time,
 * and must be called once the client has all pieces or has left.
 */
public interface SnapshotStream extends AutoCloseable {
  /**
   * Reads the next piece. Call it when the previous piece has arrived, and not after the last one.
   *
   * @return the piece; the first one may take as long as the store is large. {@link #isLast} tells
   *     the last one. Fails with a {@link io.metastore.api.error.MetastoreException}, or with a
   *     {@link io.metastore.api.storage.StorageException} if the store cannot be read, there is no
   *     room for temporary files, or the previous piece came over a minute ago
   */
  CompletableFuture<SnapshotResponse> next();

  /**
   * Returns true for the last piece. In etcd's format that is the hash of all others, and the only
   * one of its size; only that format has a version.
   */
  static boolean isLast(SnapshotResponse piece) {
    return piece.getRemainingBytes() == 0
        && (piece.getVersion().isEmpty() || piece.getBlob().size() == EtcdFileStream.HASH_BYTES);
  }

  /** Ends the snapshot. Does not block. Closing twice is harmless. */
  @Override
  void close();
}
