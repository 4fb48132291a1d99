package io.metastore.tools.terminal;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metastore.api.Bytes;
import io.metastore.protocol.text.JsonText;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Named cells: a line of a table, or a JSON object. A cell has {@link Bytes}, a text, a number, a
 * boolean, a list of texts or rows, or nothing.
 */
public final class OutputRow {
  private final Map<String, @Nullable Object> cells = new LinkedHashMap<>();
  private TextStyle style = TextStyle.PLAIN;

  /** Creates a row without cells. */
  public OutputRow() {}

  /** Adds a cell, and returns this row. */
  public OutputRow with(String name, @Nullable Object value) {
    cells.put(name, value);
    return this;
  }

  /** Sets the style of the row in a table, and returns this row. */
  public OutputRow styled(TextStyle newStyle) {
    style = newStyle;
    return this;
  }

  /** Returns the row as one line of JSON. Bytes that are not UTF-8 are in {@code NAME_base64}. */
  public String json() {
    return SafeText.json(JsonText.of(this::write));
  }

  Map<String, @Nullable Object> cells() {
    return cells;
  }

  TextStyle style() {
    return style;
  }

  private void write(JsonGenerator json) throws IOException {
    json.writeStartObject();
    for (Map.Entry<String, @Nullable Object> cell : cells.entrySet()) {
      Object value = cell.getValue();
      if (value instanceof Bytes bytes) {
        Optional<String> text = SafeText.utf8(bytes);
        json.writeStringField(
            text.isPresent() ? cell.getKey() : cell.getKey() + "_base64",
            text.orElseGet(() -> Base64.getEncoder().encodeToString(bytes.toByteArray())));
      } else if (value != null) {
        json.writeFieldName(cell.getKey());
        write(json, value);
      }
    }
    json.writeEndObject();
  }

  private static void write(JsonGenerator json, Object value) throws IOException {
    switch (value) {
      case OutputRow row -> row.write(json);
      case BigDecimal fraction -> json.writeNumber(fraction);
      case Number number -> json.writeNumber(number.longValue());
      case Boolean flag -> json.writeBoolean(flag);
      case List<?> items -> {
        json.writeStartArray();
        for (Object item : items) {
          write(json, Objects.requireNonNull(item));
        }
        json.writeEndArray();
      }
      default -> json.writeString(value.toString());
    }
  }
}
