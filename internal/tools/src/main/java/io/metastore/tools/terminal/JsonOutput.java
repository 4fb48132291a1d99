package io.metastore.tools.terminal;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metastore.api.Bytes;
import io.metastore.protocol.text.JsonText;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Encoder of a command's result as one line of JSON. A result consists of rows, maps, lists, texts,
 * numbers and booleans. Fields without a value are left out. Infinite numbers and NaN become null.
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

  private static void write(JsonGenerator json, Object value) throws IOException {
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
        Optional<String> text = SafeText.utf8(bytes);
        if (text.isPresent()) {
          json.writeStringField(name, text.get());
        } else {
          json.writeBinaryField(name + "_base64", bytes.toByteArray());
        }
      } else if (value != null) {
        json.writeFieldName(name);
        write(json, value);
      }
    }
    json.writeEndObject();
  }
}
