package io.metastore.core.quota;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageView;
import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AlarmResponse;
import io.metastore.core.message.AlarmType;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.mvcc.MvccWriter;
import io.metastore.core.mvcc.OverlayView;
import io.metastore.core.mvcc.StoreState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Table of the raised alarms. The ALARM keyspace has a record with an empty value for each, whose
 * key is the type's number and the member's id. Lists have this order. A type that this release
 * does not know can be raised and disarmed, and forbids nothing.
 *
 * <p>Source: etcd {@code server/etcdserver/api/v3alarm/alarms.go}.
 */
public final class Alarms {
  private static final byte[] RECORD = {};

  /** Types from here on have no bit in {@link StoreState#alarms}. */
  private static final int TYPES_MAX = 30;

  private Alarms() {}

  /**
   * Returns the raised alarms.
   *
   * @param type the type to return, {@code NONE} for all types
   */
  public static List<AlarmMember> list(StorageView view, AlarmType type) {
    KeyRange range =
        type == AlarmType.NONE
            ? KeyRange.all()
            : KeyRange.prefix(ByteBuffer.allocate(Integer.BYTES).putInt(number(type)).array());
    List<AlarmMember> found = new ArrayList<>();
    try (Cursor cursor = view.scan(Keyspace.ALARM, range, ScanDirection.FORWARD)) {
      while (cursor.next()) {
        ByteBuffer key = ByteBuffer.wrap(cursor.key());
        found.add(
            AlarmMember.newBuilder()
                .setAlarmValue(key.getInt())
                .setMemberID(key.getLong())
                .build());
      }
    }
    return found;
  }

  /**
   * Returns an alarm as it appears in the response to {@code Status}: the text form of its message,
   * with the space at its end.
   */
  public static String text(AlarmMember alarm) {
    String type =
        alarm.getAlarm() == AlarmType.UNRECOGNIZED
            ? Integer.toString(alarm.getAlarmValue())
            : alarm.getAlarm().name();
    return "memberID:" + Long.toUnsignedString(alarm.getMemberID()) + " alarm:" + type + " ";
  }

  /** Returns true if a type is among the raised ones. */
  public static boolean isRaised(int alarms, AlarmType type) {
    return (alarms & 1 << number(type)) != 0;
  }

  private static int number(AlarmType type) {
    return type == AlarmType.UNRECOGNIZED ? 0 : type.getNumber();
  }

  /**
   * Applies a request. Raising a raised alarm changes nothing, and neither does disarming an alarm
   * that is not raised.
   *
   * @return for a query, the requested alarms; otherwise the raised alarm, or the disarmed one if
   *     it was raised. The header has only the revision
   */
  public static AlarmResponse.Builder apply(MvccWriter writer, AlarmRequest request) {
    AlarmResponse.Builder response =
        AlarmResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setRevision(writer.revision()));
    AlarmMember named =
        AlarmMember.newBuilder()
            .setAlarmValue(request.getAlarmValue())
            .setMemberID(request.getMemberID())
            .build();
    switch (request.getAction()) {
      case GET -> response.addAllAlarms(list(writer.view(), request.getAlarm()));
      case ACTIVATE -> {
        writer.view().put(Keyspace.ALARM, key(named), RECORD);
        response.addAlarms(named);
      }
      case DEACTIVATE -> {
        if (writer.view().get(Keyspace.ALARM, key(named)).isPresent()) {
          writer.view().delete(Keyspace.ALARM, key(named));
          response.addAlarms(named);
        }
      }
      // As in etcd, an unknown action returns no alarms and no error.
      case UNRECOGNIZED -> {}
    }
    int other = writer.alarms() & (StoreState.MIRROR | StoreState.PARTIAL | StoreState.SEALED);
    writer.alarms(other | mask(writer.view()));
    return response;
  }

  /**
   * Raises alarms in a new store.
   *
   * @return their types, encoded as in {@link StoreState#alarms}
   */
  public static int raise(OverlayView view, List<AlarmMember> alarms) {
    alarms.forEach(alarm -> view.put(Keyspace.ALARM, key(alarm), RECORD));
    return mask(view);
  }

  private static byte[] key(AlarmMember alarm) {
    return ByteBuffer.allocate(Integer.BYTES + Long.BYTES)
        .putInt(alarm.getAlarmValue())
        .putLong(alarm.getMemberID())
        .array();
  }

  private static int mask(StorageView view) {
    int mask = 0;
    for (AlarmMember alarm : list(view, AlarmType.NONE)) {
      int number = alarm.getAlarmValue();
      mask |= number > 0 && number < TYPES_MAX ? 1 << number : 0;
    }
    return mask;
  }
}
