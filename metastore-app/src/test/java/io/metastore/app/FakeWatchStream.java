package io.metastore.app;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.auth.Identity;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.core.watch.WatchReceiver;
import io.metastore.core.watch.WatchStream;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Fake watch stream that answers every request with "created" at once. */
public final class FakeWatchStream implements WatchStream {
  private final WatchReceiver receiver;
  private final Supplier<ResponseHeader> header;
  private final AtomicBoolean over = new AtomicBoolean();
  private final AtomicInteger ends = new AtomicInteger();
  private volatile boolean closed;
  private volatile boolean broken; // never reset

  FakeWatchStream(WatchReceiver receiver, Supplier<ResponseHeader> header) {
    this.receiver = receiver;
    this.header = header;
  }

  @Override
  public void request(WatchRequest request, String denied) {
    if (broken) {
      throw new IllegalStateException("of this test");
    }
    receiver.send(WatchResponse.newBuilder().setHeader(header.get()).setCreated(true).build());
    receiver.readyForRequest();
  }

  @Override
  public void ready() {}

  @Override
  public void end(ErrorCode reason) {
    ends.incrementAndGet();
    if (over.compareAndSet(false, true)) {
      receiver.end(reason);
    }
  }

  @Override
  public void close() {
    over.set(true);
    closed = true;
  }

  /** Makes all further requests throw, as a bug would. */
  public void breakDown() {
    broken = true;
  }

  /** Returns true if the client has ended the stream. */
  public boolean isClosed() {
    return closed;
  }

  /** Returns how often the server has asked for the end of the stream. */
  public int ends() {
    return ends.get();
  }

  @Override
  public void restrictTo(Identity caller) {}

  @Override
  public void forEachWatch(Consumer<WatchCreateRequest> action) {}

  @Override
  public void handOver() {}

  @Override
  public void handOverSilently() {}
}
