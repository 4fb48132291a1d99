package io.metastore.raft.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.task.TaskScope;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what the operator learns of a failing archive. */
final class ArchiveAlarmTest {
  @Test
  void unexpectedFailureRaisesTheAlarmUntilTheWorkSucceeds() {
    List<Boolean> reported = new ArrayList<>();
    NodeMetrics metrics =
        new NodeMetrics() {
          @Override
          public void archiveFailing(boolean failing) {
            reported.add(failing);
          }
        };
    ArchiveAlarm alarm = new ArchiveAlarm("n1", metrics);
    TaskScope.Task broken =
        () -> {
          throw new IllegalStateException("of this test");
        };
    assertThrows(IllegalStateException.class, alarm.watching(ArchiveAlarm.Work.LOG, broken)::run);
    alarm.succeeded(ArchiveAlarm.Work.LOG);
    assertEquals(List.of(true, false), reported);
  }
}
