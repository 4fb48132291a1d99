package io.metastore.core.mirror;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.auth.AuthLedger;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.MirrorClear;
import io.metastore.core.message.MirrorCommand;
import io.metastore.core.message.MirrorPhase;
import io.metastore.core.message.MirrorPiece;
import io.metastore.core.message.MirrorState;
import io.metastore.core.message.MirrorStatus;
import io.metastore.core.message.MirrorUsers;
import io.metastore.core.mvcc.HistoryWriter;
import io.metastore.core.mvcc.LeaseRecord;
import io.metastore.core.mvcc.MvccWriter;
import io.metastore.core.mvcc.StoreClearing;

/**
 * Commands on mirrors. {@link MirrorCheck} has checked their contents.
 *
 * <p>Belongs to the apply thread.
 */
public final class MirrorCommands {
  /** Number of keys that one command removes. */
  private static final int CLEARED_MAX = 10_000;

  private MirrorCommands() {}

  /**
   * Applies a command, unless it was made for another state of the mirror. The response has the
   * present state in either case.
   *
   * @throws MetastoreException if the cluster is no mirror of the command's source
   */
  public static MirrorStatus.Builder apply(
      MvccWriter writer, AuthLedger ledger, MirrorCommand command) {
    MirrorState before = MirrorTable.find(writer.view());
    if (command.getAfter() == before.getCommands()) {
      requireSource(writer, ledger, command, before);
      MirrorState.Builder state =
          before.toBuilder().setSource(command.getSource()).setCommands(before.getCommands() + 1);
      switch (command.getChangeCase()) {
        case CLEAR -> clear(writer, command.getClear(), state);
        case PIECE -> add(writer, command.getPiece(), state);
        case USERS -> replaceUsers(ledger, command.getUsers());
        case END -> end(writer, state);
        case CHANGE_NOT_SET ->
            throw new IllegalStateException(
                "a log entry has a command on a mirror that this release does not know");
      }
      MirrorTable.put(writer, state.build());
      writer.quotas().forgetUse();
    }
    return MirrorTable.status(writer);
  }

  private static void requireSource(
      MvccWriter writer, AuthLedger ledger, MirrorCommand command, MirrorState before) {
    boolean valid =
        switch (before.getPhase()) {
          case MIRROR_NONE -> command.hasClear() && isNew(writer, ledger);
          case MIRROR_CLEARING, MIRROR_PARTIAL, MIRROR_COMPLETE ->
              before.getSource() == command.getSource();
          case MIRROR_ENDED, UNRECOGNIZED -> false;
        };
    if (!valid) {
      throw MetastoreException.of(ErrorCode.MIRROR_SOURCE);
    }
  }

  private static boolean isNew(MvccWriter writer, AuthLedger ledger) {
    return writer.revision() == 1
        && ledger.state().users().isEmpty()
        && ledger.state().roles().isEmpty();
  }

  private static void clear(MvccWriter writer, MirrorClear clear, MirrorState.Builder state) {
    byte[] cleared =
        new StoreClearing(writer).step(state.getClearedKey().toByteArray(), CLEARED_MAX);
    boolean complete = cleared.length == 0;
    writer.continueAt(writer.revision(), complete ? 0 : writer.keys());
    state
        .setPhase(complete ? MirrorPhase.MIRROR_PARTIAL : MirrorPhase.MIRROR_CLEARING)
        .setCopied(false)
        .setRevision(0)
        .setSubRevision(0)
        .setCompactedRevision(clear.getCompactedRevision())
        .setPurgedRevision(clear.getPurgedRevision())
        .setClearedKey(ByteString.copyFrom(cleared));
  }

  private static void add(MvccWriter writer, MirrorPiece piece, MirrorState.Builder state) {
    if (state.getPhase() == MirrorPhase.MIRROR_CLEARING
        || !follows(piece, state)
        // Readers must not see the store go back.
        || (!piece.getPartial() && piece.getRevision() < writer.revision())) {
      throw MetastoreException.of(ErrorCode.MIRROR_SOURCE);
    }
    HistoryWriter history = writer.history(state.getPurgedRevision());
    piece
        .getLeasesList()
        .forEach(
            lease ->
                history.add(
                    new LeaseRecord(
                        lease.getId(), lease.getTtlSeconds(), lease.getRemainingSeconds())));
    for (BackupVersion version : piece.getVersionsList()) {
      if (!history.add(version)) {
        throw new IllegalStateException(
            "a mirror has a newer version of a key than "
                + version.getKeyValue().getModRevision()
                + ", but was copied up to "
                + state.getRevision());
      }
    }
    piece.getEndedLeasesList().forEach(history::endLease);
    writer.continueAt(Math.max(writer.revision(), piece.getRevision()), history.keys());
    if (!piece.getPartial() && piece.getCompactedRevision() > writer.compactedRevision()) {
      writer.compactTo(piece.getCompactedRevision());
    }
    if (piece.getVersionsCount() > 0) {
      BackupVersion last = piece.getVersions(piece.getVersionsCount() - 1);
      state.setRevision(last.getKeyValue().getModRevision()).setSubRevision(last.getSubRevision());
    }
    state
        .setPhase(piece.getPartial() ? MirrorPhase.MIRROR_PARTIAL : MirrorPhase.MIRROR_COMPLETE)
        .setCopied(state.getCopied() || !piece.getPartial());
  }

  /** Returns true if all versions of a piece are newer than those that the mirror has. */
  private static boolean follows(MirrorPiece piece, MirrorState.Builder state) {
    if (piece.getVersionsCount() == 0) {
      return true;
    }
    BackupVersion first = piece.getVersions(0);
    long revision = first.getKeyValue().getModRevision();
    return revision > state.getRevision()
        || (revision == state.getRevision() && first.getSubRevision() > state.getSubRevision());
  }

  private static void replaceUsers(AuthLedger ledger, MirrorUsers users) {
    ledger.replace(users.getAuth(), users.getUsersList(), users.getRolesList());
  }

  private static void end(MvccWriter writer, MirrorState.Builder state) {
    if (state.getPhase() != MirrorPhase.MIRROR_COMPLETE) {
      throw MetastoreException.of(ErrorCode.MIRROR_INCOMPLETE);
    }
    state.setPhase(MirrorPhase.MIRROR_ENDED);
    writer.leases().replaceTimes();
  }
}
