package io.metastore.tools.terminal;

import io.metastore.api.Bytes;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Named cells: a line of a table, or a JSON object. A cell has {@link Bytes}, a text, a number, a
 * boolean, a list of texts or rows, or nothing. In JSON it may also have a row, a map or a {@code
 * ByteString}.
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
    return SafeText.json(JsonOutput.compact(this));
  }

  Map<String, @Nullable Object> cells() {
    return cells;
  }

  TextStyle style() {
    return style;
  }
}
