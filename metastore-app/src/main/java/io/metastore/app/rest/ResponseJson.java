package io.metastore.app.rest;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.google.common.collect.Lists;
import io.metastore.app.http.HttpReply;
import io.metastore.core.message.KeyValue;
import io.metastore.protocol.text.JsonText.Content;
import io.metastore.tools.terminal.JsonOutput;
import io.metastore.tools.terminal.OutputRow;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Encoder of responses as JSON, in the form of the commands' results. Ids are hexadecimal, as
 * etcdctl prints them.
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

  /** Returns a response with an object. */
  static HttpReply object(OutputRow fields) {
    return object(200, fields);
  }

  /** Returns the same with another status. */
  static HttpReply object(int status, OutputRow fields) {
    return reply(status, json -> JsonOutput.write(json, fields));
  }

  /** Writes an object, of which the content writes the members. */
  static void writeObject(JsonGenerator json, Content members) throws IOException {
    json.writeStartObject();
    members.write(json);
    json.writeEndObject();
  }

  /** Returns a response with an array of objects. Only one of them is in memory at a time. */
  static <T> HttpReply list(List<T> items, Function<T, OutputRow> fields) {
    return reply(200, json -> JsonOutput.write(json, Lists.transform(items, fields::apply)));
  }

  /** Returns an object for each key, with the one member {@code key}. */
  static List<OutputRow> keys(List<?> keys) {
    return Lists.transform(keys, key -> new OutputRow().with("key", key));
  }

  /** Returns a response with a key and its value. */
  static HttpReply entry(KeyValue kv) {
    return reply(200, json -> writeObject(json, fields -> key(fields, kv, true)));
  }

  /** Writes the members of a key, whose value is left out if the request was for keys only. */
  static void key(JsonGenerator json, KeyValue kv, boolean withValue) throws IOException {
    JsonOutput.writeBytes(json, "key", kv.getKey());
    if (withValue) {
      JsonOutput.writeBytes(json, "value", kv.getValue());
    }
    if (kv.getLease() != 0) {
      json.writeStringField("lease", id(kv.getLease()));
    }
    json.writeNumberField("create_revision", kv.getCreateRevision());
    json.writeNumberField("mod_revision", kv.getModRevision());
    json.writeNumberField("version", kv.getVersion());
  }

  /** Returns the text of an id. */
  static String id(long id) {
    return Long.toHexString(id);
  }
}
