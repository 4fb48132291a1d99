package io.metastore.app.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.ServerCall;
import io.metastore.app.account.Account;
import io.metastore.app.http.Outlet;
import io.metastore.core.fair.Flow;
import io.metastore.core.fair.SlowReaders;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.MemberPromoteRequest;
import io.metastore.core.message.MemberRemoveRequest;
import io.metastore.core.message.MemberUpdateRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.reply.ReplyReader;
import io.metastore.core.txn.Txns;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Client of one call, as the taker of its responses. Thread-safe. */
final class Recipient implements ReplyReader, SlowReaders.Unread {
  /** The changes whose responses can be large enough to need memory of their own. */
  private static final Set<Class<?>> CHANGES =
      Set.of(
          TxnRequest.class,
          AlarmRequest.class,
          MemberAddRequest.class,
          MemberRemoveRequest.class,
          MemberUpdateRequest.class,
          MemberPromoteRequest.class);

  private final String method;
  private final Supplier<Account> account;
  private final @Nullable Outlet outlet;
  private final AtomicLong heldBytes = new AtomicLong();
  // Both are set before the work starts.
  private volatile boolean onlyReads;
  private volatile boolean changes;

  /** Creates the recipient of the call that is starting on this thread. */
  Recipient(ServerCall<?, ?> call, Supplier<Account> account) {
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
    changes = !onlyReads && CHANGES.contains(request.getClass());
  }

  /** Returns true if the call has changed the store before its response is sent. */
  boolean changes() {
    return changes;
  }

  /** Counts the memory of responses that the client has not read; negative when it has. */
  void hold(long moreBytes) {
    heldBytes.addAndGet(moreBytes);
  }

  @Override
  public long heldBytes() {
    return heldBytes.get();
  }

  @Override
  public Flow flow() {
    return account.get().flow();
  }

  /** Returns true if the client may repeat the call after its response was broken off. */
  boolean mayRepeat() {
    return onlyReads;
  }

  @Override
  public boolean isStalled() {
    return outlet == null || outlet.isStalled();
  }

  /** Ends the call without a status, which would wait behind the unsent responses. */
  @Override
  public void drop() {
    if (outlet != null) {
      outlet.drop(account.get(), method, mayRepeat());
    }
  }
}
