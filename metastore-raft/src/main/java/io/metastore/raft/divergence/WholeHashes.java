package io.metastore.raft.divergence;

import io.metastore.api.storage.StorageException;
import io.metastore.core.message.HashKVResponse;
import io.metastore.core.message.RevisionHash;
import io.metastore.core.task.Failures;
import io.metastore.protocol.logging.LogLine;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hashes of this member's whole history of keys, at revisions that the leader chooses. All members
 * hash the same revision, each once. This also finds changed records that no command reads.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class WholeHashes {
  private static final Logger LOG = LoggerFactory.getLogger(WholeHashes.class);

  /** Number of hashes that are kept for members that take longer. */
  private static final int KEPT_MAX = 4;

  private final LongFunction<CompletableFuture<HashKVResponse>> hasher;
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock, as are the fields below. The oldest is first.
  private final Deque<RevisionHash> hashes = new ArrayDeque<>();
  private volatile long revision; // also read without the lock
  private boolean running;
  // Number of the store: a hash of the one before may still be under way.
  private int store;

  /**
   * Creates an empty record.
   *
   * @param hasher hashes the store up to a revision; may take long, and fail
   */
  public WholeHashes(LongFunction<CompletableFuture<HashKVResponse>> hasher) {
    this.hasher = hasher;
  }

  /** Returns the newest revision that was chosen; 0 if there is none. */
  long revision() {
    return revision;
  }

  /** Returns the newest hashes. Those of the same revision and compaction mark are comparable. */
  List<RevisionHash> hashes() {
    lock.lock();
    try {
      return List.copyOf(hashes);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Starts to hash a revision, unless an equal or later one was chosen before, or a hash is being
   * made.
   */
  void choose(long chosen) {
    int hashed;
    lock.lock();
    try {
      if (chosen <= revision || running) {
        return;
      }
      revision = chosen;
      running = true;
      hashed = store;
    } finally {
      lock.unlock();
    }
    var _ =
        hasher
            .apply(chosen)
            .whenComplete(
                (response, failure) -> {
                  add(hashed, response);
                  if (failure != null
                      && Failures.cause(failure) instanceof StorageException unreadable) {
                    LogLine.error(LOG)
                        .addKeyValue("because", String.valueOf(unreadable.getMessage()))
                        .log("the store cannot be read for the comparison with other members");
                  }
                });
  }

  /** Forgets the hashes of a store that was replaced. */
  void forget() {
    lock.lock();
    try {
      store++;
      hashes.clear();
    } finally {
      lock.unlock();
    }
  }

  /** Adds a hash; null if it could not be made, for example because of a compaction. */
  private void add(int hashed, @Nullable HashKVResponse response) {
    lock.lock();
    try {
      running = false;
      if (response != null && hashed == store) {
        if (hashes.size() == KEPT_MAX) {
          hashes.removeFirst();
        }
        hashes.addLast(
            RevisionHash.newBuilder()
                .setRevision(response.getHashRevision())
                .setCompactRevision(response.getCompactRevision())
                .setHash(response.getHash())
                .build());
      }
    } finally {
      lock.unlock();
    }
  }
}
