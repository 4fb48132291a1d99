package io.metastore.app.extremes;

import com.google.protobuf.MessageLite;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.TxnRequest;
import java.util.ArrayList;
import java.util.List;

/** Flags of one start of one member. The three members of a cluster get different limits. */
record Flags(int requestBytesMax, int keyBytesMax, int txnOpsMax, List<String> others) {
  /** Room in a request for everything but its keys and values. */
  private static final int FRAMING_BYTES = 256;

  /** The manual asks for a memory limit of 64 times the largest request. */
  private static final int REQUEST_BYTES_MAX = 6 << 20;

  /** Both lists ascend, so the member with the largest requests also has the longest keys. */
  private static final List<Integer> REQUEST_BYTES =
      List.of(512 << 10, 1536 << 10, REQUEST_BYTES_MAX);

  private static final List<Integer> KEY_BYTES = List.of(2 << 10, 3 << 10, 4 << 10);

  static Flags draw(Decks decks, String deck) {
    int requestBytes = decks.deal(deck + " request", REQUEST_BYTES);
    return new Flags(
        requestBytes,
        KEY_BYTES.get(REQUEST_BYTES.indexOf(requestBytes)),
        decks.deal(deck + " operations", List.of(128, 1000, 10_000)),
        List.of(
            "--quota-auto-disarm=" + decks.either("auto disarm"),
            "--proposal-queue-max=" + decks.deal("queue", List.of(100, 1_000_000)),
            "--max-concurrent-streams=" + decks.deal("streams", List.of(100, 10_000, 1 << 30)),
            "--quota-backend-bytes=" + decks.deal("quota", List.of(-1L, 2L << 30)),
            decks.deal(
                "background work",
                List.of(
                    "--snapshot-dir=. --snapshot-schedule=1m --snapshot-keep=1",
                    "--archive-dir=.",
                    "--corrupt-check-time=30s",
                    "--watch-progress-notify-interval=1s"))));
  }

  /** Returns how many bytes of keys and values fit into a request. */
  int payloadBytesMax() {
    return requestBytesMax - FRAMING_BYTES;
  }

  boolean accepts(MessageLite request) {
    return request.getSerializedSize() <= requestBytesMax - FRAMING_BYTES / 2
        && !(request instanceof TxnRequest txn && txn.getSuccessCount() > txnOpsMax)
        && longestPutKey(request) <= keyBytesMax;
  }

  private static int longestPutKey(MessageLite request) {
    return switch (request) {
      case PutRequest put -> put.getKey().size();
      case TxnRequest txn ->
          txn.getSuccessList().stream()
              .mapToInt(op -> longestPutKey(op.getRequestPut()))
              .max()
              .orElse(0);
      default -> 0;
    };
  }

  List<String> arguments() {
    List<String> all = new ArrayList<>(List.of(String.join(" ", others).split(" ", -1)));
    all.add("--max-request-bytes=" + requestBytesMax);
    all.add("--max-key-bytes=" + keyBytesMax);
    all.add("--max-txn-ops=" + txnOpsMax);
    return all;
  }
}
