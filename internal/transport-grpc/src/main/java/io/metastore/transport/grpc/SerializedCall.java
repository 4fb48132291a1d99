package io.metastore.transport.grpc;

import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Call to the peer port that any thread may answer or close. It drops what comes after its end, and
 * ends the connection if the other member does not read its answers.
 */
final class SerializedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
  /** The same as for a connection of the built-in transport. */
  private static final long UNSENT_BYTES_MAX = 64L << 20;

  /** Memory of a waiting answer besides its bytes, and of a whole reply of Ratis. */
  private static final int ANSWER_BYTES = 1 << 10;

  private final Object lock = new Object();
  // Guarded by lock.
  private boolean closed;
  private long unsentBytes;

  SerializedCall(ServerCall<Q, A> call) {
    super(call);
  }

  @Override
  public void sendHeaders(Metadata headers) {
    whileOpen(() -> super.sendHeaders(headers));
  }

  @Override
  public void sendMessage(A answer) {
    whileOpen(
        () -> {
          long size = ANSWER_BYTES + (answer instanceof byte[] bytes ? bytes.length : 0L);
          unsentBytes = isReady() ? 0 : unsentBytes + size;
          if (unsentBytes > UNSENT_BYTES_MAX) {
            closed = true;
            GrpcNegotiator.connection(this).close();
          } else {
            super.sendMessage(answer);
          }
        });
  }

  /** Closes the call without the trailers, into which Ratis serialises its exceptions. */
  @Override
  public void close(Status status, Metadata trailers) {
    whileOpen(
        () -> {
          closed = true;
          super.close(status, new Metadata());
        });
  }

  private void whileOpen(Runnable step) {
    synchronized (lock) {
      if (!closed && !isCancelled()) {
        step.run();
      }
    }
  }
}
