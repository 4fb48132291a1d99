package io.metastore.app.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.ServerCall;
import io.metastore.app.account.Account;
import io.metastore.app.http.Outlet;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.reply.ReplyReader;
import io.metastore.core.txn.Txns;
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
  private volatile boolean onlyReads;

  /** Creates the recipient of the call that is starting on this thread. */
  Recipient(ServerCall<?, ?> call, Account account) {
    Supplier<Outlet> source = call.getAttributes().get(Outlet.KEY);
    this.method = call.getMethodDescriptor().getFullMethodName();
    this.account = account;
    this.outlet = source == null ? null : source.get();
  }

  /** Notes the request of a unary call. */
  void requested(MessageLite request) {
    onlyReads =
        request instanceof RangeRequest
            || (request instanceof TxnRequest txn && Txns.isReadOnly(txn));
  }

  /** Returns true if the client may repeat the call after its response was broken off. */
  boolean mayRepeat() {
    return onlyReads;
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
      outlet.abort(mayRepeat());
    }
  }
}
