package io.metastore.api.blob;

import io.metastore.api.storage.StorageEngine;
import java.util.concurrent.CompletableFuture;

/**
 * Engine that can keep large values in files of their own, which releases before 0.8.0 cannot use.
 * Threads and errors are those of {@link StorageEngine}.
 */
public interface BlobFileEngine extends StorageEngine {
  /**
   * Lets the engine write blob files from now on, also after a restart. Earlier releases then
   * refuse the store. A second call does nothing.
   */
  void allowBlobFiles();

  /** Sets the limits near which the engine frees space sooner. It does not block. */
  void limitSpace(SpaceLimits limits);

  /**
   * Works like {@link #reclaimSpace}.
   *
   * @return completes with false if removed data may remain that no open view needs
   */
  CompletableFuture<Boolean> erase();

  @Override
  default CompletableFuture<Void> reclaimSpace() {
    return erase().thenAccept(_ -> {});
  }

  /** Returns the part of the total size that removed values still take in blob files. */
  long blobGarbageBytes();

  /** Returns true if a blob file is missing or has the wrong length. It reads no file. */
  boolean lacksBlobs();
}
