package io.metastore.core.txn;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.Compare;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.DeleteRangeResponse;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.message.ResponseOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import io.metastore.core.message.TxnResponseOrBuilder;
import io.metastore.core.mvcc.KeyCommands;
import io.metastore.core.mvcc.KeyQuotas;
import io.metastore.core.mvcc.MvccWriter;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.RevisionGaps;
import io.metastore.core.mvcc.range.RangeCollector;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Execution of transactions. The headers of the responses have only the revision. */
public final class Txns {
  private Txns() {}

  /**
   * Returns true if both branches, and all nested transactions, have only ranges. Such a
   * transaction gets no log entry, because it needs no permission to write.
   */
  public static boolean isReadOnly(TxnRequest request) {
    return onlyReads(request.getSuccessList()) && onlyReads(request.getFailureList());
  }

  private static boolean onlyReads(List<RequestOp> branch) {
    for (RequestOp op : branch) {
      if (!op.hasRequestRange() && !(op.hasRequestTxn() && isReadOnly(op.getRequestTxn()))) {
        return false;
      }
    }
    return true;
  }

  /** Returns true if every operation in both branches is a serializable range. */
  public static boolean isSerializable(TxnRequest request) {
    return operations(request)
        .allMatch(op -> op.hasRequestRange() && op.getRequestRange().getSerializable());
  }

  /** Returns what a read-only transaction may read: the keys of its conditions, and its ranges. */
  public static List<RangeRequest> reads(TxnRequest request) {
    Stream<RequestOp> ranges = allOperations(request).stream().filter(RequestOp::hasRequestRange);
    return Stream.concat(allCompared(request).stream(), ranges.map(RequestOp::getRequestRange))
        .toList();
  }

  private static Stream<RangeRequest> compared(TxnRequest request) {
    return request.getCompareList().stream()
        .map(
            compare ->
                RangeRequest.newBuilder()
                    .setKey(compare.getKey())
                    .setRangeEnd(compare.getRangeEnd())
                    .setKeysOnly(compare.getTarget() != Compare.CompareTarget.VALUE)
                    .build());
  }

  /** Returns what the conditions of a transaction, and of all nested ones, may read. */
  public static List<RangeRequest> allCompared(TxnRequest request) {
    return withNested(request).flatMap(Txns::compared).toList();
  }

  /** Returns the operations in both branches of a transaction, and of all nested ones. */
  public static List<RequestOp> allOperations(TxnRequest request) {
    return withNested(request).flatMap(Txns::operations).toList();
  }

  private static Stream<TxnRequest> withNested(TxnRequest request) {
    List<TxnRequest> all = new ArrayList<>(List.of(request));
    for (int i = 0; i < all.size(); i++) {
      operations(all.get(i))
          .filter(RequestOp::hasRequestTxn)
          .forEach(op -> all.add(op.getRequestTxn()));
    }
    return all.stream();
  }

  private static Stream<RequestOp> operations(TxnRequest request) {
    return Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream());
  }

  /**
   * Applies a transaction, either completely or not at all.
   *
   * @throws MetastoreException if it is refused; nothing was changed
   */
  public static TxnResponse.Builder apply(
      MvccWriter writer, TxnRequest request, RangeCollector ranges) {
    TxnPath path = checkedPath(writer, writer.quotas(), request);
    TxnResponse.Builder response = run(path, (op, to) -> write(writer, op, to, ranges));
    return response.setHeader(header(writer.revisionToRead()));
  }

  /**
   * Runs a {@linkplain #isReadOnly read-only} transaction.
   *
   * @throws MetastoreException if it reads a revision that is not available
   */
  public static TxnResponse.Builder read(
      ReadState state, TxnRequest request, RangeCollector ranges) {
    TxnPath path = checkedPath(state, KeyQuotas.NONE, request);
    TxnResponse.Builder response =
        run(path, (op, to) -> to.setResponseRange(ranges.range(state, op.getRequestRange())));
    return response.setHeader(header(state.revisionToRead()));
  }

  /** Applies a checked put, alone or in a transaction, and collects its {@code prev_kv}. */
  public static PutResponse.Builder put(
      MvccWriter writer, PutRequest request, RangeCollector ranges) {
    if (!request.getPrevKv() || !writer.isReplyExpected()) {
      return KeyCommands.put(writer, request);
    }
    RangeRequest key = RangeRequest.newBuilder().setKey(request.getKey()).build();
    List<KeyValue> previous = ranges.previous(writer, key, PutResponse.PREV_KV_FIELD_NUMBER);
    PutResponse.Builder response = KeyCommands.put(writer, request);
    previous.forEach(response::setPrevKv);
    return response;
  }

  /** Applies a delete, alone or in a transaction, and collects its {@code prev_kvs}. */
  public static DeleteRangeResponse.Builder deleteRange(
      MvccWriter writer, DeleteRangeRequest request, RangeCollector ranges) {
    List<KeyValue> previous =
        request.getPrevKv() && writer.isReplyExpected()
            ? ranges.previous(writer, deleted(request), DeleteRangeResponse.PREV_KVS_FIELD_NUMBER)
            : List.of();
    return KeyCommands.deleteRange(writer, request).addAllPrevKvs(previous);
  }

  /** Returns the request that reads the keys of a delete. */
  public static RangeRequest deleted(DeleteRangeRequest request) {
    return RangeRequest.newBuilder()
        .setKey(request.getKey())
        .setRangeEnd(request.getRangeEnd())
        .build();
  }

  /** Returns false if only a quota can make {@code check} refuse an operation, on any state. */
  public static boolean mayBeRefused(RequestOp op) {
    return op.getRequestPut().getLease() != 0
        || KeyCommands.needsKey(op.getRequestPut())
        || op.getRequestRange().getRevision() != 0;
  }

  /** Throws a {@link MetastoreException} if a put is impossible on a state. */
  public static void check(ReadState state, KeyQuotas quotas, PutRequest request) {
    checkPut(state, request, List.of());
    quotas.check(state, request);
  }

  /** Does the same for a transaction. */
  public static void check(ReadState state, KeyQuotas quotas, TxnRequest request) {
    var _ = checkedPath(state, quotas, request);
  }

  private static TxnPath checkedPath(ReadState state, KeyQuotas quotas, TxnRequest request) {
    TxnPath path = TxnPath.decide(state, request);
    check(state, path, new ArrayList<>());
    if (!quotas.isEmpty()) {
      quotas.check(state, path.flattened());
    }
    return path;
  }

  /**
   * Checks the operations that will run, on the state before the first of them.
   *
   * @param deletes the deletes that run earlier; this method adds those of the path
   */
  private static void check(ReadState state, TxnPath path, List<DeleteRangeRequest> deletes) {
    List<RequestOp> operations = path.operations();
    for (int i = 0; i < operations.size(); i++) {
      RequestOp op = operations.get(i);
      switch (op.getRequestCase()) {
        case REQUEST_RANGE -> checkRange(state, op.getRequestRange());
        case REQUEST_PUT -> checkPut(state, op.getRequestPut(), deletes);
        case REQUEST_TXN -> check(state, path.nested().get(i).orElseThrow(), deletes);
        case REQUEST_DELETE_RANGE -> deletes.add(op.getRequestDeleteRange());
        case REQUEST_NOT_SET -> {}
      }
    }
  }

  private static void checkRange(ReadState state, RangeRequest request) {
    long revision = request.getRevision();
    if (revision > state.revisionToRead()) {
      throw MetastoreException.of(ErrorCode.FUTURE_REV);
    }
    // Unlike in a plain range, a negative revision does not stand for the newest one here. It lies
    // below the compaction mark, except for -1 before the first compaction, which etcd accepts too.
    if (revision != 0 && RevisionGaps.isCompacted(state, revision)) {
      throw MetastoreException.of(ErrorCode.COMPACTED);
    }
  }

  /**
   * Checks a put. A put that keeps the value or lease of its key fails if an earlier operation
   * deletes the key. The check of the request does not find this for a delete without an upper
   * bound, so it is done here, before anything changes. etcd finds it only when it applies the put;
   * its process then crashes, and again at every restart.
   */
  private static void checkPut(
      ReadState state, PutRequest request, List<DeleteRangeRequest> deletes) {
    KeyCommands.refusal(state, request)
        .ifPresent(
            code -> {
              throw MetastoreException.of(code);
            });
    if (KeyCommands.needsKey(request)
        && deletes.stream().anyMatch(delete -> KeyCommands.covers(delete, request.getKey()))) {
      throw MetastoreException.of(ErrorCode.KEY_NOT_FOUND);
    }
  }

  /**
   * Returns the number of ranges that a read-only transaction has read, with those of nested
   * transactions.
   */
  public static int countRanges(TxnResponseOrBuilder response) {
    return response.getResponsesList().stream()
        .mapToInt(op -> op.hasResponseTxn() ? countRanges(op.getResponseTxn()) : 1)
        .sum();
  }

  /** Execution of one operation that is not a transaction. */
  @FunctionalInterface
  private interface Operation {
    void run(RequestOp op, ResponseOp.Builder to);
  }

  private static TxnResponse.Builder run(TxnPath path, Operation operation) {
    TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(path.succeeded());
    List<RequestOp> operations = path.operations();
    for (int i = 0; i < operations.size(); i++) {
      ResponseOp.Builder to = response.addResponsesBuilder();
      if (operations.get(i).hasRequestTxn()) {
        TxnPath nested = path.nested().get(i).orElseThrow();
        // Present with all fields 0, as in etcd, because clients dereference it.
        to.setResponseTxn(run(nested, operation).setHeader(ResponseHeader.getDefaultInstance()));
      } else {
        operation.run(operations.get(i), to);
      }
    }
    return response;
  }

  private static void write(
      MvccWriter writer, RequestOp op, ResponseOp.Builder to, RangeCollector ranges) {
    switch (op.getRequestCase()) {
      case REQUEST_RANGE -> {
        writer.countRange();
        if (writer.isReplyExpected()) {
          to.setResponseRange(ranges.range(writer, op.getRequestRange()));
        }
      }
      case REQUEST_PUT -> to.setResponsePut(put(writer, op.getRequestPut(), ranges));
      case REQUEST_DELETE_RANGE ->
          to.setResponseDeleteRange(deleteRange(writer, op.getRequestDeleteRange(), ranges));
      case REQUEST_TXN, REQUEST_NOT_SET ->
          throw new IllegalStateException(
              "an operation of a checked transaction is " + op.getRequestCase());
    }
  }

  private static ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }
}
