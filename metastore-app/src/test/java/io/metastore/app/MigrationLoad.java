package io.metastore.app;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.support.TestThread;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Random writer to a server: puts with and without leases, transactions, deletes, and leases that
 * end. It waits for the server when that is down, and ends when the server refuses changes for
 * good.
 */
final class MigrationLoad implements AutoCloseable {
  private static final int KEYS = 400;
  private static final int LARGE_BYTES = 400_000;

  /** Number of revisions that a compaction leaves. */
  private static final int RETAINED = 200;

  /** TTL of the leases that do not end soon. */
  static final long LONG_TTL = 3000;

  private final ManagedChannel channel;
  private final Random random;
  private final AtomicLong revision = new AtomicLong();
  private final AtomicLong written = new AtomicLong();
  private final Deque<Long> leases = new ArrayDeque<>();
  private final CompletableFuture<Void> writing;
  private volatile boolean closed;

  private MigrationLoad(ManagedChannel channel, long seed) {
    this.channel = channel;
    this.random = new Random(seed);
    writing = CompletableFuture.runAsync(this::write, TestThread::start);
  }

  static MigrationLoad on(int port, long seed) {
    return new MigrationLoad(
        NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build(), seed);
  }

  /** Returns the number of successful writes. */
  long written() {
    return written.get();
  }

  private void write() {
    while (!closed) {
      try {
        revision.set(next());
        written.incrementAndGet();
      } catch (StatusRuntimeException e) {
        switch (e.getStatus().getCode()) {
          case DATA_LOSS -> closed = true; // the fence
          // The lease has ended, the revision is compacted already, or the server was killed.
          case NOT_FOUND, OUT_OF_RANGE, UNAVAILABLE, UNKNOWN, CANCELLED -> {}
          default -> throw e;
        }
      }
    }
  }

  private long next() {
    KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel).withWaitForReady();
    int kind = random.nextInt(1000);
    if (kind < 600) {
      return kv.put(put(key(), 100, 0)).getHeader().getRevision();
    } else if (kind < 700) {
      return kv.put(put(key(), 100, lease())).getHeader().getRevision();
    } else if (kind < 850) {
      return kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(key()).build())
          .getHeader()
          .getRevision();
    } else if (kind == 999) {
      // Three large values exceed the size of one command to the new cluster.
      return kv.txn(txn(LARGE_BYTES)).getHeader().getRevision();
    } else if (kind > 996) {
      return kv.compact(
              CompactionRequest.newBuilder().setRevision(revision.get() - RETAINED).build())
          .getHeader()
          .getRevision();
    }
    return kv.txn(txn(10)).getHeader().getRevision();
  }

  private ByteString key() {
    return ByteString.copyFromUtf8("key%03d".formatted(random.nextInt(KEYS)));
  }

  private static PutRequest put(ByteString key, int bytes, long lease) {
    return PutRequest.newBuilder()
        .setKey(key)
        .setValue(ByteString.copyFrom(new byte[bytes]))
        .setLease(lease)
        .build();
  }

  private TxnRequest txn(int bytes) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (String name : new String[] {"txn/a", "txn/b", "txn/c"}) {
      ByteString key = ByteString.copyFromUtf8(name + random.nextInt(3));
      txn.addSuccess(RequestOp.newBuilder().setRequestPut(put(key, bytes, 0)));
    }
    DeleteRangeRequest.Builder tens =
        DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("key1"))
            .setRangeEnd(ByteString.copyFromUtf8("key11"));
    return txn.addSuccess(RequestOp.newBuilder().setRequestDeleteRange(tens)).build();
  }

  /** Returns a lease. Some of them end soon, by themselves or by a request. */
  private long lease() {
    LeaseGrpc.LeaseBlockingStub calls = LeaseGrpc.newBlockingStub(channel).withWaitForReady();
    if (leases.size() > 10) {
      var _ =
          calls.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(leases.removeFirst()).build());
    }
    if (leases.isEmpty() || random.nextInt(10) == 0) {
      long ttl = random.nextInt(3) == 0 ? 2 : LONG_TTL;
      leases.addLast(calls.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(ttl).build()).getID());
    }
    return leases.getLast();
  }

  @Override
  public void close() {
    closed = true;
    channel.shutdownNow();
    writing.join();
  }
}
