package io.metastore.app.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.memory.Reservation;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.metrics.CallMetrics;
import io.metastore.core.auth.Identity;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Call that answers one request with a stream of responses, or with one response after a long wait.
 * It reads the next response from the source only after the client has received the last one, so
 * that a slow client costs the memory of one response and no thread. The threads that complete the
 * source's futures send the responses, one at a time.
 */
final class ServerStreamMethod<Q extends MessageLite, R extends MessageLite>
    extends ServedCall<Q, R> {
  /** Source of the responses of one call, read one at a time. */
  @FunctionalInterface
  interface Source<R> {
    /**
     * Starts to read the next response; must not block. It may ask for room after its wait, and
     * return an empty message if there is none. An empty message is not sent.
     */
    CompletableFuture<R> next(BooleanSupplier hasRoom);

    /** Returns the memory that the source holds between a response and the next read. */
    default int heldBytes(R response) {
      return 0;
    }

    /** Called when the call has ended, also while a response is being read; must not block. */
    default void close() {}
  }

  /** Opener of the source of a call. */
  @FunctionalInterface
  interface Opener<Q, R> {
    Source<R> open(Identity caller, ServedCall<?, ?> call, Q request);
  }

  private final Opener<Q, R> opener;
  private final Predicate<R> last;
  private final Reservation responseMemory = new Reservation(input.message().pool());
  // Only a list is timed, and finished at a stop. The other calls take long on purpose.
  private final boolean list = name.equals(KVGrpc.getRangeStreamMethod().getFullMethodName());
  private volatile @Nullable CallAudit audit; // set once, when the request is complete
  private volatile boolean timed; // set like audit
  // The latest admission or read. It keeps the request until it is done, also after a cancel.
  private volatile CompletableFuture<?> work = CompletableFuture.allOf();
  // Guarded by lock, as are the fields below. Set when the request is complete.
  private @Nullable Source<R> source;
  // Response whose room was taken by other streams while it was read.
  private @Nullable R unsent;
  private boolean reading;

  /**
   * Creates a call.
   *
   * @param opener opens its source; must not block
   * @param last true for its last response
   */
  ServerStreamMethod(
      Methods methods,
      CallMetrics.Method counters,
      ServerCall<Q, R> call,
      Metadata headers,
      Opener<Q, R> opener,
      Predicate<R> last) {
    super(
        methods,
        counters,
        call,
        headers,
        !call.getMethodDescriptor().getType().serverSendsOneMessage());
    this.opener = opener;
    this.last = last;
  }

  @Override
  void accept() {
    if (addToOpenStreams()) {
      super.accept();
    }
  }

  @Override
  public boolean endsAtStop() {
    return !list;
  }

  @Override
  void execute(Q message) {
    if (list) {
      meter.started(message);
      timed = true;
    } else {
      meter.received(message);
    }
    audit = audit(headers, message);
    CompletableFuture<Identity> identified =
        methods
            .callers()
            .admit(this, deadline)
            .thenCompose(
                admitted ->
                    methods.callers().identifyForStream(call.getAttributes(), headers, meter));
    work = identified;
    var _ =
        identified
            .thenAccept(caller -> open(caller, message))
            .whenComplete(
                (opened, failure) -> {
                  if (failure != null) {
                    fail(failure);
                  }
                });
  }

  private void open(Identity caller, Q message) {
    if (audit != null) {
      audit.identified(caller);
    }
    if (hasEnded()) {
      return; // either side has ended the call while it waited
    }
    Source<R> opened = opener.open(caller, this, message);
    boolean late;
    lock.lock();
    try {
      late = hasEnded();
      source = late ? null : opened;
    } finally {
      lock.unlock();
    }
    if (late) {
      opened.close();
    } else {
      ready();
    }
  }

  /** Reads and sends responses while the client is ready to receive them. */
  @Override
  void ready() {
    while (true) {
      Source<R> from = beginRead();
      if (from == null) {
        return;
      }
      CompletableFuture<R> next = from.next(call::isReady);
      work = next.thenRun(() -> {}); // does not keep the response
      if (!next.isDone()) {
        var _ =
            next.whenComplete(
                (message, failure) -> {
                  send(message, failure);
                  ready();
                });
        return;
      }
      // Completed already. This is a loop because a chain of callbacks would grow the stack.
      var _ = next.whenComplete(this::send);
    }
  }

  private @Nullable Source<R> beginRead() {
    lock.lock();
    try {
      if (source == null || hasEnded() || reading || !call.isReady()) {
        return null;
      }
      reading = true;
      R waiting = unsent;
      unsent = null;
      return waiting == null ? source : room -> CompletableFuture.completedFuture(waiting);
    } finally {
      lock.unlock();
    }
  }

  private void send(@Nullable R message, @Nullable Throwable failure) {
    if (message == null) {
      fail(failure);
      return;
    }
    Status outcome;
    lock.lock();
    try {
      outcome = hasEnded() || message.getSerializedSize() == 0 ? null : sendOrKeep(message);
      // Another thread may pump before the call has ended, and must not read past the end.
      reading = outcome != null;
    } finally {
      lock.unlock();
    }
    if (outcome != null) {
      endAfterWriting(outcome);
    }
  }

  /** Returns the status that ends the call; null if it goes on. The caller holds the lock. */
  private @Nullable Status sendOrKeep(R message) {
    if (!call.isReady()) {
      unsent = message;
      return hold(message.getSerializedSize());
    }
    if (timed) {
      meter.answeredInPart(message.getSerializedSize());
    } else {
      meter.sent(message);
    }
    write(message);
    return last.test(message) ? Status.OK : hold(Objects.requireNonNull(source).heldBytes(message));
  }

  private @Nullable Status hold(int bytes) {
    return RequestMemory.hold(responseMemory, bytes)
        ? null
        : Statuses.of(ErrorCode.REQUEST_TOO_MANY_REQUESTS);
  }

  @Override
  void ended(Status status) {
    Source<R> from;
    lock.lock();
    try {
      unsent = null;
      from = source;
    } finally {
      lock.unlock();
    }
    var _ = work.whenComplete((done, failure) -> input.close());
    responseMemory.close();
    meter.left();
    if (timed) {
      meter.answered(0);
      meter.ended();
    }
    if (from != null) {
      from.close();
    }
    if (audit != null) {
      audit.ended(status);
    }
  }
}
