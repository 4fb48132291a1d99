package io.metastore.app.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * OpenAPI document, as far as this project's own one needs it: references, and the keywords of JSON
 * Schema that it uses. An unknown keyword is an error.
 */
final class OpenApi {
  private final Map<String, Object> root;

  OpenApi(byte[] document) throws IOException {
    root = object(parse(document));
  }

  /** Returns JSON as maps, lists, strings, numbers and booleans. */
  static Object parse(byte[] json) throws IOException {
    try (JsonParser parser = new JsonFactory().createParser(json)) {
      parser.nextToken();
      return value(parser);
    }
  }

  private static Object value(JsonParser json) throws IOException {
    return switch (json.currentToken()) {
      case START_OBJECT -> {
        Map<String, Object> members = new LinkedHashMap<>();
        while (json.nextToken() == JsonToken.FIELD_NAME) {
          String name = json.currentName();
          json.nextToken();
          members.put(name, value(json));
        }
        yield members;
      }
      case START_ARRAY -> {
        List<Object> items = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
          items.add(value(json));
        }
        yield items;
      }
      case VALUE_NUMBER_INT -> json.getLongValue();
      case VALUE_NUMBER_FLOAT -> json.getDoubleValue();
      case VALUE_TRUE, VALUE_FALSE -> json.getBooleanValue();
      default -> json.getText();
    };
  }

  @SuppressWarnings("unchecked")
  private static Map<String, Object> object(Object json) {
    return (Map<String, Object>) json;
  }

  /** Returns a member that is an object, with its reference resolved; empty if it is missing. */
  Map<String, Object> member(Map<String, Object> parent, String name) {
    return resolve(object(parent.getOrDefault(name, Map.of())));
  }

  private Map<String, Object> resolve(Map<String, Object> json) {
    if (!(json.get("$ref") instanceof String reference)) {
      return json;
    }
    Map<String, Object> target = root;
    for (String name : reference.substring("#/".length()).split("/", -1)) {
      target = object(Objects.requireNonNull(target.get(name), name));
    }
    return target;
  }

  /** Returns the paths. */
  Map<String, Object> paths() {
    return member(root, "paths");
  }

  /** Fails if a value does not match a schema. */
  void validate(Map<String, Object> schema, Object value) {
    schema.forEach((keyword, argument) -> check(schema, keyword, argument, value));
  }

  private void check(Map<String, Object> schema, String keyword, Object argument, Object value) {
    switch (keyword) {
      case "$ref" -> validate(resolve(schema), value);
      case "description" -> {}
      case "type" -> assertEquals(argument, type(value), () -> "type of " + value);
      case "properties" -> {
        Map<String, Object> members = object(argument);
        object(value)
            .forEach(
                (name, member) -> {
                  if (members.containsKey(name)) {
                    validate(object(members.get(name)), member);
                  }
                });
      }
      case "additionalProperties" ->
          object(value)
              .keySet()
              .forEach(
                  name ->
                      assertTrue(
                          member(schema, "properties").containsKey(name),
                          () -> name + " is not documented"));
      case "required" ->
          ((List<?>) argument)
              .forEach(name -> assertTrue(object(value).containsKey(name), name + " is missing"));
      case "items" -> ((List<?>) value).forEach(item -> validate(object(argument), item));
      case "pattern" -> assertTrue(((String) value).matches((String) argument), value::toString);
      case "oneOf" ->
          validate(object(((List<?>) argument).get(value instanceof List ? 1 : 0)), value);
      default -> fail("unknown keyword " + keyword);
    }
  }

  private static String type(Object value) {
    return switch (value) {
      case Map<?, ?> map -> "object";
      case List<?> list -> "array";
      case Long number -> "integer";
      case Double fraction -> "number";
      case Boolean truth -> "boolean";
      default -> "string";
    };
  }
}
