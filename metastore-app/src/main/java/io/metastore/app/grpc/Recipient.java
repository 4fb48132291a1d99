package io.metastore.app.grpc;

import io.grpc.ServerCall;
import io.metastore.app.account.Account;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.http.Outlet;
import io.metastore.core.reply.ReplyReader;
import io.metastore.protocol.logging.LogLine;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Client of one call, as the taker of its responses. Thread-safe. */
final class Recipient implements ReplyReader {
  private static final Logger LOG = LoggerFactory.getLogger(Recipient.class);

  private final String method;
  private final Account account;
  private final @Nullable Outlet outlet;
  private final AtomicLong heldBytes = new AtomicLong();

  /** Creates the recipient of the call that is starting on this thread. */
  Recipient(ServerCall<?, ?> call, Account account) {
    Supplier<Outlet> source = call.getAttributes().get(Outlet.KEY);
    this.method = call.getMethodDescriptor().getFullMethodName();
    this.account = account;
    this.outlet = source == null ? null : source.get();
  }

  /** Returns true if a client may repeat a call of this method whose response was broken off. */
  static boolean mayRepeat(String method) {
    return method.equals(KVGrpc.getRangeMethod().getFullMethodName());
  }

  @Override
  public Account caller() {
    return account;
  }

  @Override
  public boolean isStalled() {
    return outlet == null || outlet.isStalled();
  }

  /** Sets the memory that the call's responses hold, in the caller's account. */
  void hold(long bytes) {
    long more = bytes - heldBytes.getAndSet(bytes);
    if (more != 0) {
      account.responseBytes().addAndGet(more);
    }
  }

  long heldBytes() {
    return heldBytes.get();
  }

  /** Ends the call without a status, which would wait behind the unsent responses. */
  void shed() {
    if (outlet != null) {
      LogLine.warn(LOG)
          .addKeyValue("client", account)
          .addKeyValue("method", method)
          .log("call ended, because its client did not read the response in time");
      outlet.abort(mayRepeat(method));
    }
  }
}
