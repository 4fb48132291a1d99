package io.metastore.app.audit;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.metastore.core.message.CampaignRequest;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.LockRequest;
import io.metastore.core.message.ProclaimRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.ResignRequest;
import io.metastore.core.message.ResponseOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import io.metastore.core.message.UnlockRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Write of a key or of a range, by a request or by an operation of a transaction.
 *
 * @param end end of the range, as in etcd's requests
 */
record KeyWrite(String action, Message request, ByteString key, ByteString end) {
  private static final ByteString NO_END = ByteString.copyFromUtf8("\0");

  /** Returns the writes of a request. Without a response, both branches of a transaction count. */
  static List<KeyWrite> of(Message request, @Nullable Object response) {
    return switch (request) {
      case PutRequest put -> one("Put", put, put.getKey());
      case DeleteRangeRequest delete ->
          List.of(new KeyWrite("DeleteRange", delete, delete.getKey(), delete.getRangeEnd()));
      case TxnRequest txn when response instanceof TxnResponse done ->
          ofBranch(
              done.getSucceeded() ? txn.getSuccessList() : txn.getFailureList(),
              done.getResponsesList());
      case TxnRequest txn -> ofBranch(operations(txn), List.of());
      case LockRequest lock -> below("Lock", lock, lock.getName());
      case UnlockRequest unlock -> one("Unlock", unlock, unlock.getKey());
      case CampaignRequest campaign -> below("Campaign", campaign, campaign.getName());
      case ProclaimRequest proclaim -> one("Proclaim", proclaim, proclaim.getLeader().getKey());
      case ResignRequest resign -> one("Resign", resign, resign.getLeader().getKey());
      default -> List.of();
    };
  }

  private static List<RequestOp> operations(TxnRequest txn) {
    List<RequestOp> both = new ArrayList<>(txn.getSuccessList());
    both.addAll(txn.getFailureList());
    return both;
  }

  private static List<KeyWrite> ofBranch(List<RequestOp> branch, List<ResponseOp> responses) {
    List<KeyWrite> writes = new ArrayList<>();
    for (int i = 0; i < branch.size(); i++) {
      RequestOp op = branch.get(i);
      writes.addAll(
          switch (op.getRequestCase()) {
            case REQUEST_PUT -> of(op.getRequestPut(), null);
            case REQUEST_DELETE_RANGE -> of(op.getRequestDeleteRange(), null);
            case REQUEST_TXN ->
                of(
                    op.getRequestTxn(),
                    i < responses.size() ? responses.get(i).getResponseTxn() : null);
            case REQUEST_RANGE, REQUEST_NOT_SET -> List.of();
          });
    }
    return writes;
  }

  private static List<KeyWrite> one(String action, Message request, ByteString key) {
    return List.of(new KeyWrite(action, request, key, ByteString.EMPTY));
  }

  /** The keys of a lock or an election begin with its name and a slash. */
  private static List<KeyWrite> below(String action, Message request, ByteString name) {
    ByteString first = name.concat(ByteString.copyFromUtf8("/"));
    return List.of(new KeyWrite(action, request, first, name.concat(ByteString.copyFromUtf8("0"))));
  }

  /** Returns true if the range begins within a prefix, or reaches into it. */
  boolean touches(ByteString prefix) {
    return key.startsWith(prefix)
        || (isBefore(key, prefix) && (end.equals(NO_END) || isBefore(prefix, end)));
  }

  private static boolean isBefore(ByteString one, ByteString other) {
    return ByteString.unsignedLexicographicalComparator().compare(one, other) < 0;
  }
}
