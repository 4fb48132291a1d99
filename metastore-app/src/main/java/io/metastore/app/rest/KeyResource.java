package io.metastore.app.rest;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.http.HttpReply;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Resource {@code /kv/{key}}: one key, or with parameters all keys that begin with it. */
final class KeyResource {
  /** Revision of the store that a response shows, or that a change has made. */
  static final String REVISION = "metastore-revision";

  private static final String BYTES = "application/octet-stream";

  private KeyResource() {}

  /** Answers GET. */
  static void read(ApiRequest request) {
    Parameters parameters =
        request.parameters().only("prefix", "keys", "count", "limit", "after", "watch", "revision");
    if (parameters.flag("watch")) {
      KeyWatch.start(request, parameters.only("watch", "prefix", "revision"));
    } else if (parameters.flag("prefix", parameters.hasAny("keys", "count", "limit", "after"))) {
      KeyList.start(
          request, parameters.only("prefix", "keys", "count", "limit", "after", "revision"));
    } else {
      readOne(request, parameters.only("prefix", "watch", "revision").number("revision"));
    }
  }

  private static void readOne(ApiRequest request, long revision) {
    Preconditions conditions = Preconditions.of(request.http());
    request.answer(
        KVGrpc.getRangeMethod(),
        RangeRequest.newBuilder().setKey(request.name()).setRevision(revision).build(),
        response -> {
          if (response.getKvsCount() == 0) {
            throw missing(request.name());
          }
          return present(request, response, revision, conditions);
        });
  }

  /**
   * Returns the refusal for a key that does not exist. Its hint does not depend on whether the key
   * with a leading slash exists, because the user may have no permission to know that.
   */
  private static ProblemException missing(ByteString key) {
    String path = RequestedKeys.encode(key);
    String hint =
        path.startsWith("/")
            ? ""
            : "a key that begins with a slash needs two in the path: /kv//" + path;
    return new ProblemException(
        HttpReply.problem(404, Status.Code.NOT_FOUND.value(), "etcdserver: key not found", hint));
  }

  private static HttpReply present(
      ApiRequest request, RangeResponse response, long revision, Preconditions conditions) {
    KeyValue kv = response.getKvs(0);
    if (conditions.match().filter(condition -> !condition.holds(kv.getModRevision())).isPresent()) {
      throw unmet(kv.getModRevision());
    }
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put(HttpHeaderNames.ETAG.toString(), tag(kv.getModRevision()));
    headers.put("vary", "accept");
    headers.put("cache-control", "no-cache"); // may be kept, but not used without asking
    headers.put(
        REVISION, String.valueOf(revision > 0 ? revision : response.getHeader().getRevision()));
    if (conditions
        .noneMatch()
        .filter(condition -> !condition.holds(kv.getModRevision()))
        .isPresent()) {
      return HttpReply.empty(304).with(headers);
    }
    headers.put("metastore-create-revision", String.valueOf(kv.getCreateRevision()));
    headers.put("metastore-mod-revision", String.valueOf(kv.getModRevision()));
    headers.put("metastore-version", String.valueOf(kv.getVersion()));
    if (kv.getLease() != 0) {
      headers.put("metastore-lease", ResponseJson.id(kv.getLease()));
    }
    HttpReply reply =
        request.wantsJson()
            ? ResponseJson.entry(kv)
            : new HttpReply(200, BYTES, kv.getValue().toByteArray(), Map.of());
    return reply.with(headers);
  }

  private static String tag(long modRevision) {
    return "\"" + modRevision + "\"";
  }

  /** Answers PUT, whose body is the value. */
  static void write(ApiRequest request) {
    Parameters parameters = request.parameters().only("lease", "no_lease");
    long lease = parameters.id("lease");
    boolean noLease = parameters.flag("no_lease");
    if (noLease && lease != 0) {
      throw ProblemException.invalid("parameters lease and no_lease exclude each other");
    }
    if (!request.http().header(HttpHeaderNames.CONTENT_ENCODING).isEmpty()) {
      // The encoding would be lost, and readers would get bytes that they cannot use.
      throw new ProblemException(
          HttpReply.problem(
              415,
              Status.Code.INVALID_ARGUMENT.value(),
              "the value must be sent without Content-Encoding"));
    }
    if (!request.http().header(HttpHeaderNames.CONTENT_RANGE).isEmpty()) {
      throw ProblemException.invalid("the value must be sent as a whole, without Content-Range");
    }
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(request.name())
            .setValue(ByteString.copyFrom(request.http().body()))
            .setLease(lease)
            .build();
    Preconditions conditions = Preconditions.of(request.http());
    int success = conditions.demandAbsence() ? 201 : 204;
    if (lease == 0 && !noLease) {
      request.reply(
          new LeaseKeepingPut(request, put, conditions)
              .send()
              .thenApply(revision -> written(success, revision)));
      return;
    }
    if (conditions.isEmpty()) {
      request.answer(
          KVGrpc.getPutMethod(), put, response -> written(204, response.getHeader().getRevision()));
      return;
    }
    request.reply(
        changeIf(request, conditions, RequestOp.newBuilder().setRequestPut(put).build())
            .thenApply(response -> written(success, response.getHeader().getRevision())));
  }

  private static HttpReply written(int status, long revision) {
    return HttpReply.empty(status)
        .with(
            Map.of(
                HttpHeaderNames.ETAG.toString(),
                tag(revision),
                REVISION,
                String.valueOf(revision)));
  }

  /** Answers DELETE with the number of deleted keys. */
  static void delete(ApiRequest request) {
    Parameters parameters = request.parameters().only("prefix", "all");
    parameters.requireAllIfEmpty(request.name());
    boolean prefix = parameters.flag("prefix");
    RequestedKeys keys =
        prefix ? RequestedKeys.prefix(request.name()) : RequestedKeys.one(request.name());
    DeleteRangeRequest delete =
        DeleteRangeRequest.newBuilder().setKey(keys.key()).setRangeEnd(keys.end()).build();
    Preconditions conditions = Preconditions.of(request.http());
    if (conditions.isEmpty()) {
      request.answer(
          KVGrpc.getDeleteRangeMethod(),
          delete,
          response -> number(response.getDeleted(), response.getHeader().getRevision()));
      return;
    }
    if (prefix) {
      throw ProblemException.invalid(
          "parameter prefix cannot be combined with If-Match or If-None-Match, which are about one"
              + " value");
    }
    request.reply(
        changeIf(request, conditions, RequestOp.newBuilder().setRequestDeleteRange(delete).build())
            .thenApply(
                response ->
                    number(
                        response.getResponses(0).getResponseDeleteRange().getDeleted(),
                        response.getHeader().getRevision())));
  }

  /** Returns a response with a number, which is text and JSON at the same time. */
  static HttpReply number(long number, long revision) {
    byte[] body = (number + "\n").getBytes(StandardCharsets.US_ASCII);
    return new HttpReply(200, HttpReply.TEXT, body, Map.of(REVISION, String.valueOf(revision)));
  }

  /** Changes a key if the conditions are met. Otherwise the future fails with status 412. */
  private static CompletableFuture<TxnResponse> changeIf(
      ApiRequest request, Preconditions conditions, RequestOp change) {
    return request
        .call(KVGrpc.getTxnMethod(), conditions.transaction(request.name(), change).build())
        .thenApply(
            response -> {
              conditions.requireMet(response);
              return response;
            });
  }

  /** Returns the refusal for a key that does not meet the conditions. */
  static ProblemException unmet(long modRevision) {
    int code = Status.Code.FAILED_PRECONDITION.value();
    return new ProblemException(
        modRevision == 0
            ? HttpReply.problem(412, code, "the key does not exist")
            : HttpReply.problem(412, code, "the key has the mod revision " + modRevision)
                .with(Map.of(HttpHeaderNames.ETAG.toString(), tag(modRevision))));
  }
}
