package io.metastore.app.audit;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import io.metastore.protocol.text.JsonText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Line of the audit log, whose size is bounded. Belongs to one thread. */
public final class AuditLine {
  private static final int FIELD_BYTES_MAX = 1024;
  private static final int CHARACTER_BYTES_MAX = 4;
  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

  /** End of an action. */
  public enum Outcome {
    OK,
    DENIED,
    FAILED,
    UNKNOWN
  }

  private final Map<String, Object> fields = new LinkedHashMap<>();
  private final Outcome outcome;
  // Null unless the line has a low priority.
  private @Nullable AuditedCaller caller;

  /** Begins a line with the present time, and without a user, an address or a key. */
  public AuditLine(String action, Outcome outcome) {
    this.outcome = outcome;
    with("time", TIME.format(Instant.now())).with("user", "").with("address", "");
    with("action", action).with("key", "").with("outcome", outcome.name().toLowerCase(Locale.ROOT));
  }

  /** Sets a field to a number, to bytes, or to the text of another object. */
  public AuditLine with(String name, Object value) {
    fields.put(name, value);
    return this;
  }

  /** Marks a line of a kind that clients can cause in any number. */
  void lowerPriority(AuditedCaller cause) {
    caller = cause;
  }

  boolean hasLowPriority() {
    return caller != null;
  }

  /** Returns the caller of a request that had no effect; null for any other line. */
  @Nullable AuditedCaller refusedCaller() {
    return outcome == Outcome.DENIED || outcome == Outcome.FAILED ? caller : null;
  }

  byte[] encode() {
    return (JsonText.object(this::write) + "\n").getBytes(StandardCharsets.UTF_8);
  }

  private void write(JsonGenerator json) throws IOException {
    for (Map.Entry<String, Object> field : fields.entrySet()) {
      switch (field.getValue()) {
        case Number number -> json.writeNumberField(field.getKey(), number.longValue());
        case ByteString bytes -> write(json, field.getKey(), bytes);
        case Object other -> write(json, field.getKey(), ByteString.copyFromUtf8(other.toString()));
      }
    }
  }

  private static void write(JsonGenerator json, String name, ByteString whole) throws IOException {
    int end = Math.min(whole.size(), FIELD_BYTES_MAX);
    // A cut inside a character would turn text into Base64.
    while (end < whole.size()
        && end > FIELD_BYTES_MAX - CHARACTER_BYTES_MAX
        && (whole.byteAt(end) & 0xC0) == 0x80) {
      end--;
    }
    ByteString shown = whole.substring(0, end);
    if (shown.isValidUtf8()) {
      json.writeStringField(name, shown.toStringUtf8());
    } else {
      json.writeBinaryField(name + "_base64", shown.toByteArray());
    }
    if (end < whole.size()) {
      json.writeNumberField(name + "_bytes", whole.size());
    }
  }
}
