package io.metastore.backup.file;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.util.Random;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PackerTest {
  /** A block is random (r) or zeros (0), and comes out as large (=) or smaller (<). */
  @ParameterizedTest
  @CsvSource({"r0000, =<<<<", "rr0000000000000000, ================<<", "00r00, <<=<<"})
  void blocksAreOnlyStoredForAWhileAfterTwoThatDoNotShrink(String blocks, String expected)
      throws DataFormatException {
    Random random = new Random(1);
    StringBuilder sizes = new StringBuilder();
    try (Packer packer = new Packer()) {
      for (int at = 0; at < blocks.length(); at++) {
        byte[] records = new byte[BlockWriter.BLOCK_BYTES + random.nextInt(1000)];
        if (blocks.charAt(at) == 'r') {
          random.nextBytes(records);
        }
        packer.write(records, 0, 100);
        packer.write(records, 100, records.length - 100);
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        packer
            .endBlock()
            .forEach(piece -> packed.write(piece.array(), piece.arrayOffset(), piece.limit()));
        assertArrayEquals(records, inflated(packed.toByteArray(), records.length));
        sizes.append(packed.size() < records.length ? '<' : '=');
      }
    }
    assertEquals(expected, sizes.toString());
  }

  private static byte[] inflated(byte[] packed, int size) throws DataFormatException {
    Inflater inflater = new Inflater(true);
    try {
      inflater.setInput(packed);
      byte[] records = new byte[size];
      assertEquals(size, inflater.inflate(records));
      assertTrue(inflater.finished());
      return records;
    } finally {
      inflater.end();
    }
  }
}
