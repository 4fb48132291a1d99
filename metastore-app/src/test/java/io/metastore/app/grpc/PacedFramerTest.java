package io.metastore.app.grpc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class PacedFramerTest {
  private static final int MIB = 1 << 20;
  private static final int FIRST_BUFFER_BYTES = MIB - 5;

  private final ByteArrayOutputStream framer = new ByteArrayOutputStream();

  @Test
  void waitsBeforeEachFullBufferIsQueuedAndFlushesItAfterwards() throws IOException {
    Random random = new Random(128);
    for (int round = 0; round < 20; round++) {
      int fullBuffers = random.nextInt(4);
      // The last buffer is full too, or has a few bytes.
      byte[] message = new byte[FIRST_BUFFER_BYTES + fullBuffers * MIB - round % 2 * (MIB - 6)];
      random.nextBytes(message);
      framer.reset();
      List<String> events = new ArrayList<>();
      OutputStream paced =
          new PacedFramer(
              framer,
              () -> events.add("wait at " + framer.size()),
              () -> events.add("flush " + (framer.size() + 4) / MIB));

      int done = 0;
      while (done < message.length) {
        int bytes = Math.min(message.length - done, random.nextInt(1 << random.nextInt(23)));
        paced.write(message, done, bytes);
        done += bytes;
      }

      List<String> expected = new ArrayList<>();
      for (int i = 0; i < fullBuffers; i++) {
        expected.addAll(List.of("wait at " + (FIRST_BUFFER_BYTES + i * MIB), "flush " + (i + 1)));
      }
      assertEquals(expected, events);
      assertArrayEquals(message, framer.toByteArray());
    }
  }

  @Test
  void clientThatHasLeftGetsOneBufferAtMost() {
    OutputStream paced =
        new PacedFramer(
            framer,
            () -> {
              throw new IOException("left");
            },
            () -> {});

    assertThrows(IOException.class, () -> paced.write(new byte[3 * MIB]));
    assertEquals(FIRST_BUFFER_BYTES, framer.size());
  }
}
