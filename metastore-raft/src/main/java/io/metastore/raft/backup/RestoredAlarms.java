package io.metastore.raft.backup;

import io.metastore.core.message.AlarmType;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.quota.Alarms;
import io.metastore.protocol.logging.LogLine;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warning of the alarms that a restore brings back, as it does in etcd. Stateless. */
final class RestoredAlarms {
  private static final Logger LOG = LoggerFactory.getLogger(RestoredAlarms.class);

  private RestoredAlarms() {}

  static void warn(String member, StoreState restored) {
    for (AlarmType alarm : List.of(AlarmType.NOSPACE, AlarmType.CORRUPT)) {
      if (Alarms.isRaised(restored.alarms(), alarm)) {
        LogLine.warn(LOG)
            .addKeyValue("name", member)
            .addKeyValue("alarm", alarm)
            .log(
                "the backup has an alarm that refuses writes; end it with: metastore alarm disarm"
                    + (alarm == AlarmType.CORRUPT ? " --corrupt" : ""));
      }
    }
  }
}
