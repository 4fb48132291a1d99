package io.metastore.core.value;

import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Packs the large values of a proposal.
 *
 * <p>The fields that describe a packed value are in messages that clients write, and earlier
 * releases have logged whatever a client sent. So these fields count only in a proposal with {@code
 * unpacked_size}, which no client can set. In all others they are ignored, as etcd ignores them.
 */
// A rewrite returns its argument if it changes nothing, so small writes are not copied.
@SuppressWarnings("ReferenceEquality")
public final class ProposalPacking {
  private static final Rewrite PACK = new Rewrite(ProposalPacking::pack, ProposalPacking::pack);
  private static final Rewrite CLEAR = new Rewrite(ProposalPacking::clear, ProposalPacking::clear);

  private ProposalPacking() {}

  /** Returns a proposal in which no value counts as packed, unless {@link #pack} has made it. */
  public static Proposal sanitize(Proposal proposal) {
    return proposal.getUnpackedSize() == 0 ? CLEAR.apply(proposal) : proposal;
  }

  /** Packs the large values of a {@linkplain #sanitize sanitized} proposal that is not packed. */
  public static Proposal pack(Proposal proposal) {
    Proposal packed = PACK.apply(proposal);
    return packed == proposal
        ? proposal
        : packed.toBuilder().setUnpackedSize(proposal.getSerializedSize()).build();
  }

  /** Returns the size of a proposal before it was packed, by which queues count it. */
  public static int unpackedSize(Proposal proposal) {
    return Math.max(proposal.getUnpackedSize(), proposal.getSerializedSize());
  }

  private static PutRequest pack(PutRequest put) {
    if (!PackedValue.isLarge(put.getValue().size())) {
      return put;
    }
    PackedValue value = PackedValue.pack(put.getValue());
    return put.toBuilder()
        .setValue(value.bytes())
        .setMetastoreCodec(value.codec().number())
        .setMetastoreLength(value.length())
        .setMetastoreChecksum(value.checksum())
        .build();
  }

  private static BackupVersion pack(BackupVersion version) {
    if (!PackedValue.isLarge(version.getKeyValue().getValue().size())) {
      return version;
    }
    PackedValue value = PackedValue.pack(version.getKeyValue().getValue());
    return version.toBuilder()
        .setKeyValue(version.getKeyValue().toBuilder().setValue(value.bytes()))
        .setCodec(value.codec().number())
        .setLength(value.length())
        .setChecksum(value.checksum())
        .build();
  }

  private static PutRequest clear(PutRequest put) {
    return put.getMetastoreLength() == 0 ? put : put.toBuilder().clearMetastoreLength().build();
  }

  private static BackupVersion clear(BackupVersion version) {
    return version.getLength() == 0 ? version : version.toBuilder().clearLength().build();
  }

  /** Change of each message with a value, wherever it is in a proposal. */
  private record Rewrite(UnaryOperator<PutRequest> puts, UnaryOperator<BackupVersion> versions) {
    Proposal apply(Proposal proposal) {
      if (proposal.hasPut()) {
        PutRequest put = puts.apply(proposal.getPut());
        return put == proposal.getPut() ? proposal : proposal.toBuilder().setPut(put).build();
      }
      if (proposal.hasTxn()) {
        TxnRequest txn = apply(proposal.getTxn());
        return txn == proposal.getTxn() ? proposal : proposal.toBuilder().setTxn(txn).build();
      }
      List<BackupVersion> before = proposal.getMirror().getPiece().getVersionsList();
      List<BackupVersion> after = map(before, versions);
      if (after == before) {
        return proposal;
      }
      Proposal.Builder changed = proposal.toBuilder();
      changed.getMirrorBuilder().getPieceBuilder().clearVersions().addAllVersions(after);
      return changed.build();
    }

    private TxnRequest apply(TxnRequest txn) {
      List<RequestOp> success = map(txn.getSuccessList(), this::apply);
      List<RequestOp> failure = map(txn.getFailureList(), this::apply);
      return success == txn.getSuccessList() && failure == txn.getFailureList()
          ? txn
          : txn.toBuilder()
              .clearSuccess()
              .addAllSuccess(success)
              .clearFailure()
              .addAllFailure(failure)
              .build();
    }

    private RequestOp apply(RequestOp op) {
      if (op.hasRequestTxn()) {
        TxnRequest txn = apply(op.getRequestTxn());
        return txn == op.getRequestTxn() ? op : op.toBuilder().setRequestTxn(txn).build();
      }
      PutRequest put = puts.apply(op.getRequestPut());
      return put == op.getRequestPut() ? op : op.toBuilder().setRequestPut(put).build();
    }

    private static <T> List<T> map(List<T> list, UnaryOperator<T> change) {
      List<T> result = list;
      for (int i = 0; i < list.size(); i++) {
        T changed = change.apply(list.get(i));
        if (changed != list.get(i)) {
          result = result == list ? new ArrayList<>(list) : result;
          result.set(i, changed);
        }
      }
      return result;
    }
  }
}
