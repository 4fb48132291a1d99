package io.metastore.raft;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.core.reply.LargeReplies;
import io.metastore.core.task.ThreadPool;
import java.util.concurrent.ExecutorService;

/** Threads and memory with which a member reads ranges for its clients. Thread-safe. */
final class Readers implements AutoCloseable {
  /** Largest number of reads that wait at one place. */
  static final int WAITING_MAX = 1 << 16;

  private static final int THREADS = 2;

  final ExecutorService scans;
  final LargeReplies replies;
  private final ExecutorService lists;

  Readers(String member, MemoryBudget memory) {
    // Platform threads, because a scan is a long native call.
    scans = new ThreadPool(member + "/scan", THREADS, WAITING_MAX);
    // Other threads read the pieces of large replies, so that no scan waits for them.
    lists = new ThreadPool(member + "/list", THREADS, WAITING_MAX);
    replies = new LargeReplies(lists, LargeReplies.Limits.of(memory));
  }

  /** Drops the open replies, and waits for the running reads. */
  @Override
  public void close() {
    replies.close();
    scans.close();
    lists.close();
  }
}
