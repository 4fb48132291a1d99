package io.metastore.app.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.app.audit.AuditLine.Outcome;
import io.metastore.core.message.TxnRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Test of the lines that a client without any permission can cause with one request. */
final class AuditedRequestTest {
  private static final Pattern PRINTABLE_LINE = Pattern.compile("[^\\p{Cc}\\p{Zl}\\p{Zp}]+\n");

  private record Log(List<ByteString> prefixes, List<String> lines) implements AuditLog {
    @Override
    public void add(AuditLine line) {
      lines.add(new String(line.encode(), StandardCharsets.UTF_8));
    }
  }

  private static List<String> linesOfLargeTxn(
      Outcome outcome, AuditedRequest.@Nullable Restore restore) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < 1000; i++) {
      txn.addSuccessBuilder().getRequestPutBuilder().setKey(ByteString.copyFromUtf8("k" + i));
    }
    Log log = new Log(List.of(ByteString.EMPTY), new ArrayList<>());
    new AuditedRequest(new AuditedCaller("", "", false), "Txn", txn.build(), null, outcome, null)
        .addTo(log, restore);
    return log.lines();
  }

  @Test
  void unknownOutcomeHasABoundedNumberOfLines() {
    List<String> lines = linesOfLargeTxn(Outcome.UNKNOWN, null);
    assertEquals(128, lines.size());
    assertTrue(lines.getFirst().contains("\"writes\":1000"));
  }

  @Test
  void noTextBreaksALine() {
    for (char c = 0; c <= '\u2029'; c++) {
      AuditLine line =
          new AuditLine("Put", Outcome.OK)
              .with("user", c + "\ud800")
              .with("key", ByteString.copyFrom(new byte[] {(byte) c}));
      ByteString encoded = ByteString.copyFrom(line.encode());
      assertTrue(encoded.isValidUtf8());
      assertTrue(PRINTABLE_LINE.matcher(encoded.toStringUtf8()).matches(), "character " + (int) c);
    }
  }

  @Test
  void refusedRestoreHasOneLine() {
    assertEquals(1, linesOfLargeTxn(Outcome.DENIED, new AuditedRequest.Restore(1, true)).size());
  }
}
