package io.metastore.app.gateway;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.UnsafeByteOperations;
import io.metastore.app.grpc.RefusedRequestException;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Decoder of single JSON values. It accepts what etcd 3.7 accepts: whole numbers in any notation
 * and also as strings, Base64 in both alphabets with or without padding, and constants by name or
 * number. An unknown name is ignored, as an unknown field is.
 */
final class JsonValues {
  /**
   * Maximum number of characters of a number. Longer ones are no 64-bit numbers, and a large
   * exponent would take memory.
   */
  static final int NUMBER_LENGTH_MAX = 64;

  private JsonValues() {}

  static RefusedRequestException refusal(FieldDescriptor field, String allowed) {
    return JsonRequests.malformed("field " + field.getName() + " must be " + allowed);
  }

  /** Returns the value at the current token; null if it is to be ignored. */
  static @Nullable Object read(JsonParser json, FieldDescriptor field)
      throws IOException, RefusedRequestException {
    return switch (field.getType()) {
      case INT32, UINT32, INT64, UINT64 -> integer(json, field);
      case BOOL ->
          switch (json.currentToken()) {
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            default -> throw refusal(field, "true or false");
          };
      case STRING -> string(json, field);
      case BYTES -> bytes(json, field);
      case ENUM ->
          json.currentToken() == JsonToken.VALUE_STRING
              ? field.getEnumType().findValueByName(json.getText())
              : field.getEnumType().findValueByNumberCreatingIfUnknown(number(json, field));
      default -> throw new IllegalStateException("no JSON form for " + field.getFullName());
    };
  }

  private static Object integer(JsonParser json, FieldDescriptor field)
      throws IOException, RefusedRequestException {
    boolean isInt = field.getJavaType() == FieldDescriptor.JavaType.INT;
    boolean unsigned =
        field.getType() == FieldDescriptor.Type.UINT32
            || field.getType() == FieldDescriptor.Type.UINT64;
    int bits = isInt ? Integer.SIZE : Long.SIZE;
    BigInteger value = whole(json);
    if (value == null
        || value.bitLength() > (unsigned ? bits : bits - 1)
        || (unsigned && value.signum() < 0)) {
      throw refusal(field, (unsigned ? "an unsigned " : "a ") + bits + "-bit integer");
    }
    return isInt ? (Object) value.intValue() : (Object) value.longValue();
  }

  private static int number(JsonParser json, FieldDescriptor field)
      throws IOException, RefusedRequestException {
    BigInteger value = json.currentToken().isNumeric() ? whole(json) : null;
    if (value == null || value.bitLength() >= Integer.SIZE) {
      throw refusal(field, "the name or the number of a constant");
    }
    return value.intValue();
  }

  /** Returns the number at the current token; null if it is no whole number or a very large one. */
  private static @Nullable BigInteger whole(JsonParser json) throws IOException {
    JsonToken token = json.currentToken();
    if (token == JsonToken.VALUE_NUMBER_INT) {
      return json.getBigIntegerValue();
    }
    if (token != JsonToken.VALUE_NUMBER_FLOAT && token != JsonToken.VALUE_STRING) {
      return null;
    }
    String text = json.getText();
    if (text.length() > NUMBER_LENGTH_MAX) {
      return null;
    }
    try {
      BigDecimal value = new BigDecimal(text);
      // Otherwise the conversion of 1e999999999 would take gigabytes.
      return Math.abs((long) value.scale()) > NUMBER_LENGTH_MAX ? null : value.toBigIntegerExact();
    } catch (ArithmeticException | NumberFormatException e) {
      return null;
    }
  }

  private static String string(JsonParser json, FieldDescriptor field)
      throws IOException, RefusedRequestException {
    if (json.currentToken() != JsonToken.VALUE_STRING) {
      throw refusal(field, "a string");
    }
    String text = json.getText();
    boolean valid = text.codePoints().noneMatch(c -> c >= 0xd800 && c <= 0xdfff);
    if (!valid) {
      throw refusal(field, "valid Unicode");
    }
    return text;
  }

  private static ByteString bytes(JsonParser json, FieldDescriptor field)
      throws IOException, RefusedRequestException {
    if (json.currentToken() != JsonToken.VALUE_STRING) {
      throw refusal(field, "a string in Base64");
    }
    String text = json.getText();
    if (text.indexOf('\n') >= 0 || text.indexOf('\r') >= 0) {
      text = text.replace("\n", "").replace("\r", ""); // from tools that break lines
    }
    boolean forUrls = text.indexOf('-') >= 0 || text.indexOf('_') >= 0;
    try {
      return UnsafeByteOperations.unsafeWrap(
          (forUrls ? Base64.getUrlDecoder() : Base64.getDecoder()).decode(text));
    } catch (IllegalArgumentException e) {
      throw refusal(field, "a string in Base64");
    }
  }
}
