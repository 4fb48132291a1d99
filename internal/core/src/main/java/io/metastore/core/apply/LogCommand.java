package io.metastore.core.apply;

import com.google.protobuf.Message;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.auth.AuthCommands;
import io.metastore.core.auth.AuthLedger;
import io.metastore.core.auth.AuthState;
import io.metastore.core.compact.Compaction;
import io.metastore.core.consensus.Reply;
import io.metastore.core.member.Downgrades;
import io.metastore.core.member.MemberCommands;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.ProposalOrBuilder;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.mirror.MirrorCommands;
import io.metastore.core.mvcc.KeyQuotas;
import io.metastore.core.mvcc.LeaseCommands;
import io.metastore.core.mvcc.MvccWriter;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.range.RangeCollector;
import io.metastore.core.quota.Admission;
import io.metastore.core.quota.Admission.Kind;
import io.metastore.core.quota.Alarms;
import io.metastore.core.quota.Costs;
import io.metastore.core.txn.Txns;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Table of the commands in the log. A row states the restrictions that refuse a command, the space
 * that it needs, and its effect. A new field of {@code Proposal.request} does not compile until it
 * has a row. A client needs the role root for it, unless {@code core.auth} asks for less.
 *
 * <p>Immutable. A change of a row changes what members make of the same log, so it needs a new
 * {@link io.metastore.core.version.ClusterVersion}.
 */
public final class LogCommand {
  /** Effect of a command. It throws a {@link MetastoreException} only before its first change. */
  @FunctionalInterface
  private interface Effect {
    Message.Builder apply(
        Proposal proposal, MvccWriter writer, AuthLedger ledger, long index, RangeCollector ranges);
  }

  private static final LogCommand PUT =
      new LogCommand(
          Kind.CONTENTS,
          p -> Costs.of(p.getPut()),
          (p, writer, ledger, index, ranges) -> put(writer, p.getPut(), ranges));

  private static final LogCommand DELETE_RANGE =
      new LogCommand(
          Kind.CONTENTS,
          p -> 0,
          (p, writer, ledger, index, ranges) ->
              Txns.deleteRange(writer, p.getDeleteRange(), ranges));

  private static final LogCommand TXN =
      new LogCommand(
          Kind.CONTENTS,
          p -> Costs.of(p.getTxn()),
          (p, writer, ledger, index, ranges) -> Txns.apply(writer, p.getTxn(), ranges));

  private static final LogCommand COMPACTION =
      new LogCommand(
          Kind.CONTENTS,
          p -> 0,
          (p, writer, ledger, index, ranges) -> Compaction.apply(writer, p.getCompaction()));

  private static final LogCommand LEASE_GRANT =
      new LogCommand(
          Kind.CONTENTS,
          p -> Costs.LEASE_BYTES,
          (p, writer, ledger, index, ranges) -> LeaseCommands.grant(writer, p.getLeaseGrant()));

  private static final LogCommand LEASE_REVOKE =
      new LogCommand(
          Kind.CONTENTS,
          p -> 0,
          (p, writer, ledger, index, ranges) -> LeaseCommands.revoke(writer, p.getLeaseRevoke()));

  private static final LogCommand LEASE_CHECKPOINT =
      new LogCommand(
          Kind.CLUSTER,
          p -> 0,
          (p, writer, ledger, index, ranges) ->
              LeaseCommands.checkpoint(writer, p.getLeaseCheckpoint()));

  private static final LogCommand ALARM =
      new LogCommand(
          Kind.RECOVERY,
          p -> 0,
          (p, writer, ledger, index, ranges) -> Alarms.apply(writer, p.getAlarm()));

  private static final LogCommand MEMBER =
      new LogCommand(
          Kind.CLUSTER,
          p -> 0,
          (p, writer, ledger, index, ranges) -> MemberCommands.apply(writer, p.getMember(), index));

  private static final LogCommand SEAL = new LogCommand(Kind.RECOVERY, p -> 0, MEMBER.effect);

  private static final LogCommand DOWNGRADE =
      new LogCommand(
          Kind.CLUSTER,
          p -> 0,
          (p, writer, ledger, index, ranges) -> Downgrades.apply(writer, p.getDowngrade()));

  private static final LogCommand MIRROR =
      new LogCommand(
          Kind.MIRRORED,
          p -> Costs.of(p.getMirror()),
          (p, writer, ledger, index, ranges) ->
              MirrorCommands.apply(writer, ledger, p.getMirror()));

  private static final LogCommand QUOTA =
      new LogCommand(
          Kind.CONTENTS,
          p -> 0,
          (p, writer, ledger, index, ranges) ->
              writer
                  .quotas()
                  .apply(writer, p.getQuota())
                  .setHeader(ResponseHeader.newBuilder().setRevision(writer.revision())));

  private static final LogCommand AUTH =
      new LogCommand(
          Kind.CONTENTS,
          p -> 0,
          (p, writer, ledger, index, ranges) -> auth(p, writer, ledger, index));

  /** An administrator must be able to log in, in order to disarm an alarm. */
  private static final LogCommand LOGIN =
      new LogCommand(
          Kind.RECOVERY,
          p -> 0,
          (p, writer, ledger, index, ranges) -> auth(p, writer, ledger, index));

  private static final LogCommand UNKNOWN =
      new LogCommand(
          Kind.CLUSTER,
          p -> 0,
          (p, writer, ledger, index, ranges) -> {
            throw new IllegalStateException(
                "log entry " + index + " holds a command that this release does not know");
          });

  private final Kind kind;
  private final ToLongFunction<ProposalOrBuilder> cost;
  private final Effect effect;

  private LogCommand(Kind kind, ToLongFunction<ProposalOrBuilder> cost, Effect effect) {
    this.kind = kind;
    this.cost = cost;
    this.effect = effect;
  }

  private static LogCommand of(ProposalOrBuilder proposal) {
    return switch (proposal.getRequestCase()) {
      case PUT -> PUT;
      case DELETE_RANGE -> DELETE_RANGE;
      case TXN -> TXN;
      case COMPACTION -> COMPACTION;
      case LEASE_GRANT -> LEASE_GRANT;
      case LEASE_REVOKE -> LEASE_REVOKE;
      case LEASE_CHECKPOINT -> LEASE_CHECKPOINT;
      case ALARM -> ALARM;
      case MEMBER -> proposal.getMember().hasSeal() ? SEAL : MEMBER;
      case DOWNGRADE -> DOWNGRADE;
      case MIRROR -> MIRROR;
      case QUOTA -> QUOTA;
      case AUTH -> proposal.getAuth().hasIssueToken() ? LOGIN : AUTH;
      case REQUEST_NOT_SET -> UNKNOWN;
    };
  }

  /** Returns the estimated size of a command in bytes; 0 if it is accepted even without space. */
  public static long cost(ProposalOrBuilder proposal) {
    return of(proposal).cost.applyAsLong(proposal);
  }

  /** Throws a {@link MetastoreException} if an alarm, a mirror or a seal forbids a command. */
  public static void checkRestrictions(int alarms, Proposal proposal) {
    if (alarms != 0) {
      Admission.check(alarms, of(proposal).kind, cost(proposal));
    }
  }

  /**
   * Throws what the effect of a put, a transaction or a change of users would throw on a state.
   * Changes nothing, and runs on any thread.
   */
  public static void checkContents(
      Proposal proposal, ReadState state, KeyQuotas quotas, AuthState auth) {
    if (proposal.hasPut()) {
      Txns.check(state, quotas, proposal.getPut());
    } else if (proposal.hasTxn()) {
      Txns.check(state, quotas, proposal.getTxn());
    } else if (proposal.hasAuth()) {
      var _ = AuthCommands.apply(AuthLedger.forTrial(auth), proposal.getAuth(), 0, 0);
    }
  }

  /**
   * Checks the restrictions and the caller's permissions at a proposal's place in the log, and
   * executes its command: the whole effect, in one revision, or nothing.
   *
   * @param index log index of the proposal's entry
   * @param ledger checks the caller's permissions, and receives changes of users and roles
   * @param collector collects the records of the reply. Without one they are collected into the
   *     writer's room, and a reply that exceeds the room is dropped
   * @throws IllegalStateException if this release does not know the command, or refuses it after a
   *     change; the node must then stop
   */
  public static Reply execute(
      long index,
      Proposal proposal,
      MvccWriter writer,
      AuthLedger ledger,
      @Nullable RangeCollector collector) {
    requireKnown(index, proposal);
    long writes = writer.view().writes();
    try {
      RangeCollector ranges =
          collector == null ? RangeCollector.into(writer.replyRoom()) : collector;
      checkRestrictions(writer.alarms(), proposal);
      ledger.check(proposal);
      Message.Builder response = of(proposal).effect.apply(proposal, writer, ledger, index, ranges);
      boolean fits = !writer.replyRoom().isExceeded();
      writer.endCommand();
      return fits ? new Reply.Done(response) : new Reply.Refused(ErrorCode.REPLY_TOO_LARGE);
    } catch (MetastoreException e) {
      // A change cannot be undone, and the caller of a refused command expects none.
      if (writer.view().writes() != writes) {
        throw new IllegalStateException(
            "log entry %d was refused after %d changes"
                .formatted(index, writer.view().writes() - writes),
            e);
      }
      return new Reply.Refused(e.code(), String.valueOf(e.getMessage()));
    }
  }

  /**
   * Refuses a field of our own that this release would ignore, while other members may not. The
   * requests of clients may have any field: all releases ignore those that they do not know.
   */
  private static void requireKnown(long index, Proposal proposal) {
    if (!proposal.getUnknownFields().isEmpty()
        || !proposal.getMember().getUnknownFields().isEmpty()
        || !proposal.getAuth().getUnknownFields().isEmpty()) {
      throw new IllegalStateException(
          "log entry "
              + index
              + " holds a command that this release does not know; it needs a later release");
    }
  }

  private static Message.Builder put(MvccWriter writer, PutRequest request, RangeCollector ranges) {
    Txns.check(writer, writer.quotas(), request);
    return Txns.put(writer, request, ranges);
  }

  private static Message.Builder auth(
      Proposal proposal, MvccWriter writer, AuthLedger ledger, long index) {
    return AuthCommands.apply(ledger, proposal.getAuth(), index, writer.revision());
  }
}
