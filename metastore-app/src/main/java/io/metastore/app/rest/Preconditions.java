package io.metastore.app.rest;

import com.google.protobuf.ByteString;
import io.metastore.app.http.HttpCall;
import io.metastore.core.message.Compare;
import io.metastore.core.message.Compare.CompareResult;
import io.metastore.core.message.Compare.CompareTarget;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Conditions of a request for one key (RFC 9110, section 13). The tag of a value is its mod
 * revision, and a key that does not exist has the mod revision 0:
 *
 * <pre>
 *   If-Match: "41"         mod revision = 41
 *   If-Match: *            mod revision ≠ 0
 *   If-None-Match: "41"    mod revision ≠ 41
 *   If-None-Match: *       mod revision = 0
 * </pre>
 *
 * @param match condition of the header If-Match
 * @param noneMatch condition of the header If-None-Match
 */
record Preconditions(Optional<Condition> match, Optional<Condition> noneMatch) {
  /** Proxies that compress make weak tags of ours, and people leave out the quotes. */
  private static final Pattern TAG = Pattern.compile("(?:W/)?\"?([0-9]{1,18})\"?");

  /** Condition for a mod revision, which must be equal to a given one, or not equal. */
  record Condition(boolean equal, long revision) {
    boolean holds(long modRevision) {
      return equal == (modRevision == revision);
    }
  }

  /** Reads the conditions of a request. */
  static Preconditions of(HttpCall call) {
    return new Preconditions(
        condition(call, HttpHeaderNames.IF_MATCH, true),
        condition(call, HttpHeaderNames.IF_NONE_MATCH, false));
  }

  private static Optional<Condition> condition(HttpCall call, CharSequence header, boolean equal) {
    String value = call.header(header).strip();
    // An empty header is what a program makes of a tag that it lacks. A write must not go ahead.
    if (value.isEmpty()
        && !(call.headers().contains(header) && call.method().matches("PUT|DELETE"))) {
      return Optional.empty();
    }
    if (value.equals("*")) {
      return Optional.of(new Condition(!equal, 0));
    }
    Matcher tag = TAG.matcher(value);
    if (!tag.matches()) {
      throw ProblemException.invalid(
          "header " + header + " must be * or the ETag of one value, such as \"41\"");
    }
    return Optional.of(new Condition(equal, Long.parseLong(tag.group(1))));
  }

  boolean isEmpty() {
    return match.isEmpty() && noneMatch.isEmpty();
  }

  /** Returns true if the key must not exist. */
  boolean demandAbsence() {
    return noneMatch.equals(Optional.of(new Condition(true, 0)));
  }

  /** Returns a transaction that makes a change of a key if the conditions are met. */
  TxnRequest.Builder transaction(ByteString key, RequestOp change) {
    TxnRequest.Builder txn =
        TxnRequest.newBuilder().addAllCompare(compares(key)).addSuccess(change);
    if (!isEmpty()) {
      txn.addFailureBuilder().getRequestRangeBuilder().setKey(key).setKeysOnly(true);
    }
    return txn;
  }

  /** Refuses with status 412 if a {@link #transaction} has failed because of these conditions. */
  void requireMet(TxnResponse response) {
    if (response.getSucceeded() || isEmpty()) {
      return;
    }
    RangeResponse found = response.getResponses(0).getResponseRange();
    long modRevision = found.getKvsCount() == 0 ? 0 : found.getKvs(0).getModRevision();
    if (!Stream.concat(match.stream(), noneMatch.stream())
        .allMatch(one -> one.holds(modRevision))) {
      throw KeyResource.unmet(modRevision);
    }
  }

  private List<Compare> compares(ByteString key) {
    List<Compare> compares = new ArrayList<>();
    for (Optional<Condition> each : List.of(match, noneMatch)) {
      each.ifPresent(
          condition ->
              compares.add(
                  Compare.newBuilder()
                      .setKey(key)
                      .setTarget(CompareTarget.MOD)
                      .setResult(condition.equal() ? CompareResult.EQUAL : CompareResult.NOT_EQUAL)
                      .setModRevision(condition.revision())
                      .build()));
    }
    return compares;
  }
}
