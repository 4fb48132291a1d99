package io.metastore.transport.grpc;

import io.metastore.raft.transport.Frame;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.IncomingConnection;
import io.metastore.raft.transport.Misfits;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** Receiver of one {@link Exchange}, whose end is that of its connection. */
final class ExchangeService extends ServerCall.Listener<byte[]> {
  private final Greeting own;
  private final ServerCall<byte[], byte[]> call;
  private final IncomingConnection caller;
  // gRPC calls one method at a time.
  private boolean greeted;

  private ExchangeService(Greeting own, ServerCall<byte[], byte[]> call) {
    this.own = own;
    this.call = new SerializedCall<>(call);
    this.caller = GrpcNegotiator.connection(call);
  }

  /** Returns the service of a member. */
  static ServerServiceDefinition of(Greeting own) {
    return ServerServiceDefinition.builder(Exchange.SERVICE)
        .addMethod(
            Exchange.METHOD,
            (call, headers) -> {
              call.request(1);
              return new ExchangeService(own, call);
            })
        .build();
  }

  @Override
  public void onMessage(byte[] message) {
    try {
      if (greeted) {
        answer(Frame.decode(message));
      } else {
        greet(Exchange.greeting(message));
      }
      // Only now, so that flow control holds up a member that sends too fast.
      call.request(1);
    } catch (IOException e) {
      caller.refused(e);
      call.close(Status.PERMISSION_DENIED.withDescription(e.getMessage()), new Metadata());
    }
  }

  private void greet(Greeting from) throws ProtocolException {
    if (caller.isGreeted()) {
      throw Misfits.noMember();
    }
    try {
      caller.greeted(from);
      greeted = true;
    } finally {
      // A member of another cluster gets it too, and learns from it why it is refused.
      call.sendHeaders(new Metadata());
      call.sendMessage(Exchange.encode(own));
    }
  }

  private void answer(Frame request) throws ProtocolException {
    CompletableFuture<Frame> answer;
    try {
      answer = caller.answer(request);
    } catch (IllegalArgumentException e) {
      throw new ProtocolException("the other side sent an unknown kind of request");
    }
    var _ = answer.thenAccept(frame -> call.sendMessage(frame.encoded()));
  }

  @Override
  public void onHalfClose() {
    caller.close();
  }

  @Override
  public void onCancel() {
    caller.close();
  }

  @Override
  public void onComplete() {
    caller.close();
  }
}
