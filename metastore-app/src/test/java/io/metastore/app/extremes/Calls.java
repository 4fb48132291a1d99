package io.metastore.app.extremes;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.grpc.Status;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.app.grpc.stub.WatchGrpc;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.TxnRequest;
import io.metastore.support.model.Answer;
import io.metastore.support.model.Command;
import io.metastore.support.model.KeyChange;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Single attempts to execute the model's commands at a member. */
final class Calls {
  private Calls() {}

  static Answer execute(Connection to, Command command) throws InterruptedException {
    return switch (Requests.of(command)) {
      case RangeRequest range when command instanceof Command.Stream -> stream(to, range);
      case RangeRequest range -> Answers.of(to.call(KVGrpc.getRangeMethod(), range));
      case PutRequest put -> Answers.of(to.call(KVGrpc.getPutMethod(), put));
      case DeleteRangeRequest delete -> Answers.of(to.call(KVGrpc.getDeleteRangeMethod(), delete));
      case TxnRequest txn -> Answers.of(to.call(KVGrpc.getTxnMethod(), txn));
      case LeaseRevokeRequest lease -> Answers.of(to.call(LeaseGrpc.getLeaseRevokeMethod(), lease));
      case LeaseTimeToLiveRequest lease ->
          Answers.of(to.call(LeaseGrpc.getLeaseTimeToLiveMethod(), lease));
      default -> throw new IllegalArgumentException("no call for " + command);
    };
  }

  private static Answer stream(Connection to, RangeRequest range) throws InterruptedException {
    RangeResponse.Builder merged = RangeResponse.newBuilder();
    to.stream(
        KVGrpc.getRangeStreamMethod(),
        range,
        chunk -> {
          assertFalse(merged.hasHeader(), "a stream goes on after its last chunk");
          merged.mergeFrom(chunk.getRangeResponse());
          return true;
        });
    return Answers.of(merged.build());
  }

  /** Watches until a number of events have arrived. */
  static Answer watch(Connection to, Command.Watch watch, boolean fragments, int count)
      throws InterruptedException {
    AtomicBoolean ended = new AtomicBoolean();
    List<KeyChange> events = new ArrayList<>();
    to.stream(
        WatchGrpc.getWatchMethod(),
        Requests.watch(watch, fragments),
        response -> {
          if (!fragments && response.getCompactRevision() > 0) {
            // A revision may be too large for one response.
            ended.set(true);
            return false;
          }
          if (response.getCanceled()) {
            String reason = response.getCancelReason().replaceFirst(".* desc = ", "");
            throw Status.ABORTED.withDescription(reason).asRuntimeException();
          }
          response.getEventsList().forEach(event -> events.add(Answers.change(event)));
          return events.size() < count || response.getFragment();
        });
    return ended.get() ? watch(to, watch, true, count) : new Answer.Events(events);
  }
}
