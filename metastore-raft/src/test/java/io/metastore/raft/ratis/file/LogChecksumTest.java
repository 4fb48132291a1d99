package io.metastore.raft.ratis.file;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.apache.ratis.util.PureJavaCrc32C;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The expected values come from the class of the same name in ratis-common-3.3.0.jar. */
final class LogChecksumTest {
  private static final int MARGIN = 5;

  @ParameterizedTest
  @CsvSource({
    "0, 0x00000000",
    "1, 0x8d966096",
    "3, 0x79d54f6a",
    "7, 0x478cae1c",
    "8, 0x8560e42b",
    "9, 0x1d60cdbf",
    "15, 0x38a679ab",
    "255, 0x34b5781f",
    "4097, 0x93c33748",
    "102400, 0xebf7d089",
  })
  void checksumsEqualThoseOfThePublishedClass(int length, long published) {
    byte[] bytes = new byte[length + 2 * MARGIN];
    new Random(length).nextBytes(bytes);
    PureJavaCrc32C checksum = new PureJavaCrc32C();
    checksum.update(bytes, MARGIN, length);
    assertEquals(published, checksum.getValue());

    checksum.reset();
    for (int i = 0; i < length; i++) {
      checksum.update(bytes[MARGIN + i]);
    }
    assertEquals(published, checksum.getValue());

    ByteBuffer direct = ByteBuffer.allocateDirect(bytes.length).put(bytes);
    for (ByteBuffer buffer : List.of(ByteBuffer.wrap(bytes), direct)) {
      checksum.reset();
      checksum.update(buffer.position(MARGIN).limit(MARGIN + length));
      assertEquals(published, checksum.getValue());
      assertEquals(MARGIN, buffer.position());
    }
  }
}
