package io.metastore.app.differential;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.LeaseLeasesRequest;
import io.metastore.core.message.LeaseLeasesResponse;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.LeaseStatus;
import io.metastore.core.message.PutRequest;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Runner of programs on etcd and on a MetaStore server, one after the other with the same two
 * stores. Each program begins without leases, with all keys deleted, and with both stores at the
 * same revision. Not thread-safe.
 */
final class Duel {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});
  private static final Message DELETE_ALL =
      DeleteRangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).build();
  private static final Message FILLER = PutRequest.newBuilder().setKey(ZERO).build();

  private static final int ATTEMPTS = 3;

  private final Server etcd;
  private final Server ours;
  private final Canonical canonical;
  private final Reach reach = new Reach();
  private final Set<Long> marks = new HashSet<>();

  /** Server, or a replacement for tests. */
  interface Server {
    /** Sends a request. Its type determines the method. The future never fails. */
    CompletableFuture<Answer> call(Message request);

    /** Opens a watch stream. */
    WatchStream watch();
  }

  /**
   * Creates a duel of two servers.
   *
   * @param etcd reference server
   * @param canonical form in which answers are compared
   */
  Duel(Server etcd, Server ours, Canonical canonical) {
    this.etcd = etcd;
    this.ours = ours;
    this.canonical = canonical;
  }

  /** Returns statistics of all programs so far. */
  Reach reach() {
    return reach;
  }

  /**
   * Runs a program up to the first difference. Runs it again if that comes from a request that has
   * timed out.
   */
  Optional<Difference> run(Program program) throws InterruptedException {
    Optional<Difference> difference = runOnce(program);
    for (int i = 1; i < ATTEMPTS && difference.filter(Difference::timedOut).isPresent(); i++) {
      difference = runOnce(program);
    }
    return difference;
  }

  private Optional<Difference> runOnce(Program program) throws InterruptedException {
    long first = level();
    forget(first - 1);
    try (Side theirSide = new Side(etcd);
        Side ourSide = new Side(ours)) {
      return new Run(theirSide, ourSide, canonical, reach, first, marks).difference(program);
    }
  }

  /** Empties both stores and brings them to the same revision, which it returns. */
  private long level() {
    long etcdHead = emptied(etcd);
    long ourHead = emptied(ours);
    if (etcdHead == ourHead) {
      return etcdHead;
    }
    fill(etcd, etcdHead, ourHead);
    fill(ours, ourHead, etcdHead);
    return level();
  }

  /**
   * Compacts the history of earlier programs, so that it affects neither reads nor their duration.
   */
  private void forget(long revision) {
    marks.add(revision);
    Message compaction = CompactionRequest.newBuilder().setRevision(revision).build();
    CompletableFuture<Answer> reply = ours.call(compaction);
    etcd.call(compaction).join();
    reply.join();
  }

  private static long emptied(Server server) {
    Answer leases = server.call(LeaseLeasesRequest.getDefaultInstance()).join();
    if (leases instanceof Answer.Response(LeaseLeasesResponse list)) {
      for (LeaseStatus lease : list.getLeasesList()) {
        server.call(LeaseRevokeRequest.newBuilder().setID(lease.getID()).build()).join();
      }
    }
    server.call(RandomKeys.putAll()).join();
    return server.call(DELETE_ALL).join().revision();
  }

  private static void fill(Server server, long head, long target) {
    for (long at = head; at < target; at++) {
      server.call(FILLER).join();
    }
  }
}
