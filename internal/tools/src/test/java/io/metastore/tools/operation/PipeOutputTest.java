package io.metastore.tools.operation;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class PipeOutputTest {
  private static final int HASH_BYTES = 32;

  @Test
  void moreThanAHashIsHeldBackUntilTheEnd() throws IOException {
    byte[] snapshot = new byte[300_000];
    ByteArrayOutputStream sent = new ByteArrayOutputStream();
    try (PipeOutput pipe = new PipeOutput("pipe", sent, false)) {
      for (int i = 0; i < snapshot.length; i++) {
        snapshot[i] = (byte) (i % 251);
        pipe.write(snapshot[i]);
        assertTrue(sent.size() == 0 || pipe.bytes() - sent.size() > HASH_BYTES);
      }
      assertTrue(sent.size() > snapshot.length / 2, "the snapshot must not stay in memory");
      pipe.complete();
    }
    assertArrayEquals(snapshot, sent.toByteArray());
  }
}
