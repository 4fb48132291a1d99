package io.metastore.bench.result;

import io.metastore.core.text.JsonText;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Encoder of maps, lists, strings, numbers and booleans as JSON (RFC 8259). */
final class JsonEncoder {
  private JsonEncoder() {}

  /** Returns the JSON text of a value; infinite numbers and NaN become null. */
  static String write(Object value) {
    return switch (value) {
      case Map<?, ?> map ->
          map.entrySet().stream()
              .map(entry -> quote(entry.getKey().toString()) + ": " + write(entry.getValue()))
              .collect(Collectors.joining(", ", "{", "}"));
      case List<?> list ->
          list.stream().map(JsonEncoder::write).collect(Collectors.joining(", ", "[", "]"));
      case Double number when !Double.isFinite(number) -> "null";
      case Number number -> number.toString();
      case Boolean flag -> flag.toString();
      default -> quote(value.toString());
    };
  }

  private static String quote(String text) {
    StringBuilder json = new StringBuilder();
    JsonText.quote(json, text);
    return json.toString();
  }
}
