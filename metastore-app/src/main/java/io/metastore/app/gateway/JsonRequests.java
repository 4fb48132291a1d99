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
import io.grpc.Status;
import io.metastore.app.grpc.Decoding;
import io.metastore.app.grpc.RefusedRequestException;
import io.metastore.app.grpc.RequestLimits;
import io.metastore.core.message.Compare;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.txn.NestingLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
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
 *
 * <p>Each request has a parser and a factory of its own. Both keep the names and buffers of what
 * they have read, which nothing would count between two requests.
 */
public final class JsonRequests<Q extends Message> {
  /** Memory for each character of a string, in the parser's buffers and as text. */
  private static final int STRING_COPIES = 4;

  /** A string with this many characters for each allowed byte cannot fit, even as Base64. */
  private static final int CHARS_PER_BYTE_MAX = 2;

  /** Memory of the descriptor that protobuf creates for a constant that it does not know. */
  private static final int UNKNOWN_CONSTANT_BYTES = 512;

  private static final byte[] BOM = "\ufeff".getBytes(StandardCharsets.UTF_8);

  /** Parts of the parser's messages that are about files, Java classes and its own settings. */
  private static final Pattern INTERNAL =
      Pattern.compile(
          " \\(start marker at .*|, from `[^`]*`|: (maybe a .non-standard. comment|enable `).*",
          Pattern.DOTALL);

  private static final Map<Descriptor, Map<String, FieldDescriptor>> FIELDS =
      new ConcurrentHashMap<>();

  private final Q prototype;
  private final byte[] body;
  private final RequestLimits limits;
  private int offset;

  /** Creates a reader of a body. It does not read before {@link #next}. */
  public JsonRequests(Q prototype, byte[] body, RequestLimits limits) {
    this.prototype = prototype;
    this.body = body;
    this.limits = limits;
    // Some editors and shells begin a file with a byte order mark.
    this.offset = Arrays.mismatch(body, BOM) == BOM.length ? BOM.length : 0;
  }

  static RefusedRequestException malformed(String reason) {
    return new RefusedRequestException(Status.INVALID_ARGUMENT.withDescription(reason));
  }

  /** Returns the next request; null if there is none. */
  @SuppressWarnings("unchecked") // a builder creates messages of its prototype's class
  public @Nullable Q next() throws RefusedRequestException {
    int rest = body.length - offset;
    int stringMax = Math.clamp((long) CHARS_PER_BYTE_MAX * limits.bytesMax(), 0, Integer.MAX_VALUE);
    try (Decoding decoding = new Decoding(limits);
        JsonParser json = factory(stringMax).createParser(body, offset, rest)) {
      JsonToken token = json.nextToken();
      if (token == null) {
        return null;
      }
      if (token != JsonToken.START_OBJECT) {
        throw malformed("invalid JSON: a request must be an object");
      }
      decoding.addBuffers(rest + (long) STRING_COPIES * Math.min(rest, stringMax));
      Message.Builder request = prototype.newBuilderForType();
      new Reader(json, decoding).read(request, 1);
      offset += (int) json.currentLocation().getByteOffset();
      return (Q) request.build();
    } catch (JsonProcessingException e) {
      if (e.getOriginalMessage().startsWith("String value length")) {
        throw new RefusedRequestException(limits.tooLong(rest));
      }
      JsonLocation at = e.getLocation(); // absent if a limit is exceeded
      throw malformed(
          "invalid JSON"
              + (at == null ? "" : " at byte " + (offset + at.getByteOffset()))
              + ": "
              + INTERNAL.matcher(e.getOriginalMessage()).replaceFirst(""));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read a byte array", e);
    }
  }

  private static JsonFactory factory(int stringMax) {
    return JsonFactory.builder()
        .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
        .disable(JsonFactory.Feature.CHARSET_DETECTION)
        .streamReadConstraints(
            StreamReadConstraints.builder()
                // Arrays are levels of JSON too, so each message has fewer than two.
                .maxNestingDepth(2 * NestingLimit.REQUEST_MESSAGES_MAX)
                .maxNumberLength(JsonValues.NUMBER_LENGTH_MAX)
                .maxStringLength(stringMax)
                .build())
        .build();
  }

  /** Reader of one request. */
  private record Reader(JsonParser json, Decoding decoding) {
    /** Reads the fields of an object whose first token has been read. */
    private void read(Message.Builder message, int depth)
        throws IOException, RefusedRequestException {
      if (depth > NestingLimit.REQUEST_MESSAGES_MAX) {
        throw malformed("invalid JSON: objects are nested too deep");
      }
      Map<String, FieldDescriptor> fields =
          FIELDS.computeIfAbsent(message.getDescriptorForType(), Reader::names);
      BitSet seen = new BitSet();
      while (json.nextToken() == JsonToken.FIELD_NAME) {
        String name = json.currentName();
        FieldDescriptor field = fields.get(name);
        JsonToken value = json.nextToken();
        if (field == null) {
          json.skipChildren();
          if (value == JsonToken.START_ARRAY && message instanceof TxnRequest.Builder) {
            // Without its conditions, or without a branch, the transaction would still succeed.
            throw malformed(
                "a transaction has no list %s, only compare, success and failure".formatted(name));
          }
        } else if (value != JsonToken.VALUE_NULL) {
          if (seen.get(field.getIndex())) {
            throw malformed("invalid JSON: field " + field.getName() + " is there twice");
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
        throws IOException, RefusedRequestException {
      if (field.isRepeated()) {
        if (json.currentToken() != JsonToken.START_ARRAY) {
          throw JsonValues.refusal(field, "an array");
        }
        for (int length = 1; json.nextToken() != JsonToken.END_ARRAY; length++) {
          decoding.addItem(field, length);
          Object item = value(message, field, depth);
          if (item instanceof EnumValueDescriptor constant && constant.getIndex() < 0) {
            decoding.addBuffers(UNKNOWN_CONSTANT_BYTES);
          }
          if (item != null) {
            message.addRepeatedField(field, item);
          }
        }
        return;
      }
      if (field.getContainingOneof() != null && message.hasOneof(field.getContainingOneof())) {
        throw malformed(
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
        throws IOException, RefusedRequestException {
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
  }
}
