package io.metastore.raft.simulation;

import io.metastore.core.message.Member;
import io.metastore.raft.log.RaftLog.RetryableException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Leadership of one member in one term, with the entries that only it has for certain. */
final class Reign {
  /** Entry of the log. */
  static final class Entry {
    final long term;
    // Entries of the members; empty for an entry that the log makes for itself.
    final byte[] group;

    // Members from this entry on; empty if they stay the same.
    final List<Member> configuration;
    // Completes when the leader that appended the entry has applied it.
    final CompletableFuture<Void> reply = new CompletableFuture<>();

    Entry(long term, byte[] group, List<Member> configuration) {
      this.configuration = configuration;
      this.term = term;
      this.group = group;
    }

    boolean isEmpty() {
      return group.length == 0;
    }

    /** Returns the entry in the log of a later leader, of which the sender hears nothing. */
    Entry inherited() {
      return new Entry(term, group, configuration);
    }
  }

  final long term;
  final int leader;
  // Index of the entry with which the reign begins. The leader serves once it has applied it.
  final long startIndex;
  final Deque<Entry> uncommitted = new ArrayDeque<>();
  private final List<Entry> unanswered = new ArrayList<>();
  long lastIndex;

  // Index up to which each follower has confirmed the log.
  final long[] stored = new long[Cluster.SIZE];
  // True when the leader cannot commit any more, because it was lost or has given up.
  boolean lost;

  Reign(long term, int leader, long committedBefore, List<Entry> inherited) {
    this.term = term;
    this.leader = leader;
    this.startIndex = committedBefore + inherited.size() + 1;
    inherited.forEach(entry -> uncommitted.add(entry.inherited()));
    uncommitted.add(new Entry(term, new byte[0], List.of()));
    lastIndex = startIndex;
  }

  /** Returns the configuration that is not committed yet; empty if there is none. */
  List<Member> nextConfiguration() {
    for (Entry entry : uncommitted) {
      if (!entry.configuration.isEmpty()) {
        return entry.configuration;
      }
    }
    return List.of();
  }

  void append(Entry entry) {
    uncommitted.add(entry);
    unanswered.add(entry);
    lastIndex++;
  }

  /** Called when the leader has applied an entry. */
  void applied(Entry entry) {
    if (unanswered.remove(entry)) {
      entry.reply.complete(null);
    }
  }

  /**
   * Called when the leader knows that it leads no more. Its entries may be committed all the same.
   */
  void end() {
    List<Entry> left = List.copyOf(unanswered);
    unanswered.clear();
    left.forEach(
        entry -> entry.reply.completeExceptionally(new RetryableException("not the leader", null)));
  }
}
