package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.core.MetadataStore;
import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AlarmType;
import io.metastore.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A deployment while the store refuses puts. */
@Tag("faults")
@Timeout(300)
final class AlarmHandoverIT {
  private static final long OPERATORS_ID = 1;

  @Test
  void instanceJoinsUnderAnAlarmAndEndsThatOfItsPredecessor(@TempDir Path temp) throws Exception {
    try (Instances all = new Instances(temp)) {
      all.open("old", all.settings.withFounders(1));
      Node old = all.node("old");
      raise(old, OPERATORS_ID);
      raise(old, old.consensus().memberId());
      all.start("new");
      MetadataStore store = all.node("new").store();
      assertEquals(2, store.alarms().size());
      all.stop(List.of("old"));
      Await.until("an alarm ends", () -> store.alarms().size() < 2);
      assertEquals(
          List.of(OPERATORS_ID), store.alarms().stream().map(AlarmMember::getMemberID).toList());
    }
  }

  private static void raise(Node node, long member) throws Exception {
    AlarmRequest.Builder request =
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.ACTIVATE)
            .setAlarm(AlarmType.NOSPACE)
            .setMemberID(member);
    Nodes.get(node.store().alarm(request.build(), Nodes.TIMEOUT));
  }
}
