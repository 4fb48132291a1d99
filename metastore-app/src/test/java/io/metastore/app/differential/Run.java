package io.metastore.app.differential;

import com.google.protobuf.Message;
import io.metastore.api.error.ErrorCode;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.HashKVRequest;
import io.metastore.core.message.HashKVResponse;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseGrantResponse;
import io.metastore.core.message.LeaseLeasesRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.core.message.LeaseTimeToLiveResponse;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.WatchCancelRequest;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchProgressRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Run of one program on both servers. Consecutive reads are sent without waiting, because nothing
 * changes between them. Every other request is answered before the next one is sent. Not
 * thread-safe; for one program.
 */
final class Run {
  private final Side etcd;
  private final Side ours;
  private final Canonical canonical;
  private final Reach reach;
  private final Watches watches;
  private final long first;
  // The revisions of all compactions, also those of earlier programs.
  private final Set<Long> marks;
  private final List<Message> requests = new ArrayList<>();
  private final List<Sent> reads = new ArrayList<>();
  private long head;

  /** Request that was sent to both servers. */
  private record Sent(
      int step, Message request, CompletableFuture<Answer> etcd, CompletableFuture<Answer> ours) {}

  Run(Side etcd, Side ours, Canonical canonical, Reach reach, long first, Set<Long> marks) {
    this.marks = marks;
    this.etcd = etcd;
    this.ours = ours;
    this.canonical = canonical;
    this.reach = reach;
    this.first = first;
    this.head = first;
    watches = new Watches(etcd, ours, this::write);
  }

  /** Runs a program up to the first difference. */
  Optional<Difference> difference(Program program) throws InterruptedException {
    for (Step step : program.steps()) {
      Message request = step.request(new RandomRequests.Revisions(first, head));
      requests.add(request);
      if (isRead(request)) {
        reads.add(send(request));
        continue;
      }
      Optional<Difference> difference = readsDifference(program);
      if (difference.isEmpty()) {
        difference =
            attempt(() -> execute(request))
                .map(apart -> difference(program, requests.size(), apart));
      }
      if (difference.isPresent()) {
        return difference;
      }
    }
    Optional<Difference> difference = readsDifference(program);
    if (difference.isPresent()) {
      return difference;
    }
    Optional<Apart> apart = attempt(watches::finish);
    reach.countFragments(ours.watch().fragments());
    return apart.map(found -> difference(program, requests.size(), found));
  }

  private Difference difference(Program program, int steps, Apart apart) {
    return new Difference(program, List.copyOf(requests.subList(0, steps)), apart);
  }

  private static boolean isRead(Message request) {
    return switch (request) {
      case TxnRequest txn -> TxnOperations.readOnly(txn);
      case RangeRequest range -> true;
      case LeaseTimeToLiveRequest lease -> true;
      case LeaseLeasesRequest leases -> true;
      case HashKVRequest hash -> true;
      default -> false;
    };
  }

  /** {@link KnownDifference#HASH_AT_MARK}. */
  private boolean isHashAtMark(Sent sent) {
    if (!(sent.request() instanceof HashKVRequest request)
        || request.getRevision() <= 0
        || !marks.contains(request.getRevision())) {
      return false;
    }
    long mark = request.getRevision();
    if (sent.ours().join() instanceof Answer.Response(HashKVResponse hash)) {
      return hash.getHashRevision() == mark
          && hash.getCompactRevision() == mark
          && (canonical == Canonical.OF_BOTH_PRODUCTS || refuses(sent.etcd(), ErrorCode.COMPACTED));
    }
    return mark < Collections.max(marks) && refuses(sent.ours(), ErrorCode.COMPACTED);
  }

  /** {@link KnownDifference#KEY_OR_LEASE}. */
  private boolean lacksKeyAndLease(Sent sent) {
    return KnownDifference.BEFORE_3_6
        && canonical == Canonical.OF_BOTH_PRODUCTS
        && sent.request() instanceof TxnRequest txn
        && refuses(sent.etcd(), ErrorCode.KEY_NOT_FOUND)
        && refuses(sent.ours(), ErrorCode.LEASE_NOT_FOUND)
        && TxnOperations.leasesOfUpdates(txn).anyMatch(this::isMissingInEtcd);
  }

  private boolean isMissingInEtcd(long lease) {
    Answer answer = etcd.call(LeaseTimeToLiveRequest.newBuilder().setID(lease).build()).join();
    return answer instanceof Answer.Response(LeaseTimeToLiveResponse rest) && rest.getTTL() == -1;
  }

  private static boolean refuses(CompletableFuture<Answer> answer, ErrorCode code) {
    return answer.join() instanceof Answer.Refusal refusal && refusal.text().equals(code.text());
  }

  private Optional<Difference> readsDifference(Program program) {
    for (Sent read : reads) {
      Optional<Apart> apart = compared(read);
      if (apart.isPresent()) {
        return Optional.of(difference(program, read.step() + 1, apart.get()));
      }
    }
    reads.clear();
    return Optional.empty();
  }

  /** Check that may find a fault of a watch stream. */
  @FunctionalInterface
  private interface Attempt {
    Optional<Apart> run() throws InterruptedException;
  }

  private Optional<Apart> attempt(Attempt attempt) throws InterruptedException {
    try {
      return attempt.run();
    } catch (WatchStream.Fault e) {
      return Optional.of(
          new Apart(
              requests.getLast(),
              new Answer.Refusal("watch", "no fault"),
              new Answer.Refusal("watch", String.valueOf(e.getMessage()))));
    }
  }

  private Optional<Apart> execute(Message request) throws InterruptedException {
    return switch (request) {
      case WatchCreateRequest watch -> {
        reach.count(watch);
        yield watches.create(watch, head);
      }
      case WatchCancelRequest cancel -> {
        reach.count(cancel);
        yield watches.cancel(cancel, head);
      }
      case WatchProgressRequest progress -> {
        reach.count(progress);
        yield watches.progress(progress);
      }
      case CompactionRequest compaction -> {
        Optional<Apart> apart = watches.delivered();
        yield apart.isPresent() ? apart : compact(compaction);
      }
      case LeaseGrantRequest grant -> grant(grant);
      default -> compared(send(request));
    };
  }

  private Optional<Apart> compact(CompactionRequest request) {
    Sent sent = send(request);
    Optional<Apart> apart = compared(sent);
    if (sent.etcd().join() instanceof Answer.Response) {
      marks.add(request.getRevision());
      watches.compacted(request.getRevision());
    }
    return apart;
  }

  /**
   * {@link KnownDifference#EXPIRY}: a lease that would end during the program is revoked. If the
   * machine has stood still for as long as the lease lasts, a server may have ended it before.
   */
  private Optional<Apart> grant(LeaseGrantRequest request) {
    long start = System.nanoTime();
    Sent sent = send(request);
    Optional<Apart> apart = compared(sent);
    if (apart.isEmpty()
        && request.getTTL() < RandomLeases.LONG_TTL
        && etcd.told(request, sent.etcd().join())
            instanceof Answer.Response(LeaseGrantResponse granted)) {
      apart = compared(send(LeaseRevokeRequest.newBuilder().setID(granted.getID()).build()));
      boolean due = System.nanoTime() - start >= TimeUnit.SECONDS.toNanos(granted.getTTL());
      return apart.filter(found -> !(due && hasEnded(found.etcd()) && hasEnded(found.ours())));
    }
    return apart;
  }

  /** Returns true if the answer to a revocation says that the lease does not exist any more. */
  private static boolean hasEnded(Answer answer) {
    return !(answer instanceof Answer.Refusal refusal)
        || refusal.text().equals(ErrorCode.LEASE_NOT_FOUND.text());
  }

  private Sent send(Message request) {
    // MetaStore first, because it is slower.
    CompletableFuture<Answer> reply = ours.call(request);
    return new Sent(requests.size() - 1, request, etcd.call(request), reply);
  }

  private Optional<Apart> compared(Sent sent) {
    Answer told = etcd.told(sent.request(), sent.etcd().join());
    Answer expected = canonical.of(sent.request(), told);
    Answer given = canonical.of(sent.request(), ours.told(sent.request(), sent.ours().join()));
    reach.count(sent.request(), told);
    head = Math.max(head, told.revision());
    return expected.equals(given) || isHashAtMark(sent) || lacksKeyAndLease(sent)
        ? Optional.empty()
        : Optional.of(new Apart(sent.request(), expected, given));
  }

  /** Executes a write that is not part of the program. */
  private long write(Message request) {
    compared(send(request))
        .ifPresent(
            apart -> {
              throw new IllegalStateException(apart.toString());
            });
    return head;
  }
}
