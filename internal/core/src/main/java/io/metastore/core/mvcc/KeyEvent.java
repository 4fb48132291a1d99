package io.metastore.core.mvcc;

import io.metastore.core.message.Event;
import io.metastore.core.message.KeyValue;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Event for watchers, made from one change. All watchers share its message.
 *
 * <p>Belongs to one thread at a time; the messages are immutable.
 */
public abstract class KeyEvent {
  private final byte[] key;
  private final Revision revision;
  private final boolean put;
  private @Nullable Event plain;
  private @Nullable Event withPrevious;

  KeyEvent(byte[] key, Revision revision, boolean put) {
    this.key = key;
    this.revision = revision;
    this.put = put;
  }

  /** Returns the user key. The array must not be changed. */
  public final byte[] key() {
    return key;
  }

  /** Returns the change's place in history. */
  public final Revision revision() {
    return revision;
  }

  /** Returns true for a put, false for a delete. */
  public final boolean isPut() {
    return put;
  }

  /**
   * Returns the message for watchers.
   *
   * @param previous true to include the record before the change, if it can still be read
   */
  public final Event message(boolean previous) {
    Event message = plain;
    if (message == null) {
      message = plain();
      plain = message;
    }
    if (!previous) {
      return message;
    }
    Event full = withPrevious;
    if (full == null) {
      full = withPrevious(message);
      withPrevious = full;
    }
    return full;
  }

  private Event plain() {
    return put
        ? Event.newBuilder().setType(Event.EventType.PUT).setKv(written()).build()
        : Event.newBuilder()
            .setType(Event.EventType.DELETE)
            .setKv(
                KeyValue.newBuilder().setKey(MvccWriter.wrap(key)).setModRevision(revision.main()))
            .build();
  }

  private Event withPrevious(Event message) {
    if (put && message.getKv().getVersion() == 1) {
      return message;
    }
    return previous().map(old -> message.toBuilder().setPrevKv(old).build()).orElse(message);
  }

  /** Reads the records of the message without keeping them, on any thread. Returns their size. */
  final long readRecords(boolean previous) {
    return (previous ? withPrevious(plain()) : plain()).getSerializedSize();
  }

  /** Returns the new record. Called for puts only. */
  abstract KeyValue written();

  /** Returns the record before the change. Not called if a put created the key. */
  abstract Optional<KeyValue> previous();
}
