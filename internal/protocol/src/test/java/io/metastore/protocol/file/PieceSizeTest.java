package io.metastore.protocol.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.DoubleSummaryStatistics;
import org.junit.jupiter.api.Test;

final class PieceSizeTest {
  private final PieceSize size = new PieceSize();

  /**
   * Writes pieces to a disk, and returns the milliseconds that the bytes of the later ones take.
   */
  private DoubleSummaryStatistics write(double syncMillis, double megabytesPerSecond) {
    DoubleSummaryStatistics settled = new DoubleSummaryStatistics();
    for (int piece = 0; piece < 100; piece++) {
      double millis = size.bytes() / megabytesPerSecond / 1000;
      size.synced((long) ((syncMillis + millis) * 1e6));
      if (piece >= 20) {
        settled.accept(millis);
      }
    }
    return settled;
  }

  @Test
  void piecesDelayOthersLittleOnASmallVolume() {
    assertTrue(write(8, 25).getMax() < 45);
  }

  @Test
  void aDiskWithSlowSyncsKeepsHalfOfItsSpeed() {
    assertTrue(write(30, 100).getAverage() >= 30);
  }

  @Test
  void piecesAreLargeOnAFastDiskAndAlsoWhenOthersKeepItBusy() {
    assertEquals(5.2, write(0.2, 1000).getMin(), 0.1);
    assertEquals(5.2, write(500, 1000).getMin(), 0.1);
  }
}
