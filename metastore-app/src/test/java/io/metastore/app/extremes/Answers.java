package io.metastore.app.extremes;

import io.metastore.core.message.DeleteRangeResponse;
import io.metastore.core.message.Event;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.LeaseRevokeResponse;
import io.metastore.core.message.LeaseTimeToLiveResponse;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.ResponseOp;
import io.metastore.core.message.TxnResponse;
import io.metastore.support.model.Answer;
import io.metastore.support.model.KeyChange;
import io.metastore.support.model.KeyState;
import java.util.List;
import java.util.Optional;

/** Conversion of responses to the model's answers. */
final class Answers {
  private Answers() {}

  static Answer of(RangeResponse range) {
    return new Answer.Found(
        range.getHeader().getRevision(),
        states(range.getKvsList()),
        range.getMore(),
        range.getCount());
  }

  static Answer of(PutResponse put) {
    return new Answer.Stored(
        put.getHeader().getRevision(), state(put.hasPrevKv(), put.getPrevKv()));
  }

  static Answer of(DeleteRangeResponse delete) {
    return new Answer.Deleted(
        delete.getHeader().getRevision(), delete.getDeleted(), states(delete.getPrevKvsList()));
  }

  static Answer of(TxnResponse txn) {
    List<Answer> answers = txn.getResponsesList().stream().map(Answers::of).toList();
    return new Answer.Executed(txn.getHeader().getRevision(), txn.getSucceeded(), answers);
  }

  static Answer of(LeaseRevokeResponse revoke) {
    return new Answer.Revoked(revoke.getHeader().getRevision());
  }

  static Answer of(LeaseTimeToLiveResponse lease) {
    List<String> keys = lease.getKeysList().stream().map(Padding::shorten).sorted().toList();
    return new Answer.LeaseDetails(
        lease.getHeader().getRevision(), lease.getID(), lease.getGrantedTTL(), keys);
  }

  private static Answer of(ResponseOp op) {
    return switch (op.getResponseCase()) {
      case RESPONSE_RANGE -> of(op.getResponseRange());
      case RESPONSE_PUT -> of(op.getResponsePut());
      case RESPONSE_DELETE_RANGE -> of(op.getResponseDeleteRange());
      case RESPONSE_TXN -> of(op.getResponseTxn());
      case RESPONSE_NOT_SET -> throw new AssertionError("an operation has no response");
    };
  }

  static KeyChange change(Event event) {
    return new KeyChange(
        event.getType() == Event.EventType.PUT,
        state(event.getKv()),
        state(event.hasPrevKv(), event.getPrevKv()));
  }

  /** Returns the revision of a write. */
  static long revision(Answer answer) {
    return switch (answer) {
      case Answer.Stored put -> put.revision();
      case Answer.Deleted delete -> delete.revision();
      case Answer.Executed txn -> txn.revision();
      case Answer.Revoked revoke -> revoke.revision();
      default -> throw new IllegalArgumentException("not of a write: " + answer);
    };
  }

  private static List<KeyState> states(List<KeyValue> records) {
    return records.stream().map(Answers::state).toList();
  }

  private static Optional<KeyState> state(boolean present, KeyValue record) {
    return present ? Optional.of(state(record)) : Optional.empty();
  }

  private static KeyState state(KeyValue record) {
    return new KeyState(
        Padding.shorten(record.getKey()),
        Padding.shorten(record.getValue()),
        record.getCreateRevision(),
        record.getModRevision(),
        record.getVersion(),
        record.getLease());
  }
}
