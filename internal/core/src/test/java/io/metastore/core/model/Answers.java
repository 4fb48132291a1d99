package io.metastore.core.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.protobuf.ByteString;
import io.metastore.core.message.AlarmResponse;
import io.metastore.core.message.DeleteRangeResponse;
import io.metastore.core.message.Event;
import io.metastore.core.message.HashKVResponse;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.LeaseGrantResponse;
import io.metastore.core.message.LeaseLeasesResponse;
import io.metastore.core.message.LeaseStatus;
import io.metastore.core.message.LeaseTimeToLiveResponse;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.message.ResponseOp;
import io.metastore.core.message.TxnResponse;
import io.metastore.support.model.Answer;
import io.metastore.support.model.Command;
import io.metastore.support.model.KeyChange;
import io.metastore.support.model.KeyState;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** Converter from core's responses to answers of the model. */
public final class Answers {
  private Answers() {}

  static String text(ByteString bytes) {
    return bytes.toString(StandardCharsets.ISO_8859_1);
  }

  /** Returns the revision of a response's own header, which must be complete. */
  static long revision(ResponseHeader header) {
    assertNotEquals(0, header.getClusterId(), "no cluster in a header");
    assertNotEquals(0, header.getMemberId(), "no member in a header");
    assertNotEquals(0, header.getRaftTerm(), "no term in a header");
    return header.getRevision();
  }

  /**
   * Returns the revision of a header inside a transaction's response, which must have no other
   * field.
   */
  private static long nested(boolean present, ResponseHeader header) {
    assertEquals(true, present, "a nested header is missing");
    assertEquals(
        ResponseHeader.newBuilder().setRevision(header.getRevision()).build(),
        header,
        "a nested header");
    return header.getRevision();
  }

  static Answer of(long revision, RangeResponse response) {
    return new Answer.Found(
        revision, states(response.getKvsList()), response.getMore(), response.getCount());
  }

  static Answer of(long revision, PutResponse response) {
    return new Answer.Stored(
        revision,
        response.hasPrevKv() ? Optional.of(state(response.getPrevKv())) : Optional.empty());
  }

  static Answer of(long revision, DeleteRangeResponse response) {
    return new Answer.Deleted(revision, response.getDeleted(), states(response.getPrevKvsList()));
  }

  static Answer of(long revision, TxnResponse response) {
    return new Answer.Executed(
        revision,
        response.getSucceeded(),
        response.getResponsesList().stream().map(Answers::of).toList());
  }

  private static Answer of(ResponseOp op) {
    return switch (op.getResponseCase()) {
      case RESPONSE_RANGE -> {
        RangeResponse range = op.getResponseRange();
        yield of(nested(range.hasHeader(), range.getHeader()), range);
      }
      case RESPONSE_PUT -> {
        PutResponse put = op.getResponsePut();
        yield of(nested(put.hasHeader(), put.getHeader()), put);
      }
      case RESPONSE_DELETE_RANGE -> {
        DeleteRangeResponse delete = op.getResponseDeleteRange();
        yield of(nested(delete.hasHeader(), delete.getHeader()), delete);
      }
      case RESPONSE_TXN -> {
        TxnResponse txn = op.getResponseTxn();
        yield of(nested(txn.hasHeader(), txn.getHeader()), txn);
      }
      case RESPONSE_NOT_SET -> throw new AssertionError("an operation has no response");
    };
  }

  static Answer of(HashKVResponse response) {
    return new Answer.Hashed(
        revision(response.getHeader()),
        response.getHash(),
        response.getCompactRevision(),
        response.getHashRevision());
  }

  static Answer of(AlarmResponse response) {
    return new Answer.AlarmList(
        revision(response.getHeader()),
        response.getAlarmsList().stream()
            .map(
                alarm ->
                    new Command.Alarm(
                        Command.AlarmKind.valueOf(alarm.getAlarm().name()), alarm.getMemberID()))
            .toList());
  }

  static Answer of(LeaseGrantResponse response) {
    assertEquals("", response.getError());
    return new Answer.Granted(revision(response.getHeader()), response.getID(), response.getTTL());
  }

  /**
   * Returns the granted TTL instead of the time left, because the clock does not run in this test.
   */
  static Answer of(LeaseTimeToLiveResponse response) {
    long ttl = response.getTTL() < 0 ? response.getTTL() : response.getGrantedTTL();
    return new Answer.LeaseDetails(
        revision(response.getHeader()),
        response.getID(),
        ttl,
        response.getKeysList().stream().map(Answers::text).toList());
  }

  static Answer of(LeaseLeasesResponse response) {
    return new Answer.LeaseIds(
        revision(response.getHeader()),
        response.getLeasesList().stream().map(LeaseStatus::getID).sorted().toList());
  }

  /** Converts an event for watchers. */
  public static KeyChange event(Event event) {
    return new KeyChange(
        event.getType() == Event.EventType.PUT,
        state(event.getKv()),
        event.hasPrevKv() ? Optional.of(state(event.getPrevKv())) : Optional.empty());
  }

  private static List<KeyState> states(List<KeyValue> kvs) {
    return kvs.stream().map(Answers::state).toList();
  }

  private static KeyState state(KeyValue kv) {
    return new KeyState(
        text(kv.getKey()),
        text(kv.getValue()),
        kv.getCreateRevision(),
        kv.getModRevision(),
        kv.getVersion(),
        kv.getLease());
  }
}
