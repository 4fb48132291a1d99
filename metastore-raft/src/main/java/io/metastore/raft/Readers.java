package io.metastore.raft;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.storage.StorageEngine;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.compact.StoreHash;
import io.metastore.core.message.HashKVResponse;
import io.metastore.core.mvcc.DiskReaders;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.reply.LargeReplies;
import io.metastore.core.task.Failures;
import io.metastore.core.task.TaskScope;
import io.metastore.core.task.ThreadPool;
import io.metastore.raft.options.NodeOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;

/** Threads and memory with which a member reads its store. Thread-safe. */
final class Readers implements AutoCloseable {
  /** Largest number of reads that wait at one place. */
  static final int WAITING_MAX = 1 << 16;

  private static final int THREADS = 2;

  private static final int DISK_THREADS_MIN = 4;
  private static final int DISK_THREADS_MAX = 64;

  /** The largest records of all threads of a pool for the disk fit this often into the budget. */
  private static final int DISK_SHARE = 4;

  final ThreadPool scans;
  final LargeReplies replies;
  final DiskReaders disk;
  private final TaskScope replyTasks;
  private final ExecutorService lists;
  private final ExecutorService hashes;
  private final List<ThreadPool> diskPools = new ArrayList<>();

  Readers(NodeOptions options, MemoryBudget memory, StorageEngine engine) {
    String member = options.member().name();
    // Platform threads, because a scan is a long native call.
    scans = new ThreadPool(member + "/scan", THREADS, WAITING_MAX);
    // Other threads read the pieces of large replies, so that no scan waits for them.
    lists = new ThreadPool(member + "/list", THREADS, WAITING_MAX);
    // A platform thread too, because a hash scans the whole store.
    hashes = new ThreadPool(member + "/hash", 1, WAITING_MAX);
    replyTasks = TaskScope.openIndependent(member);
    replies = new LargeReplies(lists, this::forkReply, LargeReplies.Limits.of(memory));
    long records = memory.bytes() / DISK_SHARE / options.tuning().limits().requestBytesMax();
    int threads = Math.clamp(records, DISK_THREADS_MIN, DISK_THREADS_MAX);
    disk =
        new DiskReaders(
            engine::hasSlowReads,
            diskPool(member + "/disk-get", threads),
            diskPool(member + "/disk-scan", threads / 2),
            diskPool(member + "/short-scan", 1),
            diskPool(member + "/client-hash", 1),
            diskPool(member + "/disk-drain", threads),
            threads);
  }

  private void forkReply(Runnable task) {
    try {
      replyTasks.fork("reply", task::run);
    } catch (IllegalStateException closed) {
      throw Failures.withCause(MetastoreException.of(ErrorCode.STOPPED), closed);
    }
  }

  private ThreadPool diskPool(String name, int threads) {
    // Platform threads, because they wait for the disk in native calls.
    diskPools.add(new ThreadPool(name, threads, WAITING_MAX));
    return diskPools.getLast();
  }

  /** Hashes the history up to a revision, for a comparison that no client's scan delays. */
  CompletableFuture<HashKVResponse> hash(PublishedViews views, long revision) {
    return ThreadPool.supply(
        () -> {
          try (PublishedView view = views.acquire()) {
            return StoreHash.kv(view, revision, hashes::isShutdown).build();
          }
        },
        hashes);
  }

  /** Drops the open replies, and waits for the running reads. */
  @Override
  public void close() {
    replies.close();
    replyTasks.close();
    scans.close();
    lists.close();
    hashes.close();
    // Scans before gets: an interrupted close drops tasks, for which a prefetch would wait forever.
    diskPools.reversed().forEach(ThreadPool::close);
  }
}
