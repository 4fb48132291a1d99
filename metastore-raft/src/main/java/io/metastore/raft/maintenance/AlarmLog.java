package io.metastore.raft.maintenance;

import io.metastore.core.message.AlarmMember;
import io.metastore.core.quota.DiskAlarm;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.MemberIds;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Log lines for the alarms that begin and end, whoever has raised or disarmed them. The alarm of a
 * disk is left out, because its member logs it with the disk's figures. Belongs to one task.
 */
final class AlarmLog {
  private static final Logger LOG = LoggerFactory.getLogger(AlarmLog.class);

  private final String name;
  private List<AlarmMember> known = List.of();

  AlarmLog(String name) {
    this.name = name;
  }

  /** Logs each change since the last call. */
  void update(List<AlarmMember> alarms) {
    List<AlarmMember> now = alarms.stream().filter(alarm -> !DiskAlarm.matches(alarm)).toList();
    for (AlarmMember alarm : now) {
      if (!known.contains(alarm)) {
        log(LogLine.warn(LOG), alarm, "an alarm refuses writes; `metastore status` has the remedy");
      }
    }
    for (AlarmMember alarm : known) {
      if (!now.contains(alarm)) {
        log(LogLine.info(LOG), alarm, "alarm disarmed");
      }
    }
    known = now;
  }

  private void log(LogLine line, AlarmMember alarm, String message) {
    line.asEvent()
        .addKeyValue("name", name)
        .addKeyValue("alarm", alarm.getAlarm())
        .addKeyValue("member", MemberIds.hex(alarm.getMemberID()))
        .log(message);
  }
}
