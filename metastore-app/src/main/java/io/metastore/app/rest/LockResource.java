package io.metastore.app.rest;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.LockGrpc;
import io.metastore.app.http.HttpReply;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.LockRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.tools.terminal.OutputRow;

/**
 * Resource {@code /locks/{name}}, over etcd's Lock service. The holder and those who wait have a
 * key each, with the name of the lock, a slash and the id of their lease. The oldest key has the
 * lock.
 */
final class LockResource {
  private static final ByteString SLASH = ByteString.copyFromUtf8("/");

  private LockResource() {}

  /** Returns the name of the lock, which must not be empty: every key would belong to it. */
  private static ByteString name(ApiRequest request) {
    ByteString name = request.name();
    if (name.isEmpty()) {
      throw ProblemException.invalid(
          "the path must have the name of a lock, such as /locks/backup");
    }
    return name;
  }

  /** Waits until the client has the lock. The end of the request ends the wait. */
  static void acquire(ApiRequest request) {
    long lease = request.parameters().only("lease").id("lease");
    LockRequest lock = LockRequest.newBuilder().setName(name(request)).setLease(lease).build();
    request.reply(
        request
            .call(LockGrpc.getLockMethod(), lock)
            .thenCompose(
                held ->
                    request.call(
                        KVGrpc.getRangeMethod(),
                        RangeRequest.newBuilder().setKey(held.getKey()).build()))
            .thenApply(LockResource::holder));
  }

  private static HttpReply holder(RangeResponse found) {
    if (found.getKvsCount() == 0) {
      throw ProblemException.of(ErrorCode.SESSION_EXPIRED); // the lease has ended in the meantime
    }
    return ResponseJson.object(row(found.getKvs(0)));
  }

  private static OutputRow row(KeyValue place) {
    return new OutputRow()
        .with("lease", ResponseJson.id(place.getLease()))
        .with("revision", place.getCreateRevision());
  }

  /** Lists the holder, and then those who wait, in their order. */
  static void list(ApiRequest request) {
    request.parameters().only();
    RequestedKeys places = RequestedKeys.prefix(name(request).concat(SLASH));
    RangeRequest range =
        RangeRequest.newBuilder()
            .setKey(places.key())
            .setRangeEnd(places.end())
            .setSortTarget(RangeRequest.SortTarget.CREATE)
            .setSortOrder(RangeRequest.SortOrder.ASCEND)
            .build();
    request.answer(
        KVGrpc.getRangeMethod(),
        range,
        found -> ResponseJson.list(found.getKvsList(), LockResource::row));
  }

  /** Gives up the lock, or a place among those who wait. */
  static void release(ApiRequest request) {
    Parameters parameters = request.parameters().only("lease");
    parameters.require("lease", "the lease that has the lock");
    // As in Go, a negative id is written with a minus sign.
    String lease = Long.toString(parameters.id("lease"), 16);
    ByteString key = name(request).concat(SLASH).concat(ByteString.copyFromUtf8(lease));
    request.answer(
        KVGrpc.getDeleteRangeMethod(),
        DeleteRangeRequest.newBuilder().setKey(key).build(),
        response -> {
          if (response.getDeleted() == 0) {
            throw ProblemException.notFound("the lease neither has this lock nor waits for it");
          }
          return HttpReply.empty(204);
        });
  }
}
