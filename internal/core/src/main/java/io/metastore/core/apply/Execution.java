package io.metastore.core.apply;

import com.google.protobuf.Message;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.auth.AuthLedger;
import io.metastore.core.consensus.Reply;
import io.metastore.core.message.Proposal;
import io.metastore.core.mvcc.MvccWriter;
import io.metastore.core.mvcc.range.RangeCollector;
import org.jspecify.annotations.Nullable;

/**
 * Execution of one proposal: the whole effect of its {@link LogCommand}, in one revision, or
 * nothing.
 */
public final class Execution {
  private Execution() {}

  /**
   * Executes a proposal and ends the command.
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
      Message.Builder response = LogCommand.run(index, proposal, writer, ledger, ranges);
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
}
