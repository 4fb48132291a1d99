package io.metastore.app.extremes;

import com.google.protobuf.MessageLite;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.support.model.Command;

/** Conversion of the model's commands to requests, as far as the workloads use their options. */
final class Requests {
  private Requests() {}

  static MessageLite of(Command command) {
    return switch (command) {
      case Command.Range range -> range(range);
      case Command.Stream stream -> range(stream.range());
      case Command.Put put -> put(put);
      case Command.Delete delete -> delete(delete);
      case Command.Txn txn -> txn(txn);
      case Command.Revoke revoke -> LeaseRevokeRequest.newBuilder().setID(revoke.id()).build();
      case Command.LeaseKeys lease -> leaseKeys(lease.id());
      default -> throw new IllegalArgumentException("no request for " + command);
    };
  }

  static RangeRequest range(Command.Range range) {
    return RangeRequest.newBuilder()
        .setKey(Padding.expand(range.keys().key()))
        .setRangeEnd(Padding.expand(range.keys().end()))
        .setRevision(range.revision())
        .setSortOrder(RangeRequest.SortOrder.valueOf(range.sort().order().name()))
        .setSortTarget(RangeRequest.SortTarget.valueOf(range.sort().target().name()))
        .build();
  }

  static PutRequest put(Command.Put put) {
    return PutRequest.newBuilder()
        .setKey(Padding.expand(put.key()))
        .setValue(Padding.expand(put.value()))
        .setLease(put.lease())
        .build();
  }

  private static DeleteRangeRequest delete(Command.Delete delete) {
    return DeleteRangeRequest.newBuilder()
        .setKey(Padding.expand(delete.keys().key()))
        .setRangeEnd(Padding.expand(delete.keys().end()))
        .setPrevKv(delete.prevKv())
        .build();
  }

  private static TxnRequest txn(Command.Txn txn) {
    TxnRequest.Builder request = TxnRequest.newBuilder();
    for (Command.Operation operation : txn.success()) {
      RequestOp.Builder op = RequestOp.newBuilder();
      request.addSuccess(
          switch (operation) {
            case Command.Range range -> op.setRequestRange(range(range));
            case Command.Put put -> op.setRequestPut(put(put));
            case Command.Delete delete -> op.setRequestDeleteRange(delete(delete));
            case Command.Txn nested -> op.setRequestTxn(txn(nested));
          });
    }
    return request.build();
  }

  static LeaseTimeToLiveRequest leaseKeys(long lease) {
    return LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build();
  }

  static WatchRequest watch(Command.Watch watch, boolean fragments) {
    return WatchRequest.newBuilder()
        .setCreateRequest(
            WatchCreateRequest.newBuilder()
                .setKey(Padding.expand(watch.keys().key()))
                .setRangeEnd(Padding.expand(watch.keys().end()))
                .setStartRevision(watch.from())
                .setPrevKv(watch.prevKv())
                .setProgressNotify(true)
                .setFragment(fragments))
        .build();
  }
}
