package io.metastore.app.gateway;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.metastore.core.message.KeyValue;
import io.metastore.core.reply.OpenResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Encoder of messages as JSON in etcd's form: field names as in the proto file, 64-bit numbers as
 * strings, bytes in Base64, enums by name, and no fields with default values. Thread-safe.
 */
public final class JsonWriter {
  private static final JsonFactory FACTORY = new JsonFactory();

  /** JSON is usually not longer than twice the binary form and this. */
  private static final int OVERHEAD_BYTES = 128;

  private JsonWriter() {}

  /** Returns a message as a JSON object. */
  public static byte[] message(Message message) {
    return encode(message, false);
  }

  /** Returns a message of a stream as a line: {@code {"result":{…}}}. */
  public static byte[] result(Message message) {
    return encode(message, true);
  }

  /** Writes a message of a stream as a line. */
  static void result(Message message, OutputStream out) throws IOException {
    encode(message, true, out);
  }

  /** Writes a response of any size as a JSON object. Blocks while it reads the records. */
  static void message(OpenResponse<?> response, OutputStream out) throws IOException {
    try (JsonGenerator json = FACTORY.createGenerator(out)) {
      write(json, response.outline(), response);
    }
  }

  private static byte[] encode(Message message, boolean line) {
    ByteArrayOutputStream bytes =
        new ByteArrayOutputStream(2 * message.getSerializedSize() + OVERHEAD_BYTES);
    try {
      encode(message, line, bytes);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write JSON to a byte array", e);
    }
    return bytes.toByteArray();
  }

  private static void encode(Message message, boolean line, OutputStream out) throws IOException {
    try (JsonGenerator json = FACTORY.createGenerator(out)) {
      if (line) {
        json.writeStartObject();
        json.writeFieldName("result");
      }
      write(json, message, null);
      if (line) {
        json.writeEndObject();
        json.writeRaw('\n');
      }
    }
  }

  /**
   * Writes a message.
   *
   * @param open has the records that placeholders in the message stand for; null if there are none
   */
  private static void write(JsonGenerator json, Message message, @Nullable OpenResponse<?> open)
      throws IOException {
    json.writeStartObject();
    for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
      json.writeFieldName(field.getKey().getName());
      if (field.getKey().isRepeated()) {
        json.writeStartArray();
        for (Object item : (List<?>) field.getValue()) {
          write(json, field.getKey(), item, open);
        }
        json.writeEndArray();
      } else {
        write(json, field.getKey(), field.getValue(), open);
      }
    }
    json.writeEndObject();
  }

  private static void write(
      JsonGenerator json, FieldDescriptor field, Object value, @Nullable OpenResponse<?> open)
      throws IOException {
    switch (field.getType()) {
      case INT64 -> json.writeString(Long.toString((Long) value));
      case UINT64 -> json.writeString(Long.toUnsignedString((Long) value));
      case INT32 -> json.writeNumber((Integer) value);
      case UINT32 -> json.writeNumber(Integer.toUnsignedLong((Integer) value));
      case BOOL -> json.writeBoolean((Boolean) value);
      case STRING -> json.writeString((String) value);
      case BYTES -> json.writeBinary(((ByteString) value).toByteArray());
      case ENUM -> {
        EnumValueDescriptor constant = (EnumValueDescriptor) value;
        if (field.getEnumType().findValueByNumber(constant.getNumber()) == null) {
          json.writeNumber(constant.getNumber());
        } else {
          json.writeString(constant.getName());
        }
      }
      case MESSAGE -> {
        if (open != null && value instanceof KeyValue kv) {
          open.forEach(kv, record -> write(json, record, null));
        } else {
          write(json, (Message) value, open);
        }
      }
      default -> throw new IllegalStateException("no JSON form for " + field.getFullName());
    }
  }
}
