package io.metastore.app.rest;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import io.metastore.api.Bytes;
import io.metastore.app.http.HttpReply;
import io.metastore.core.message.KeyValue;
import io.metastore.protocol.text.JsonText.Content;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;

/**
 * Encoder of responses as JSON. Bytes are text if they are UTF-8. Otherwise the member's name ends
 * in {@code _base64}, as in the JSON format of CloudEvents. Ids are hexadecimal, as etcdctl prints
 * them.
 */
final class ResponseJson {
  private static final JsonFactory FACTORY = new JsonFactory();

  private ResponseJson() {}

  /** Returns a document. */
  static byte[] encode(Content content) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      write(bytes, content);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write JSON to a byte array", e);
    }
    return bytes.toByteArray();
  }

  /** Writes a document to a stream, and closes the stream. */
  static void write(OutputStream out, Content content) throws IOException {
    try (JsonGenerator json = FACTORY.createGenerator(out)) {
      content.write(json);
    }
  }

  /** Returns a response with a document that ends in a line feed, for terminals. */
  private static HttpReply reply(int status, Content content) {
    byte[] body =
        encode(
            json -> {
              content.write(json);
              json.writeRaw('\n');
            });
    return new HttpReply(status, HttpReply.JSON, body, Map.of());
  }

  /** Returns a response with an object, of which the content writes the members. */
  static HttpReply object(Content members) {
    return object(200, members);
  }

  /** Returns the same with another status. */
  static HttpReply object(int status, Content members) {
    return reply(status, json -> writeObject(json, members));
  }

  /** Writes an object, of which the content writes the members. */
  static void writeObject(JsonGenerator json, Content members) throws IOException {
    json.writeStartObject();
    members.write(json);
    json.writeEndObject();
  }

  /** Writes a member with an array of objects. The writer writes the members of each. */
  static <T> void objects(JsonGenerator json, String name, List<T> items, Item<T> members)
      throws IOException {
    json.writeFieldName(name);
    writeArray(json, items, members);
  }

  private static <T> void writeArray(JsonGenerator json, List<T> items, Item<T> members)
      throws IOException {
    json.writeStartArray();
    for (T item : items) {
      writeObject(json, out -> members.write(out, item));
    }
    json.writeEndArray();
  }

  /** Writer of one item of a list. */
  @FunctionalInterface
  interface Item<T> {
    /** Writes the item. */
    void write(JsonGenerator json, T item) throws IOException;
  }

  /** Returns a response with an array of objects. The writer writes the members of each. */
  static <T> HttpReply list(List<T> items, Item<T> members) {
    return reply(200, json -> writeArray(json, items, members));
  }

  /** Writes the members of a key, whose value is left out if the request was for keys only. */
  static void key(JsonGenerator json, KeyValue kv, boolean withValue) throws IOException {
    bytes(json, "key", kv.getKey());
    if (withValue) {
      bytes(json, "value", kv.getValue());
    }
    if (kv.getLease() != 0) {
      json.writeStringField("lease", id(kv.getLease()));
    }
    json.writeNumberField("create_revision", kv.getCreateRevision());
    json.writeNumberField("mod_revision", kv.getModRevision());
    json.writeNumberField("version", kv.getVersion());
  }

  /** Writes a member with bytes. */
  static void bytes(JsonGenerator json, String name, ByteString value) throws IOException {
    if (value.isValidUtf8()) {
      json.writeStringField(name, value.toStringUtf8());
    } else {
      json.writeBinaryField(name + "_base64", value.toByteArray());
    }
  }

  /** Writes a member with bytes of the typed API. */
  static void bytes(JsonGenerator json, String name, Bytes value) throws IOException {
    bytes(json, name, ByteString.copyFrom(value.asByteBuffer()));
  }

  /** Returns the text of an id. */
  static String id(long id) {
    return Long.toHexString(id);
  }
}
