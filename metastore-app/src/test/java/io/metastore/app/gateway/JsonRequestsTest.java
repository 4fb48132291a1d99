package io.metastore.app.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.metastore.app.grpc.RefusedRequestException;
import io.metastore.core.message.AuthUserAddRequest;
import io.metastore.core.message.Compare;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.MoveLeaderRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.txn.NestingLimit;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of requests in JSON. What is accepted was compared with etcd 3.7.1. */
final class JsonRequestsTest {
  private static <Q extends Message> Q read(Q prototype, String json) throws Exception {
    return Objects.requireNonNull(
        JsonMessages.first(prototype, json.getBytes(StandardCharsets.UTF_8)));
  }

  private static RangeRequest range(String json) throws Exception {
    return read(RangeRequest.getDefaultInstance(), json);
  }

  private static String refusal(Message prototype, String json) {
    return String.valueOf(
        assertThrows(RefusedRequestException.class, () -> read(prototype, json)).getMessage());
  }

  private static String refusal(String json) {
    return refusal(RangeRequest.getDefaultInstance(), json);
  }

  @Test
  void everyKindOfFieldIsRead() throws Exception {
    assertEquals(
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("foo"))
            .setRangeEnd(ByteString.copyFrom(new byte[] {0}))
            .setLimit(5)
            .setSortOrder(RangeRequest.SortOrder.DESCEND)
            .setSortTarget(RangeRequest.SortTarget.MOD)
            .setSerializable(true)
            .build(),
        range(
            """
            {"key": "Zm9v", "rangeEnd": "AA==", "limit": "5", "sort_order": "DESCEND",
             "sortTarget": 3, "serializable": true, "revision": null, "unknown": [{"a": {}}]}
            """));
    assertEquals(
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setTarget(Compare.CompareTarget.MOD)
                    .setKey(ByteString.copyFromUtf8("foo"))
                    .setModRevision(7))
            .addSuccess(RequestOp.newBuilder().setRequestRange(range("{\"key\":\"Zm9v\"}")))
            .addFailure(RequestOp.getDefaultInstance())
            .build(),
        read(
            TxnRequest.getDefaultInstance(),
            """
            {"compare": [{"target": "MOD", "key": "Zm9v", "mod_revision": 7}],
             "success": [{"requestRange": {"key": "Zm9v"}}], "failure": [{}]}
            """));
  }

  @ParameterizedTest
  @CsvSource({
    "5,5",
    "'\"5\"',5",
    "1e2,100",
    "'\"1.0\"',1",
    "-0,0",
    "9223372036854775807,9223372036854775807"
  })
  void wholeNumbersMayBeWrittenInAnyWay(String json, long limit) throws Exception {
    assertEquals(limit, range("{\"limit\":" + json + "}").getLimit());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1.5",
        "\"x\"",
        "\"\"",
        "\" 1\"",
        "true",
        "{}",
        "9223372036854775808",
        "1e999999999",
        "1e-999999999",
        "\"1e999999999\""
      })
  void otherValuesAreNoNumbers(String json) {
    assertEquals("field limit must be a 64-bit integer", refusal("{\"limit\":" + json + "}"));
  }

  @Test
  void idsAreUnsigned() throws Exception {
    MoveLeaderRequest none = MoveLeaderRequest.getDefaultInstance();
    assertEquals(-1, read(none, "{\"targetID\":\"18446744073709551615\"}").getTargetID());
    assertEquals(
        "field targetID must be an unsigned 64-bit integer", refusal(none, "{\"targetID\":-1}"));
    assertEquals(
        "field targetID must be an unsigned 64-bit integer",
        refusal(none, "{\"targetID\":18446744073709551616}"));
  }

  @ParameterizedTest
  @CsvSource({
    "Zm9v,foo",
    "Zm9,fo",
    "Zm8=,fo",
    "-_8=,\u00fb\u00ff",
    "-_8,\u00fb\u00ff",
    "+/8=,\u00fb\u00ff",
    "'Zm\\n9v\\r\\n',foo"
  })
  void bytesAreInEitherBase64(String json, String key) throws Exception {
    assertEquals(
        ByteString.copyFrom(key, StandardCharsets.ISO_8859_1),
        range("{\"key\":\"" + json + "\"}").getKey());
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"Z\"", "\"Zm 9v\"", "\"!!!!\"", "\"+_8=\"", "5", "[]"})
  void otherValuesAreNoBytes(String json) {
    assertEquals("field key must be a string in Base64", refusal("{\"key\":" + json + "}"));
  }

  @Test
  void unknownNamesOfConstantsAreIgnored() throws Exception {
    assertEquals(RangeRequest.getDefaultInstance(), range("{\"sort_order\":\"descend\"}"));
    assertEquals(77, range("{\"sort_order\":77}").getSortOrderValue());
    assertEquals(
        WatchCreateRequest.newBuilder().addFilters(WatchCreateRequest.FilterType.NODELETE).build(),
        read(WatchCreateRequest.getDefaultInstance(), "{\"filters\":[\"NOPE\",\"NODELETE\"]}"));
  }

  @Test
  void aMisspeltConditionIsRefused() throws Exception {
    TxnRequest txn = TxnRequest.getDefaultInstance();
    assertEquals(
        "a transaction has no list compares, only compare, success and failure",
        refusal(txn, "{\"compares\":[{}],\"success\":[]}"));
    assertEquals(
        "field result must be one of EQUAL, GREATER, LESS, NOT_EQUAL",
        refusal(txn, "{\"compare\":[{\"result\":\"greater\"}]}"));
    assertEquals(txn, read(txn, "{\"retry\":null,\"timeout\":5}"));
  }

  @Test
  void aFieldMustNotBeThereTwice() {
    assertEquals(
        "invalid JSON: field range_end is there twice",
        refusal("{\"rangeEnd\":\"AA==\",\"range_end\":\"AA==\"}"));
    assertEquals(
        "invalid JSON: only one of the fields of target_union may be there, and value is the second",
        refusal(Compare.getDefaultInstance(), "{\"version\":2,\"value\":\"AA==\"}"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"key\":\"Zm9v\"", "{'key':'Zm9v'}", "{\"key\":\"Zm9v\",}", "{key:1}", "// x\n{}",
        "nonsense", "[]", "\"x\"", "null", "{\"a\":NaN}"
      })
  void invalidJsonIsRefused(String json) {
    assertEquals("invalid JSON", refusal(json).substring(0, 12));
  }

  @Test
  void refusalsAreAboutTheRequestOnly() {
    for (String json :
        List.of(
            "{\"x\":" + "[".repeat(100_000),
            "{\"limit\":" + "9".repeat(100_000) + "}",
            "{\"key\":\"\" /* x */}",
            "{\"limit\":NaN}")) {
      String refusal = refusal(json);
      assertFalse(refusal.matches(".*(Stream|Feature|\\.[a-z]+[A-Z]|`).*"), refusal);
    }
  }

  @Test
  void textIsValidUnicode() {
    AuthUserAddRequest user = AuthUserAddRequest.getDefaultInstance();
    assertEquals("field name must be valid Unicode", refusal(user, "{\"name\":\"a\\ud800\"}"));
    byte[] latin = "{\"name\":\"\u00e4\"}".getBytes(StandardCharsets.ISO_8859_1);
    assertThrows(RefusedRequestException.class, () -> JsonMessages.first(user, latin));
  }

  @Test
  void requestsMayBeNestedAsDeepAsInGrpc() throws Exception {
    TxnRequest txn = TxnRequest.getDefaultInstance();
    int levels = NestingLimit.REQUEST_MESSAGES_MAX / 2 - 1;
    read(txn, nested(levels));
    assertEquals("invalid JSON: objects are nested too deep", refusal(txn, nested(levels + 1)));
    assertEquals("invalid JSON", refusal(txn, "{\"x\":" + "[".repeat(100_000)).substring(0, 12));
  }

  private static String nested(int levels) {
    return "{\"success\":[{\"requestTxn\":".repeat(levels) + "{}" + "}]}".repeat(levels);
  }

  @Test
  void aBodyMayHaveSeveralRequests() throws Exception {
    JsonRequests<LeaseKeepAliveRequest> requests =
        new JsonRequests<>(
            LeaseKeepAliveRequest.getDefaultInstance(),
            "{\"ID\":1}{\"ID\":\"2\"}\n {} ".getBytes(StandardCharsets.UTF_8),
            JsonMessages.UNLIMITED);
    assertEquals(1, Objects.requireNonNull(requests.next()).getID());
    assertEquals(2, Objects.requireNonNull(requests.next()).getID());
    assertEquals(0, Objects.requireNonNull(requests.next()).getID());
    assertEquals(null, requests.next());
  }
}
