package io.metastore.backup.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.BackupHeader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Entries of etcd's log after the index that its database has recorded. Those that are not known to
 * be committed count too: another member may have acknowledged them.
 *
 * <p>etcd 3.4 records the index only with changes of keys and users. So even after a clean stop
 * entries may follow it whose effect is in the database, such as the grant of a lease. They are
 * compared with the database.
 *
 * <p>Belongs to one thread.
 */
final class WalTail {
  private final BackupHeader database;
  // The entries from the one after the database's index on, without a gap.
  private final List<WalRequest> requests = new ArrayList<>();
  private long newest;
  private long committed;
  private long snapshot;

  WalTail(BackupHeader database) {
    this.database = database;
  }

  /** Adds the next record of the log. */
  void add(WalFile.Item item) throws InvalidProtocolBufferException {
    if (item.type() == WalFile.HARD_STATE) {
      committed = Fields.of(item.data()).number(3);
    } else if (item.type() == WalFile.SNAPSHOT) {
      snapshot = Math.max(snapshot, Fields.of(item.data()).number(1));
    } else if (item.type() == WalFile.ENTRY) {
      Fields entry = Fields.of(item.data());
      newest = entry.number(3);
      long place = newest - database.getAppliedIndex() - 1;
      if (place <= requests.size()) {
        // An entry replaces those of a former leader from its index on.
        requests.subList((int) Math.max(0, place), requests.size()).clear();
        if (place >= 0) {
          requests.add(WalRequest.of(entry));
        }
      }
    }
  }

  /** Returns the highest index that the log knows of. */
  long lastIndex() {
    return Math.max(newest, Math.max(committed, snapshot));
  }

  /**
   * Returns true if the entries would change nothing in the database.
   *
   * @param leases ids of the leases in the database
   */
  boolean isInDatabase(Set<Long> leases) {
    long applied = database.getAppliedIndex();
    if (snapshot > applied || lastIndex() > applied + requests.size()) {
      return false;
    }
    Map<Long, Boolean> granted = new HashMap<>();
    Set<AlarmMember> alarms = new HashSet<>(database.getAlarmsList());
    boolean auth = database.getAuth().getEnabled();
    boolean changed = false;
    for (WalRequest request : requests) {
      switch (request) {
        case WalRequest.None none -> {}
        case WalRequest.Change change -> changed = true;
        case WalRequest.Compaction(long revision) ->
            changed |=
                revision > database.getCompactedRevision() && revision <= database.getRevision();
        case WalRequest.Lease(long id, boolean grant) -> {
          // A revoke deletes keys, which a later grant of the same id does not bring back.
          changed |= !grant && leases.contains(id);
          granted.put(id, grant);
        }
        case WalRequest.Alarm(AlarmMember alarm, boolean raised) -> {
          var _ = raised ? alarms.add(alarm) : alarms.remove(alarm);
        }
        case WalRequest.Auth(boolean enabled) -> auth = enabled;
      }
    }
    return !changed
        && granted.entrySet().stream().allMatch(id -> id.getValue() == leases.contains(id.getKey()))
        && alarms.equals(Set.copyOf(database.getAlarmsList()))
        && auth == database.getAuth().getEnabled();
  }
}
