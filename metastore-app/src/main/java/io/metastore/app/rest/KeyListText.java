package io.metastore.app.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metastore.app.http.HttpReply;
import io.metastore.core.message.KeyValue;
import io.metastore.core.reply.OpenResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Text of a list of keys, made in parts: a JSON array, or one line for each key as it is written in
 * a path. To be used by one thread at a time.
 */
final class KeyListText {
  private final boolean keysOnly;
  private final boolean json;
  private String separator = "[";

  /**
   * Creates a text.
   *
   * @param keysOnly true if there are no values
   * @param json true for JSON, false for lines
   */
  KeyListText(boolean keysOnly, boolean json) {
    this.keysOnly = keysOnly;
    this.json = json;
  }

  /** Returns the content type. */
  String type() {
    return json ? HttpReply.JSON : HttpReply.TEXT;
  }

  /** Returns the next part of the text. */
  byte[] part(List<KeyValue> keys, boolean last) {
    return json ? array(keys, last) : lines(keys);
  }

  /** Writes the whole text of a response of any size. Blocks while it reads the keys. */
  void write(OpenResponse<?> response, List<KeyValue> outline, OutputStream out)
      throws IOException {
    if (json) {
      ResponseJson.write(
          out,
          array -> {
            for (KeyValue item : outline) {
              response.forEach(item, kv -> element(array, kv));
            }
            end(array);
          });
      return;
    }
    for (KeyValue item : outline) {
      response.forEach(item, kv -> out.write(lines(List.of(kv))));
    }
  }

  private static byte[] lines(List<KeyValue> keys) {
    StringBuilder lines = new StringBuilder();
    keys.forEach(kv -> lines.append(RequestedKeys.encode(kv.getKey())).append('\n'));
    return lines.toString().getBytes(StandardCharsets.US_ASCII);
  }

  private byte[] array(List<KeyValue> keys, boolean last) {
    return ResponseJson.encode(
        json -> {
          for (KeyValue kv : keys) {
            element(json, kv);
          }
          if (last) {
            end(json);
          }
        });
  }

  private void element(JsonGenerator array, KeyValue kv) throws IOException {
    array.writeRaw(separator);
    separator = ",\n";
    ResponseJson.writeObject(array, out -> ResponseJson.key(out, kv, !keysOnly));
  }

  private void end(JsonGenerator array) throws IOException {
    array.writeRaw(separator.equals("[") ? "[]\n" : "]\n");
  }
}
