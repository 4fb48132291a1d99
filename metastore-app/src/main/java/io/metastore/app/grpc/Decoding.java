package io.metastore.app.grpc;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.memory.MemoryPool;
import io.metastore.api.memory.Reservation;
import io.metastore.core.message.TxnRequest;

/**
 * Memory of one request while it is decoded, from protobuf, JSON or a form.
 *
 * <p>Two bytes of a request can become a hundred bytes of objects. So a decoder announces its
 * buffers, and each item of a list, <b>before</b> it creates them. A request is refused as soon as
 * it exceeds a limit, or the memory that other requests leave. Once it is decoded, {@link
 * RequestMemory} counts it.
 *
 * <p>To be used by one thread.
 */
public final class Decoding implements AutoCloseable {
  /** Memory that an event loop may use without a reservation, so the usual request needs none. */
  static final int UNCOUNTED_BYTES = 256 << 10;

  /** Memory of a message or a string in a list, with the messages inside it that are in no list. */
  static final int OBJECT_BYTES = 256;

  /** Memory of a number in a list, with the copies of the growing array. */
  private static final int NUMBER_BYTES = 16;

  /** Even the smallest member decodes this much, which a piece of a migration may need. */
  private static final int ITEM_BYTES_MIN = 8 << 20;

  /** The store checks shorter lists, and so reports the same one of several errors as etcd. */
  private static final int CHECKED_LENGTH_MIN = 1024;

  private final RequestLimits limits;
  private final Reservation memory;
  private long bufferBytes;
  private long itemBytes;
  private long reservedBytes;

  /** Begins to decode a request. The caller must close the result. */
  public Decoding(RequestLimits limits) {
    this.limits = limits;
    this.memory = new Reservation(limits.messages());
  }

  /** Returns the memory of one item of a list. */
  static int itemBytes(FieldDescriptor list) {
    return list.isPackable() ? NUMBER_BYTES : OBJECT_BYTES;
  }

  /** Announces memory other than that of the items of lists. */
  public void addBuffers(long bytes) throws RefusedRequestException {
    bufferBytes += bytes;
    reserve();
  }

  /**
   * Announces one item of a list.
   *
   * @param length number of the list's items with this one
   */
  public void addItem(FieldDescriptor list, int length) throws RefusedRequestException {
    boolean ofTxn = list.getContainingType().equals(TxnRequest.getDescriptor());
    itemBytes += itemBytes(list);
    if (itemBytes > Math.max(ITEM_BYTES_MIN, limits.messages().bytesMax())
        || (ofTxn && length > Math.max(CHECKED_LENGTH_MIN, limits.txnOpsMax()))) {
      throw refusal(ofTxn ? ErrorCode.TOO_MANY_OPS : ErrorCode.REQUEST_TOO_LARGE);
    }
    reserve();
  }

  /** Reserves in steps. A request of any size fits into an empty pool. */
  private void reserve() throws RefusedRequestException {
    if (bufferBytes + itemBytes > reservedBytes + UNCOUNTED_BYTES) {
      MemoryPool pool = limits.messages();
      reservedBytes = bufferBytes + itemBytes;
      if (!memory.tryResize(Math.min(reservedBytes, pool.reservationBytesMax()))) {
        throw refusal(ErrorCode.REQUEST_TOO_MANY_REQUESTS);
      }
    }
  }

  private static RefusedRequestException refusal(ErrorCode reason) {
    return new RefusedRequestException(Statuses.of(reason));
  }

  @Override
  public void close() {
    memory.close();
  }
}
