package io.metastore.app.largest;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.health.v1.HealthCheckRequest;
import io.metastore.core.message.AuthenticateRequest;
import io.metastore.core.message.CampaignRequest;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.LockRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The kinds of large requests, for a member with the default limits of a request. */
final class Kinds {
  private static final int MIB = 1 << 20;
  private static final int VALUE_BYTES = 3 * MIB / 2 - 1024;
  private static final int MESSAGE_BYTES = 2 * MIB - 1024;
  private static final int BODY_BYTES = 12 * MIB - 1024;

  private static final String TOO_MANY_OPS = "too many operations in txn request";
  private static final String TOO_LARGE = "request is too large";
  private static final String TOO_LONG = "received message larger than max";
  private static final String TXN = "etcdserverpb.KV/Txn";
  private static final String PUT = "etcdserverpb.KV/Put";
  private static final String WATCH = "etcdserverpb.Watch/Watch";
  private static final ByteString KEY = ByteString.copyFromUtf8("k");

  private Kinds() {}

  /** Sends a request, and returns the answer. */
  interface Sender {
    String send(Ways ways) throws IOException;
  }

  /**
   * Kind of request.
   *
   * @param answer part of the answer that root gets from an idle member
   */
  record Kind(String name, String answer, Sender sender) {}

  static List<Kind> all() {
    return Stream.of(transactions(), otherMethods(), gateway(), webSockets(), rest())
        .flatMap(List::stream)
        .toList();
  }

  private static Kind grpc(String name, String answer, String method, byte[] request) {
    return new Kind("gRPC: " + name, answer, ways -> ways.grpc(method, request));
  }

  private static Kind post(String name, String answer, String path, String body) {
    return new Kind("POST: " + name, answer, ways -> ways.http("POST " + path, body));
  }

  private static Kind webSocket(String name, String answer, String path, String text, int each) {
    return new Kind("WebSocket: " + name, answer, ways -> ways.webSocket(path, text, each));
  }

  private static List<Kind> transactions() {
    byte[] empty = repeated(6 * MIB - 1024, 0x12, 0);
    return List.of(
        grpc("empty operations", TOO_MANY_OPS, TXN, repeated(MESSAGE_BYTES, 0x12, 0)),
        grpc("empty conditions", TOO_MANY_OPS, TXN, repeated(MESSAGE_BYTES, 0x0a, 0)),
        grpc("lists in turns", TOO_MANY_OPS, TXN, repeated(MESSAGE_BYTES, 0x12, 0, 0x1a, 0)),
        grpc("more empty operations", TOO_LONG, TXN, empty),
        new Kind("gzip: empty operations", TOO_LONG, ways -> ways.gzip(TXN, empty)),
        grpc("a wide tree", "OK ", TXN, tree(30, 3).toByteArray()),
        grpc("too wide a tree", TOO_MANY_OPS, TXN, tree(25, 4).toByteArray()),
        grpc("too deep a tree", "nested too deep", TXN, tree(1, 300).toByteArray()),
        grpc("groups in groups", "nested too deep", TXN, repeated(MESSAGE_BYTES, 0x7b)));
  }

  private static List<Kind> otherMethods() {
    ByteString unknown = unknownFields();
    var range = RangeRequest.newBuilder().setKey(KEY).build();
    var watch = WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder());
    var renewal = LeaseKeepAliveRequest.newBuilder().setID(1).build();
    var filters = WatchCreateRequest.newBuilder().setKey(KEY);
    filters.addAllFiltersValue(Collections.nCopies(MIB, 1));
    ByteString name = ByteString.copyFromUtf8("n".repeat(MESSAGE_BYTES));
    var lock = LockRequest.newBuilder().setName(name).setLease(1).build();
    var campaign = CampaignRequest.newBuilder().setName(KEY).setLease(1).build();
    var health = HealthCheckRequest.newBuilder().setServiceBytes(name).build();
    var login = AuthenticateRequest.newBuilder().setNameBytes(name).build();
    return List.of(
        grpc("the largest put", "OK ", PUT, put(VALUE_BYTES)),
        grpc("a larger put", TOO_LARGE, PUT, put(MESSAGE_BYTES)),
        grpc("a far larger put", TOO_LONG, PUT, put(5 * MIB)),
        grpc("unknown fields", "OK ", "etcdserverpb.KV/Range", with(range, unknown)),
        grpc("a watch with unknown fields", "OK ", WATCH, with(watch.build(), unknown)),
        grpc("filters", "OK ", WATCH, watch.setCreateRequest(filters).build().toByteArray()),
        grpc("a renewal", "OK ", "etcdserverpb.Lease/LeaseKeepAlive", with(renewal, unknown)),
        grpc("a lock", TOO_LARGE, "v3lockpb.Lock/Lock", lock.toByteArray()),
        grpc("a campaign", "not found", "v3electionpb.Election/Campaign", with(campaign, unknown)),
        grpc("a login", "failed", "etcdserverpb.Auth/Authenticate", login.toByteArray()),
        grpc("URLs", TOO_LARGE, "etcdserverpb.Cluster/MemberAdd", repeated(MIB, 0x0a, 1, 'u')),
        grpc("health", "NOT_FOUND", "grpc.health.v1.Health/Check", health.toByteArray()),
        grpc("health, unknown", "NOT_FOUND", "grpc.health.v1.Health/Check", unknown.toByteArray()));
  }

  private static List<Kind> gateway() {
    String operations = "{\"success\":[" + items("{}") + "]}";
    String longString = jsonPut(BODY_BYTES / 4 * 3);
    String names =
        IntStream.range(0, 250)
            .mapToObj(i -> "\"" + i + "n".repeat(49_000) + "\":0")
            .collect(Collectors.joining(",", "{\"key\":\"aw==\",", "}"));
    String tree = "{}";
    for (int level = 0; level < 3; level++) {
      String operation = "{\"requestTxn\":" + tree + "}";
      tree = "{\"success\":[" + String.join(",", Collections.nCopies(85, operation)) + "]}";
    }
    String urls = "{\"peerURLs\":[" + items("\"u\"") + "]}";
    return List.of(
        post("the largest put", "200 ", "/v3/kv/put", jsonPut(VALUE_BYTES)),
        post("a larger put", TOO_LARGE, "/v3/kv/put", jsonPut(MESSAGE_BYTES)),
        post("a far larger put", TOO_LONG, "/v3/kv/put", longString),
        post("empty operations", TOO_MANY_OPS, "/v3/kv/txn", operations),
        post("too wide a tree", TOO_MANY_OPS, "/v3/kv/txn", tree),
        post("long unknown names", "200 ", "/v3/kv/range", names),
        post("arrays in arrays", "invalid JSON", "/v3/kv/range", "{\"x\":" + "[".repeat(MIB)),
        post("URLs", TOO_LARGE, "/v3/cluster/member/add", urls),
        post("renewals", "200 ", "/v3/lease/keepalive", "{\"ID\":1}".repeat(BODY_BYTES / 8)),
        new Kind("HTTP/2", TOO_MANY_OPS, ways -> ways.http2("POST", "/v3/kv/txn", operations)),
        new Kind("chunks", "200 ", ways -> ways.chunked("POST /v3/kv/put", jsonPut(MIB / 8))));
  }

  private static List<Kind> webSockets() {
    String conditions = "{\"compare\":[" + items("{}") + "]}";
    String filters = "{\"create_request\":{\"filters\":[" + items("1") + "]}}";
    return List.of(
        webSocket("the largest put", "revision", "/v3/kv/put", jsonPut(VALUE_BYTES), BODY_BYTES),
        webSocket("a far larger put", TOO_LONG, "/v3/kv/put", jsonPut(8 * MIB), MIB),
        webSocket("small fragments", "revision", "/v3/kv/put", jsonPut(MIB / 8), 1),
        webSocket("empty conditions", TOO_MANY_OPS, "/v3/kv/txn", conditions, BODY_BYTES),
        webSocket("filters", TOO_LARGE, "/v3/watch", filters, MIB));
  }

  private static List<Kind> rest() {
    String value = "v".repeat(VALUE_BYTES);
    String body = "\1".repeat(BODY_BYTES);
    return List.of(
        new Kind("PUT: the largest value", "204 ", ways -> ways.http("PUT /kv/k", value)),
        new Kind("PUT: a far larger value", TOO_LONG, ways -> ways.http("PUT /kv/k", body)),
        new Kind("GET with a body", "200 ", ways -> ways.http("GET /tree/", body)),
        post("the largest form", "200 ", "/diff/none", "value=" + "%76".repeat(VALUE_BYTES)),
        post("a far larger form", TOO_LONG, "/users", body),
        post("a long unknown name", "unknown parameter", "/users", body.substring(0, 5 * MIB)),
        post("parameters", "more than 1024", "/roles", "a&".repeat(2 * MIB)));
  }

  /** Returns the items of the longest list that fits into a body. */
  private static String items(String item) {
    return (item + ",").repeat(BODY_BYTES / (item.length() + 1)) + item;
  }

  private static String jsonPut(int valueBytes) {
    return "{\"key\":\"aw==\",\"value\":\"" + "dnZ2".repeat(valueBytes / 3) + "\"}";
  }

  private static byte[] put(int valueBytes) {
    ByteString value = ByteString.copyFrom(new byte[valueBytes]);
    return PutRequest.newBuilder().setKey(KEY).setValue(value).build().toByteArray();
  }

  private static byte[] repeated(int length, int... pattern) {
    byte[] bytes = new byte[length - length % pattern.length];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) pattern[i % pattern.length];
    }
    return bytes;
  }

  private static TxnRequest tree(int width, int depth) {
    TxnRequest txn = TxnRequest.getDefaultInstance();
    for (int level = 0; level < depth; level++) {
      RequestOp operation = RequestOp.newBuilder().setRequestTxn(txn).build();
      txn = TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(width, operation)).build();
    }
    return txn;
  }

  /** Returns nearly the longest message of fields that all have different numbers. */
  private static ByteString unknownFields() {
    var zero = UnknownFieldSet.Field.newBuilder().addVarint(0).build();
    UnknownFieldSet.Builder fields = UnknownFieldSet.newBuilder();
    IntStream.range(2000, 450_000).forEach(number -> fields.addField(number, zero));
    return fields.build().toByteString();
  }

  private static byte[] with(Message request, ByteString fields) {
    return request.toByteString().concat(fields).toByteArray();
  }
}
