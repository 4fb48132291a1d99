package io.metastore.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.Test;

final class ValuesTest {
  @Test
  void valuesCompressToHalfOnlyOnRequest() throws IOException {
    assertEquals(0.5, compressedShare(new Values(10_050, true)), 0.1);
    assertEquals(1.0, compressedShare(new Values(10_050, false)), 0.01);
  }

  private static double compressedShare(Values values) throws IOException {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (OutputStream out = new DeflaterOutputStream(compressed)) {
      out.write(values.of(new byte[] {1}));
    }
    return (double) compressed.size() / values.size();
  }
}
