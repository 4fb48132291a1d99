package io.metastore.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.ResponseHeader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class RangeAnswerTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final byte[] ENCODED =
      RangeResponse.newBuilder()
          .setHeader(ResponseHeader.newBuilder().setRevision(900))
          .addKvs(record(1, 300))
          .addKvs(record(2, 0))
          .setMore(true)
          .setCount(1L << 40)
          .build()
          .toByteArray();

  private static KeyValue record(int key, int valueBytes) {
    return KeyValue.newBuilder()
        .setKey(ByteString.copyFrom(new byte[] {(byte) key}))
        .setValue(ByteString.copyFrom(new byte[valueBytes]))
        .setModRevision(10 - key)
        .build();
  }

  private static RangeAnswer answer(int length) {
    RangeAnswer answer = new RangeAnswer();
    answer.read(new ByteArrayInputStream(ENCODED, 0, length));
    answer.onMessage(new byte[0]);
    return answer;
  }

  @Test
  void theSummaryHasAllRecords() throws Exception {
    RangeAnswer answer = answer(ENCODED.length);
    answer.await(PATIENCE);
    assertEquals(ENCODED.length, answer.bytes());
    assertEquals(900, answer.revision());
    assertEquals(1L << 40, answer.count());
    assertEquals(2, answer.records());
    assertEquals(300, answer.valueBytes());
    assertEquals(9, answer.modRevisionMax());
    assertTrue(answer.more() && answer.ascends(new byte[] {1}, new byte[] {2}));
  }

  @Test
  void anAnswerThatEndsWithinARecordIsMalformed() {
    // The first record begins after the header's five bytes.
    for (int length = 6; length < 300; length++) {
      RangeAnswer answer = answer(length);
      IOException failure = assertThrows(IOException.class, () -> answer.await(PATIENCE));
      assertEquals(Workload.MALFORMED, failure.getMessage());
    }
  }

  @Test
  void silenceIsAFailure() {
    assertThrows(IOException.class, () -> new RangeAnswer().await(Duration.ofMillis(1)));
  }
}
