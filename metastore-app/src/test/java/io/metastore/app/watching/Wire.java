package io.metastore.app.watching;

import com.google.protobuf.ByteString;
import io.metastore.core.message.Event;
import io.metastore.core.message.KeyValue;
import io.metastore.support.model.KeyChange;
import io.metastore.support.model.KeyState;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Conversion of etcd's messages to the types of the checks. */
final class Wire {
  private Wire() {}

  static ByteString bytes(String latin) {
    return ByteString.copyFrom(latin, StandardCharsets.ISO_8859_1);
  }

  static KeyState state(KeyValue kv) {
    return new KeyState(
        kv.getKey().toString(StandardCharsets.ISO_8859_1),
        kv.getValue().toString(StandardCharsets.ISO_8859_1),
        kv.getCreateRevision(),
        kv.getModRevision(),
        kv.getVersion(),
        kv.getLease());
  }

  static KeyChange event(Event event) {
    return new KeyChange(
        event.getType() == Event.EventType.PUT,
        state(event.getKv()),
        event.hasPrevKv() ? Optional.of(state(event.getPrevKv())) : Optional.empty());
  }
}
