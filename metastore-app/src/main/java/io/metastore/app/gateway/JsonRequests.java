package io.metastore.app.gateway;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.metastore.core.message.Compare;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.txn.NestingLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reader of the requests in a body: JSON objects, one after the other. Fields may have the name of
 * the proto file or its form in camel case. Unknown fields are ignored, as in etcd, unless that
 * changes the conditions or branches of a transaction. A field that is there twice is an error. To
 * be used by one thread at a time.
 */
public final class JsonRequests<Q extends Message> implements AutoCloseable {
  /** Arrays are levels of JSON too, so there are fewer than two levels for each message. */
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(2 * NestingLimit.REQUEST_MESSAGES_MAX)
                  .maxNumberLength(JsonValues.NUMBER_LENGTH_MAX)
                  .maxStringLength(Integer.MAX_VALUE) // the port limits the body
                  .build())
          .build();

  /** Parts of the parser's messages that are about files, Java classes and its own settings. */
  private static final Pattern INTERNAL =
      Pattern.compile(
          " \\(start marker at .*|, from `[^`]*`|: (maybe a .non-standard. comment|enable `).*",
          Pattern.DOTALL);

  private static final Map<Descriptor, Map<String, FieldDescriptor>> FIELDS =
      new ConcurrentHashMap<>();

  /** Refusal of a body that has no valid request. The message is for the client. */
  public static final class MalformedException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String text;

    MalformedException(String text) {
      super(text, null, false, false);
      this.text = text;
    }

    @Override
    public String getMessage() {
      return text;
    }
  }

  private final Q prototype;
  private final JsonParser json;

  /** Creates a reader of a body. It does not read before {@link #next}. */
  public JsonRequests(Q prototype, byte[] body) {
    this.prototype = prototype;
    try {
      this.json = FACTORY.createParser(body);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read a byte array", e);
    }
  }

  /** Returns the next request; null if there is none. */
  @SuppressWarnings("unchecked") // a builder creates messages of its prototype's class
  public @Nullable Q next() throws MalformedException {
    try {
      JsonToken token = json.nextToken();
      if (token == null) {
        return null;
      }
      if (token != JsonToken.START_OBJECT) {
        throw new MalformedException("invalid JSON: a request must be an object");
      }
      Message.Builder request = prototype.newBuilderForType();
      read(request, 1);
      return (Q) request.build();
    } catch (JsonProcessingException e) {
      JsonLocation at = e.getLocation(); // absent if a limit is exceeded
      throw new MalformedException(
          "invalid JSON"
              + (at == null ? "" : " at byte " + at.getByteOffset())
              + ": "
              + INTERNAL.matcher(e.getOriginalMessage()).replaceFirst(""));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read a byte array", e);
    }
  }

  /** Reads the fields of an object whose first token has been read. */
  private void read(Message.Builder message, int depth) throws IOException, MalformedException {
    if (depth > NestingLimit.REQUEST_MESSAGES_MAX) {
      throw new MalformedException("invalid JSON: objects are nested too deep");
    }
    Map<String, FieldDescriptor> fields =
        FIELDS.computeIfAbsent(message.getDescriptorForType(), JsonRequests::names);
    BitSet seen = new BitSet();
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      String name = json.currentName();
      FieldDescriptor field = fields.get(name);
      JsonToken value = json.nextToken();
      if (field == null) {
        json.skipChildren();
        if (value == JsonToken.START_ARRAY && message instanceof TxnRequest.Builder) {
          // Without its conditions, or without a branch, the transaction would still succeed.
          throw new MalformedException(
              "a transaction has no list %s, only compare, success and failure".formatted(name));
        }
      } else if (value != JsonToken.VALUE_NULL) {
        if (seen.get(field.getIndex())) {
          throw new MalformedException(
              "invalid JSON: field " + field.getName() + " is there twice");
        }
        seen.set(field.getIndex());
        read(message, field, depth);
      }
    }
  }

  private static Map<String, FieldDescriptor> names(Descriptor message) {
    Map<String, FieldDescriptor> names = new HashMap<>();
    for (FieldDescriptor field : message.getFields()) {
      names.put(field.getName(), field);
      names.put(field.getJsonName(), field);
    }
    return names;
  }

  private void read(Message.Builder message, FieldDescriptor field, int depth)
      throws IOException, MalformedException {
    if (field.isRepeated()) {
      if (json.currentToken() != JsonToken.START_ARRAY) {
        throw JsonValues.refusal(field, "an array");
      }
      while (json.nextToken() != JsonToken.END_ARRAY) {
        Object item = value(message, field, depth);
        if (item != null) {
          message.addRepeatedField(field, item);
        }
      }
      return;
    }
    if (field.getContainingOneof() != null && message.hasOneof(field.getContainingOneof())) {
      throw new MalformedException(
          "invalid JSON: only one of the fields of "
              + field.getContainingOneof().getName()
              + " may be there, and "
              + field.getName()
              + " is the second");
    }
    Object value = value(message, field, depth);
    if (value != null) {
      message.setField(field, value);
    }
  }

  /** Returns the value at the current token; null for the unknown name of an enum's constant. */
  private @Nullable Object value(Message.Builder message, FieldDescriptor field, int depth)
      throws IOException, MalformedException {
    if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
      Object value = JsonValues.read(json, field);
      if (value == null && message instanceof Compare.Builder) {
        // The default would be another condition.
        throw JsonValues.refusal(
            field,
            field.getEnumType().getValues().stream()
                .map(EnumValueDescriptor::getName)
                .collect(Collectors.joining(", ", "one of ", "")));
      }
      return value;
    }
    if (json.currentToken() != JsonToken.START_OBJECT) {
      throw JsonValues.refusal(field, "an object");
    }
    Message.Builder inner = message.newBuilderForField(field);
    read(inner, depth + 1);
    return inner.build();
  }

  /** Releases the buffers. */
  @Override
  public void close() {
    try {
      json.close();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot close a byte array", e);
    }
  }
}
