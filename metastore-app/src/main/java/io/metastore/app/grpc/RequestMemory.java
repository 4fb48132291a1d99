package io.metastore.app.grpc;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.memory.MemoryPool;
import io.metastore.api.memory.Reservation;
import io.metastore.core.fair.Flow;
import io.metastore.core.fair.Holdings;
import io.metastore.core.fair.Ticket;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.txn.Txns;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Memory of one call's input: the part of a request that has arrived, and then its message. Each
 * counts in its own pool for the caller, who leaves room as {@link Holdings} says. So a greedy
 * caller is refused before the others.
 *
 * <p>The event loop of the connection changes the sizes. Any thread may close it.
 */
final class RequestMemory extends ServerStreamTracer implements AutoCloseable {
  /** gRPC creates the tracer before the call, which finds it under this key. */
  static final Context.Key<RequestMemory> TRACER = Context.key("metastore-incoming");

  /** Memory of the objects for one operation of a transaction, and for its response. */
  private static final int OPERATION_BYTES = 512;

  /** Memory of the view that a write may hold for one operation that returns records. */
  private static final int VIEW_BYTES = 1024;

  private final Part arriving;
  private final Part message;
  private long arrivedBytes; // belongs to the event loop
  private boolean takesOneRequest; // set before the first request
  // Both are set before the first request. gRPC's health service sets neither.
  private Flow flow = Ticket.MEMBER.flow();
  private @Nullable Runnable refusal;
  private @Nullable Status undecoded; // belongs to the event loop

  RequestMemory(
      MemoryPool arriving, Holdings arrivingHeld, MemoryPool messages, Holdings messagesHeld) {
    this.arriving = new Part(arriving, arrivingHeld);
    this.message = new Part(messages, messagesHeld);
  }

  void belongTo(Flow caller, Runnable endOfCall) {
    flow = caller;
    refusal = endOfCall;
  }

  boolean hasCall() {
    return refusal != null;
  }

  /** Notes why a request of this call was not decoded. */
  void undecoded(Status reason) {
    undecoded = reason;
  }

  /** Returns why a request of this call was not decoded; null if all were. */
  @Nullable Status undecoded() {
    return undecoded;
  }

  /** Frees the last request of a stream, before the stream asks for the next one. */
  void freeMessage() {
    message.memory.resize(0);
    message.charge();
  }

  /** Returns the memory of the complete request. */
  Reservation message() {
    return message.memory;
  }

  @Override
  public Context filterContext(Context context) {
    return context.withValue(TRACER, this);
  }

  @Override
  public void serverCallStarted(ServerCallInfo<?, ?> call) {
    takesOneRequest = call.getMethodDescriptor().getType().clientSendsOneMessage();
  }

  /** A client can begin any number of requests. At the limit, one is refused when more arrives. */
  @Override
  public void inboundWireSize(long more) {
    arrivedBytes += more;
    if (!arriving.memory.tryResize(arrivedBytes)
        || !arriving.leavesRoom(arriving.memory.pool().reservationBytesMax())) {
      if (refusal != null) {
        refusal.run();
      }
      // gRPC would go on collecting the request until the refusal has left through the socket.
      throw new IncomingRequests.DiscardedRequest();
    }
  }

  /**
   * gRPC keeps the only request of a call undecoded until its client half-closes. So that request
   * counts until {@link #admit}. A request to the health service counts until its call ends.
   */
  @Override
  public void inboundMessageRead(int number, long wireBytes, long uncompressedBytes) {
    if (!takesOneRequest) {
      freeArrived();
    }
  }

  private void freeArrived() {
    arrivedBytes = 0;
    arriving.memory.resize(0);
    arriving.charge();
  }

  @Override
  public void streamClosed(Status status) {
    arriving.memory.close();
    arriving.charge();
  }

  /** Frees the message, which the store may keep for longer than its stream is open. */
  @Override
  public void close() {
    message.memory.close();
    message.charge();
  }

  /** Memory in one pool. */
  private final class Part {
    private final Reservation memory;
    private final Holdings holdings;
    private final AtomicLong charged = new AtomicLong();

    Part(MemoryPool pool, Holdings holdings) {
      this.memory = new Reservation(pool);
      this.holdings = holdings;
    }

    /**
     * Charges a reservation that has grown. Empties it instead if it takes the room of others.
     *
     * @param roomBytes use of the pool at which large requests of all callers are refused
     */
    boolean leavesRoom(long roomBytes) {
      if (memory.bytes() == 0) {
        return true;
      }
      // Only the caller's other requests count, so one request of any size is accepted.
      double spared =
          (double) holdings.spared(flow) - Math.ceil(Holdings.spared(charged.get(), charged.get()));
      // Half of the usual room, because a request without room fails instead of waiting.
      boolean fits = spared / 2 <= (double) Math.max(0, roomBytes - memory.pool().bytes());
      if (!fits) {
        memory.resize(0);
      }
      charge();
      return fits;
    }

    void charge() {
      // Repeats if another thread has closed a reservation meanwhile.
      for (long held = memory.bytes(); held != charged.get(); held = memory.bytes()) {
        holdings.add(flow, held - charged.getAndSet(held));
      }
    }
  }

  /** Reserves the memory of a complete request. Returns the reason to refuse it, or null. */
  @Nullable ErrorCode admit(MessageLite request) {
    freeArrived();
    MemoryPool pool = message.memory.pool();
    long objects =
        request instanceof TxnRequest txn
            ? objectBytes(txn, Txns.isReadOnly(txn) ? 0 : VIEW_BYTES)
            : listBytes((Message) request);
    if (request instanceof TxnRequest && objects > pool.bytesMax()) {
      return ErrorCode.TOO_MANY_OPS;
    }
    long bytes = request.getSerializedSize() + objects;
    return hold(message.memory, bytes) && message.leavesRoom(pool.bytesMax() / 2)
        ? null
        : ErrorCode.REQUEST_TOO_MANY_REQUESTS;
  }

  /**
   * Reserves a message instead of the previous one. Returns false if it does not fit. A message of
   * any size fits into an empty pool.
   */
  static boolean hold(Reservation memory, long bytes) {
    memory.resize(0);
    MemoryPool pool = memory.pool();
    // The log and the store make copies of a large write, so fewer of those may be under way.
    return (bytes <= Reservation.SMALL_BYTES_MAX || pool.bytes() < pool.bytesMax() / 2)
        && memory.tryResize(Math.min(bytes, pool.reservationBytesMax()));
  }

  /** Returns the memory of the items of all lists in a request. */
  private static long listBytes(Message request) {
    long sum = 0;
    for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
      if (field.isRepeated()) {
        sum += (long) request.getRepeatedFieldCount(field) * Decoding.itemBytes(field);
      } else if (field.getType() == FieldDescriptor.Type.MESSAGE && request.hasField(field)) {
        sum += listBytes((Message) request.getField(field));
      }
    }
    return sum;
  }

  private static long objectBytes(TxnRequest txn, int viewBytes) {
    return (long) txn.getCompareCount() * OPERATION_BYTES / 2
        + objectBytes(txn.getSuccessList(), viewBytes)
        + objectBytes(txn.getFailureList(), viewBytes);
  }

  private static long objectBytes(List<RequestOp> branch, int viewBytes) {
    long sum = (long) branch.size() * OPERATION_BYTES;
    for (RequestOp op : branch) {
      if (op.hasRequestTxn()) {
        sum += objectBytes(op.getRequestTxn(), viewBytes);
      } else if (op.hasRequestRange()
          || op.getRequestPut().getPrevKv()
          || op.getRequestDeleteRange().getPrevKv()) {
        sum += viewBytes;
      }
    }
    return sum;
  }
}
