package io.metastore.bench.load;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.metastore.core.message.Event;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.WatchResponse;
import java.io.IOException;
import java.util.Arrays;

/**
 * Reusable decoder of a {@link WatchResponse}. Up to a million events arrive per second, and new
 * objects for each would be too expensive. Used by one thread.
 */
final class WatchMessage {
  /** Time of an event whose value is too short to have one. */
  static final long NO_TIME = Long.MIN_VALUE;

  private long watchId;
  private boolean created;
  private boolean canceled;
  private String reason = "";
  private int events;
  private int withoutPrevious;
  private long version;
  private long[] revisions = new long[16];
  private long[] sent = new long[16];

  /**
   * Decodes a message, which replaces the last one.
   *
   * @throws IOException if it is malformed
   */
  void read(byte[] buffer) throws IOException {
    watchId = 0;
    created = false;
    canceled = false;
    reason = "";
    events = 0;
    withoutPrevious = 0;
    CodedInputStream in = CodedInputStream.newInstance(buffer);
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case WatchResponse.WATCH_ID_FIELD_NUMBER -> watchId = in.readInt64();
        case WatchResponse.CREATED_FIELD_NUMBER -> created = in.readBool();
        case WatchResponse.CANCELED_FIELD_NUMBER -> canceled = in.readBool();
        case WatchResponse.CANCEL_REASON_FIELD_NUMBER -> reason = in.readString();
        case WatchResponse.EVENTS_FIELD_NUMBER -> event(in, buffer);
        default -> in.skipField(tag);
      }
    }
  }

  private void event(CodedInputStream in, byte[] buffer) throws IOException {
    int outer = in.pushLimit(in.readRawVarint32());
    boolean previous = false;
    version = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (WireFormat.getTagFieldNumber(tag) == Event.KV_FIELD_NUMBER) {
        keyValue(in, buffer);
      } else {
        previous |= WireFormat.getTagFieldNumber(tag) == Event.PREV_KV_FIELD_NUMBER;
        in.skipField(tag);
      }
    }
    if (version > 1 && !previous) {
      withoutPrevious++;
    }
    in.popLimit(outer);
  }

  private void keyValue(CodedInputStream in, byte[] buffer) throws IOException {
    if (events == revisions.length) {
      revisions = Arrays.copyOf(revisions, 2 * events);
      sent = Arrays.copyOf(sent, 2 * events);
    }
    int outer = in.pushLimit(in.readRawVarint32());
    sent[events] = NO_TIME;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case KeyValue.MOD_REVISION_FIELD_NUMBER -> revisions[events] = in.readInt64();
        case KeyValue.VERSION_FIELD_NUMBER -> version = in.readInt64();
        case KeyValue.VALUE_FIELD_NUMBER -> {
          int size = in.readRawVarint32();
          if (size >= Long.BYTES) {
            sent[events] = WatchedPuts.sentNanos(buffer, in.getTotalBytesRead());
          }
          in.skipRawBytes(size);
        }
        default -> in.skipField(tag);
      }
    }
    in.popLimit(outer);
    events++;
  }

  long watchId() {
    return watchId;
  }

  boolean created() {
    return created;
  }

  boolean canceled() {
    return canceled;
  }

  /** Returns the reason why the watch was canceled. */
  String reason() {
    return reason;
  }

  /** Returns the number of events in the message. */
  int events() {
    return events;
  }

  /** Returns the number of events that overwrite a key and lack its previous record. */
  int withoutPrevious() {
    return withoutPrevious;
  }

  long revision(int event) {
    return revisions[event];
  }

  /** Returns the time at which the put of an event was sent, or {@link #NO_TIME}. */
  long sentNanos(int event) {
    return sent[event];
  }
}
