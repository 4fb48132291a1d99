package io.metastore.raft.log;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class WindowTest {
  private final Window window = new Window();

  @Test
  void noBatchGetsFarAheadOfAnUnansweredOne() {
    Window.Slot oldest = window.add(1);
    for (int i = 1; i < Window.BATCHES_MAX; i++) {
      assertTrue(window.isOpen());
      window.add(1).answered();
    }
    assertFalse(window.isOpen());
    oldest.answered();
    assertTrue(window.isEmpty());
  }

  @Test
  void largeBatchesFillItByTheirBytes() {
    Window.Slot large = window.add(Window.BYTES_MAX - 1);
    assertTrue(window.isOpen());
    window.add(1);
    assertFalse(window.isOpen());
    large.answered();
    large.answered();
    assertTrue(window.isOpen());
    window.add(Window.BYTES_MAX - 1);
    assertFalse(window.isOpen(), "a second answer has freed nothing");
  }
}
