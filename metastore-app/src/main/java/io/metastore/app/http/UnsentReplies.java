package io.metastore.app.http;

import io.metastore.api.memory.MemoryPool;
import io.metastore.api.memory.Reservation;
import io.metastore.app.account.Account;
import io.metastore.core.fair.Flow;
import io.metastore.core.fair.Holdings;
import io.metastore.core.fair.SlowReaders;
import io.netty.channel.ChannelFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Memory of the whole replies that clients have not received, over gRPC and HTTP. When it is
 * lacking, {@link SlowReaders} ends the stalled calls. Thread-safe.
 */
public final class UnsentReplies {
  private final MemoryPool pool;
  private final Executor later;
  private final SlowReaders unread = new SlowReaders();
  private final Holdings overHttp = new Holdings();
  private final AtomicInteger checksLeft = new AtomicInteger();

  private record HttpClient(Account account, String method, Outlet outlet, long heldBytes)
      implements SlowReaders.Unread {
    @Override
    public Flow flow() {
      return account.flow();
    }

    @Override
    public boolean isStalled() {
      return outlet.isStalled();
    }

    @Override
    public void drop() {
      outlet.drop(account, method, /* repeatable= */ false);
    }
  }

  /**
   * Creates the limit.
   *
   * @param later runs a task after the interval between two checks of slow readers
   */
  public UnsentReplies(MemoryPool pool, Executor later) {
    this.pool = pool;
    this.later = later;
  }

  /** Returns no limit, for a port whose few connections bound its replies. */
  static UnsentReplies unlimited() {
    return new UnsentReplies(MemoryPool.of(Long.MAX_VALUE), check -> {});
  }

  /** Returns an empty reservation, which the caller must close. */
  public Reservation reservation() {
    return pool.reservation();
  }

  /** Returns the calls that hold such memory. */
  public SlowReaders unread() {
    return unread;
  }

  /** Counts a response over HTTP until it is sent. Metrics must answer, so none is refused here. */
  void count(HttpExchange exchange, int bytes, ChannelFuture sent) {
    Reservation memory = reservation();
    memory.resize(bytes);
    if (memory.bytes() == 0) {
      return;
    }
    HttpCall call = exchange.call();
    var client = new HttpClient(account(call), call.method(), exchange.outlet(), bytes);
    overHttp.add(client.flow(), bytes);
    unread.add(client);
    sent.addListener(
        ended -> {
          unread.remove(client);
          overHttp.add(client.flow(), -bytes);
          memory.close();
        });
    if (!pool.hasRoom(1)) {
      lacksMemory();
    }
  }

  private static Account account(HttpCall call) {
    return Account.of(call.client().address(), call::header);
  }

  /**
   * Returns true if work may begin whose reply has an unknown size. Such a reply could take the
   * usual room for others, so its caller must leave as much as it holds.
   */
  boolean admitsUnknownSize(HttpCall call) {
    boolean fits = pool.hasRoom(1 + overHttp.ofCaller(account(call).flow()));
    if (!fits) {
      lacksMemory();
    }
    return fits;
  }

  /** Reports a refused call, and looks for stalled clients for as long as it takes to find them. */
  public void lacksMemory() {
    if (checksLeft.getAndSet(SlowReaders.IDLE_CHECKS_MAX + 1) == 0) {
      later.execute(this::check);
    }
  }

  private void check() {
    unread.check(/* lacking= */ true);
    if (checksLeft.decrementAndGet() > 0) {
      later.execute(this::check);
    }
  }
}
