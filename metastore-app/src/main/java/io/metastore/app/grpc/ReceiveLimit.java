package io.metastore.app.grpc;

import io.grpc.Status;
import io.metastore.api.memory.MemoryPool;

/**
 * Limit for the size of a request. A longer request is refused with the error text of grpc-go,
 * which etcd's clients know. The port's own limit is higher by {@link #ROOM_BYTES}. Above that,
 * grpc-java refuses a request before it is read, with an error text of its own.
 *
 * @param bytesMax size of the largest request
 * @param held memory of the messages of all calls
 */
record ReceiveLimit(int bytesMax, MemoryPool held) {
  /** As large as the flow control window, which a client may fill in any case. */
  static final int ROOM_BYTES = 4 << 20;

  /** Overhead of the encoding that is added to the operator's limit, as in etcd. */
  private static final int OVERHEAD_BYTES = 512 * 1024;

  static ReceiveLimit of(int requestBytesMax, MemoryPool held) {
    return new ReceiveLimit(requestBytesMax + OVERHEAD_BYTES, held);
  }

  static int portBytesMax(int requestBytesMax) {
    return requestBytesMax + OVERHEAD_BYTES + ROOM_BYTES;
  }

  boolean admits(int messageBytes) {
    return messageBytes <= bytesMax;
  }

  /** Returns the status of a request that is too long. */
  Status refusal(int messageBytes) {
    return Status.RESOURCE_EXHAUSTED.withDescription(
        "grpc: received message larger than max (" + messageBytes + " vs. " + bytesMax + ")");
  }
}
