package io.metastore.core;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.core.apply.LogCommand;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.consensus.Reply;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AlarmType;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.DeleteRangeResponse;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.range.RangeCollector;
import io.metastore.core.quota.Alarms;
import io.metastore.core.quota.DiskAlarm;
import io.metastore.core.quota.MemoryGuard;
import io.metastore.core.quota.Quota;
import io.metastore.core.reply.ExpectedReplies;
import io.metastore.core.reply.ReplyCollector;
import io.metastore.core.value.PackedValue;
import io.metastore.core.value.ProposalPacking;
import io.metastore.core.version.ClusterVersion;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Path of a command from the façade into the log, and of its outcome back.
 *
 * <p>Thread-safe; no method blocks. Futures fail with a {@link MetastoreException}.
 *
 * @param collector takes the records of the reply; null if it has none
 */
record WritePath(
    Consensus consensus,
    Quota quota,
    MemoryGuard memory,
    ReplicatedStore.Settings settings,
    ReadPath reads,
    @Nullable RangeCollector collector) {
  /**
   * Largest number of attempts for a command if users or roles change while it is on its way to the
   * log.
   */
  private static final int ATTEMPTS_MAX = 5;

  /** Returns the path for one command, whose records the apply thread passes to a collector. */
  WritePath collectingWith(ReplyCollector ranges) {
    ranges.chargeCollection();
    return new WritePath(consensus, quota, memory, settings, reads, ranges);
  }

  private Caller caller() {
    return reads.caller();
  }

  /** Returns true if {@link #propose} would refuse a command with this check at once. */
  boolean isRefused(Runnable check) {
    try {
      check.run();
      return caller().views().isDistrusted();
    } catch (MetastoreException e) {
      return true;
    }
  }

  /**
   * Checks a command and proposes it, unless this member has no space for it, or {@linkplain
   * Precheck apply would refuse it}. In etcd, {@code server/etcdserver/api/v3rpc/quota.go} wraps
   * {@code key.go} and {@code lease.go} in the same way.
   *
   * @param check throws a {@link MetastoreException} if the request is refused
   * @param complete turns the state machine's response into the one for the caller
   */
  <B, R> CompletableFuture<R> propose(
      Runnable check,
      Proposal.Builder builder,
      Duration timeout,
      Class<B> responseType,
      Function<B, R> complete) {
    if (caller().views().isDistrusted()) {
      return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.CORRUPT));
    }
    Proposal proposal = ProposalPacking.sanitize(caller().sign(builder).build());
    long cost = LogCommand.cost(proposal);
    // The order of etcd: space first, then the checks of the request, then its size.
    if (!quota.admits(cost)) {
      return refuseForSpace(timeout);
    }
    if (cost > 0 && isDiskAlarmRaised()) {
      // Without the read barrier, which a member with a full disk may never pass.
      return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.NO_SPACE));
    }
    CompletableFuture<Reply> outcome;
    try {
      check.run();
      Requests.checkKeyLengths(proposal, settings.keyBytesMax());
      if (countedBytes(proposal) > settings.requestBytesMax()) {
        throw MetastoreException.of(ErrorCode.REQUEST_TOO_LARGE);
      }
      Precheck precheck = new Precheck(reads, proposal);
      outcome =
          precheck.isInDoubt(cost)
              ? precheck.run(timeout).thenCompose(passed -> admit(signed(proposal), cost, timeout))
              : admit(proposal, cost, timeout);
    } catch (MetastoreException e) {
      return CompletableFuture.failedFuture(e);
    }
    return outcome.thenApply(
        reply ->
            switch (reply) {
              case Reply.Done done -> complete.apply(responseType.cast(done.response()));
              case Reply.Refused refused -> throw refusal(refused);
            });
  }

  /** A value that fits a plain put also fits one that keeps the key's lease. */
  private static int countedBytes(Proposal proposal) {
    PutRequest put = proposal.getPut();
    return put.getIgnoreLease()
        ? countedBytes(proposal.toBuilder().setPut(put.toBuilder().clearIgnoreLease()).build())
        : proposal.getSerializedSize();
  }

  /** Checks and proposes a put, and passes its response through a function. */
  <R> CompletableFuture<R> put(
      PutRequest request, Duration timeout, Function<PutResponse, R> then) {
    return propose(
        () -> Requests.check(request),
        Proposal.newBuilder().setPut(request),
        timeout,
        PutResponse.Builder.class,
        response -> then.apply(response.setHeader(complete(response.getHeader())).build()));
  }

  /** The same for a delete. */
  <R> CompletableFuture<R> delete(
      DeleteRangeRequest request, Duration timeout, Function<DeleteRangeResponse, R> then) {
    return propose(
        () -> Requests.check(request),
        Proposal.newBuilder().setDeleteRange(request),
        timeout,
        DeleteRangeResponse.Builder.class,
        response -> then.apply(response.setHeader(complete(response.getHeader())).build()));
  }

  /** The same for a transaction, with the check of the request that it stands for. */
  <R> CompletableFuture<R> txn(
      Runnable check, TxnRequest request, Duration timeout, Function<TxnResponse, R> then) {
    return propose(
        check,
        Proposal.newBuilder().setTxn(request),
        timeout,
        TxnResponse.Builder.class,
        response -> then.apply(response.setHeader(complete(response.getHeader())).build()));
  }

  private static MetastoreException refusal(Reply.Refused refused) {
    ErrorCode code = refused.code();
    return code == ErrorCode.REPLY_TOO_LARGE
        // Without a collector, the size of the reply is known only after the command was executed.
        ? new UnknownOutcomeException(code, code.text() + "; the request was executed")
        : MetastoreException.of(code, refused.message());
  }

  /** Comes after the precheck, so that a refused command counts against no limit of the memory. */
  private CompletableFuture<Reply> admit(Proposal proposal, long cost, Duration timeout) {
    memory.check(proposal, cost, reads.views().auth());
    return propose(packed(proposal), timeout, 1);
  }

  private Proposal signed(Proposal proposal) {
    return caller().sign(proposal.toBuilder()).build();
  }

  /** Runs on the caller's thread, so that values are packed in parallel, and by no stage. */
  private Proposal packed(Proposal proposal) {
    return PackedValue.isLarge(proposal.getSerializedSize())
            && caller().views().hasReached(ClusterVersion.V8)
        ? ProposalPacking.pack(proposal)
        : proposal;
  }

  private CompletableFuture<Reply> propose(Proposal proposal, Duration timeout, int attempt) {
    CompletableFuture<Reply> reply = append(proposal, timeout);
    return isBoundToRevision(proposal) && attempt < ATTEMPTS_MAX
        ? reply.thenCompose(
            first ->
                isStale(first)
                    ? propose(signed(proposal), timeout, attempt + 1)
                    : CompletableFuture.completedFuture(first))
        : reply;
  }

  private CompletableFuture<Reply> append(Proposal proposal, Duration timeout) {
    if (collector == null) {
      return consensus.log().propose(proposal, timeout, caller().ticket());
    }
    ExpectedReplies expected = caller().views().expectedReplies();
    expected.add(proposal, collector);
    return consensus
        .log()
        .propose(proposal, timeout, caller().ticket())
        .whenComplete((reply, failure) -> expected.remove(proposal));
  }

  /**
   * Returns true if nothing was done because users or roles changed before the proposal reached its
   * place in the log.
   */
  private static boolean isStale(Reply reply) {
    return reply instanceof Reply.Refused refused && refused.code() == ErrorCode.AUTH_OLD_REVISION;
  }

  private boolean isBoundToRevision(Proposal proposal) {
    return proposal.getAuthRevision() != 0 && caller().identity().revision() == 0;
  }

  /**
   * Raises the NOSPACE alarm, which makes every member refuse such commands, and refuses this one.
   */
  private <R> CompletableFuture<R> refuseForSpace(Duration timeout) {
    long member = consensus.status().memberId();
    CompletableFuture<?> raised =
        isAlarmRaised(member)
            ? CompletableFuture.completedFuture(null)
            // Not signed: this member raises the alarm, not the caller of the request.
            : consensus
                .log()
                .propose(
                    Proposal.newBuilder()
                        .setAlarm(
                            AlarmRequest.newBuilder()
                                .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                                .setMemberID(member)
                                .setAlarm(AlarmType.NOSPACE))
                        .build(),
                    timeout);
    // There is no space here, whether or not the alarm could be raised.
    return raised.handle(
        (done, failure) -> {
          throw MetastoreException.of(ErrorCode.NO_SPACE);
        });
  }

  private boolean isDiskAlarmRaised() {
    if (!Alarms.isRaised(caller().views().state().alarms(), AlarmType.NOSPACE)) {
      return false;
    }
    try (PublishedView view = caller().views().acquire()) {
      return Alarms.list(view.view(), AlarmType.NOSPACE).stream().anyMatch(DiskAlarm::matches);
    }
  }

  private boolean isAlarmRaised(long member) {
    try (PublishedView view = caller().views().acquire()) {
      return Alarms.list(view.view(), AlarmType.NOSPACE).stream()
          .anyMatch(alarm -> alarm.getMemberID() == member);
    }
  }

  /** Returns a header with the fields that only the answering member knows. */
  ResponseHeader complete(ResponseHeader partial) {
    return consensus.status().header(partial.getRevision());
  }
}
