package io.metastore.core.apply;

import com.google.protobuf.Message;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.auth.AuthCommands;
import io.metastore.core.auth.AuthLedger;
import io.metastore.core.compact.Compaction;
import io.metastore.core.consensus.Reply;
import io.metastore.core.member.Downgrades;
import io.metastore.core.member.MemberCommands;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.PutRequest;
import io.metastore.core.mirror.MirrorCommands;
import io.metastore.core.mvcc.KeyCommands;
import io.metastore.core.mvcc.LeaseCommands;
import io.metastore.core.mvcc.MvccWriter;
import io.metastore.core.quota.Admission;
import io.metastore.core.quota.Alarms;
import io.metastore.core.txn.Txns;

/**
 * Execution of one proposal: selects the command and applies its whole effect, in one revision, or
 * nothing.
 */
public final class Execution {
  private Execution() {}

  /**
   * Executes a proposal and ends the command.
   *
   * @param index log index of the proposal's entry
   * @param ledger checks the caller's permissions, and receives changes of users and roles
   * @throws IllegalStateException if this release does not know the command; the node must then
   *     stop
   */
  public static Reply execute(long index, Proposal proposal, MvccWriter writer, AuthLedger ledger) {
    requireKnown(index, proposal);
    try {
      Admission.check(writer.alarms(), proposal);
      ledger.check(proposal);
      Message.Builder response = response(index, proposal, writer, ledger);
      boolean fits = !writer.replyRoom().isExceeded();
      writer.endCommand();
      return fits ? new Reply.Done(response) : new Reply.Refused(ErrorCode.REPLY_TOO_LARGE);
    } catch (MetastoreException e) {
      // A command throws this only before its first change.
      return new Reply.Refused(e.code());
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

  private static Message.Builder response(
      long index, Proposal proposal, MvccWriter writer, AuthLedger ledger) {
    return switch (proposal.getRequestCase()) {
      case PUT -> put(writer, proposal.getPut());
      case DELETE_RANGE -> KeyCommands.deleteRange(writer, proposal.getDeleteRange());
      case TXN -> Txns.apply(writer, proposal.getTxn());
      case COMPACTION -> Compaction.apply(writer, proposal.getCompaction());
      case ALARM -> Alarms.apply(writer, proposal.getAlarm());
      case LEASE_GRANT -> LeaseCommands.grant(writer, proposal.getLeaseGrant());
      case LEASE_REVOKE -> LeaseCommands.revoke(writer, proposal.getLeaseRevoke());
      case LEASE_CHECKPOINT -> LeaseCommands.checkpoint(writer, proposal.getLeaseCheckpoint());
      case MEMBER -> MemberCommands.apply(writer, proposal.getMember());
      case DOWNGRADE -> Downgrades.apply(writer, proposal.getDowngrade());
      case MIRROR -> MirrorCommands.apply(writer, ledger, proposal.getMirror());
      case AUTH -> AuthCommands.apply(ledger, proposal.getAuth(), index, writer.revision());
      case REQUEST_NOT_SET ->
          throw new IllegalStateException(
              "log entry " + index + " holds a command that this release does not know");
    };
  }

  private static Message.Builder put(MvccWriter writer, PutRequest request) {
    KeyCommands.refusal(writer, request)
        .ifPresent(
            code -> {
              throw MetastoreException.of(code);
            });
    return KeyCommands.put(writer, request);
  }
}
