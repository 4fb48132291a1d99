package io.metastore.app.grpc;

import io.grpc.Status;
import io.metastore.api.memory.MemoryPool;

/**
 * Limits of one request, on every way into the client port. A {@link Decoding} applies them before
 * the request has become objects.
 *
 * @param bytesMax size of the longest message
 * @param txnOpsMax largest number of conditions, or of operations in a branch
 * @param messages heap of all requests
 */
public record RequestLimits(int bytesMax, int txnOpsMax, MemoryPool messages) {
  /** Returns grpc-go's status for a message that is too long, which etcd's clients know. */
  public Status tooLong(int messageBytes) {
    return Status.RESOURCE_EXHAUSTED.withDescription(
        "grpc: received message larger than max (" + messageBytes + " vs. " + bytesMax + ")");
  }
}
