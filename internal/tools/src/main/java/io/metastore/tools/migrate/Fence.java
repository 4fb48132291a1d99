package io.metastore.tools.migrate;

import io.metastore.client.RemoteCluster;
import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AlarmRequest.AlarmAction;
import io.metastore.core.message.AlarmType;
import io.metastore.protocol.Call;
import io.metastore.protocol.FenceAlarm;
import java.io.IOException;
import java.net.URI;

/**
 * Fence around a cluster: a CORRUPT alarm, because of which it refuses all changes, also the end of
 * leases. etcd then still serves reads, watches and snapshots.
 *
 * <p>The alarm names a member that does not exist, so that it is told from a real one.
 */
record Fence(RemoteCluster cluster) {
  /** Raises the fence. Returns the last revision of the cluster. */
  long raise() throws IOException, InterruptedException {
    for (AlarmMember alarm : alarms()) {
      if (alarm.getAlarm() == AlarmType.CORRUPT && alarm.getMemberID() != FenceAlarm.ID) {
        throw new MigrationException(
            "the source has a CORRUPT alarm: its members have different data; repair it first");
      }
    }
    while (true) {
      send(AlarmAction.ACTIVATE);
      // The member that has answered applies no change any more. Another one may be behind it.
      URI fenced = cluster.endpoint();
      long revision = cluster.status().getHeader().getRevision();
      if (fenced.equals(cluster.endpoint())) {
        return revision;
      }
    }
  }

  /** Takes the fence away. Does nothing if there is none. */
  void lift() throws IOException, InterruptedException {
    send(AlarmAction.DEACTIVATE);
  }

  private void send(AlarmAction action) throws IOException, InterruptedException {
    cluster.call(
        Call.ALARM,
        AlarmRequest.newBuilder()
            .setAction(action)
            .setMemberID(FenceAlarm.ID)
            .setAlarm(AlarmType.CORRUPT)
            .build());
  }

  private Iterable<AlarmMember> alarms() throws IOException, InterruptedException {
    return cluster.call(Call.ALARM, AlarmRequest.getDefaultInstance()).getAlarmsList();
  }
}
