package io.metastore.tools.terminal;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import io.metastore.api.Bytes;
import io.metastore.protocol.text.JsonText;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Encoder of the result of a command or an HTTP request as one line of JSON. A result consists of
 * rows, maps, lists, texts, numbers and booleans. Fields without a value are left out. Infinite
 * numbers and NaN become null.
 */
public final class JsonOutput {
  private JsonOutput() {}

  /** Returns a document without white space. */
  public static String compact(Object value) {
    return JsonText.of(json -> write(json, value));
  }

  /** Returns a document with a space after each comma and colon. */
  public static String spaced(Object value) {
    return JsonText.spaced(json -> write(json, value));
  }

  /** Writes a result to a generator, which stays open. */
  public static void write(JsonGenerator json, Object value) throws IOException {
    switch (value) {
      case OutputRow row -> write(json, row.cells());
      case Map<?, ?> fields -> writeObject(json, fields);
      case List<?> items -> {
        json.writeStartArray();
        for (Object item : items) {
          write(json, Objects.requireNonNull(item));
        }
        json.writeEndArray();
      }
      case Double number when !Double.isFinite(number) -> json.writeNull();
      case Number number -> json.writeNumber(number.toString());
      case Boolean flag -> json.writeBoolean(flag);
      default -> json.writeString(value.toString());
    }
  }

  private static void writeObject(JsonGenerator json, Map<?, ?> fields) throws IOException {
    json.writeStartObject();
    for (Map.Entry<?, ?> field : fields.entrySet()) {
      String name = String.valueOf(field.getKey());
      Object value = field.getValue();
      if (value instanceof Bytes bytes) {
        writeBytes(json, name, ByteString.copyFrom(bytes.asByteBuffer()));
      } else if (value instanceof ByteString bytes) {
        writeBytes(json, name, bytes);
      } else if (value != null) {
        json.writeFieldName(name);
        write(json, value);
      }
    }
    json.writeEndObject();
  }

  /**
   * Writes a field with bytes, as text if they are UTF-8. Otherwise the field's name ends in {@code
   * _base64}, as in the JSON format of CloudEvents.
   */
  public static void writeBytes(JsonGenerator json, String name, ByteString value)
      throws IOException {
    if (value.isValidUtf8()) {
      json.writeStringField(name, value.toStringUtf8());
    } else {
      json.writeBinaryField(name + "_base64", value.toByteArray());
    }
  }
}
