package io.metastore.app.rest;

import com.google.protobuf.ByteString;
import io.metastore.api.Bytes;
import io.metastore.app.grpc.Decoding;
import io.metastore.app.grpc.RefusedRequestException;
import io.metastore.app.grpc.RequestLimits;
import io.metastore.app.http.HttpCall;
import io.metastore.app.http.HttpReply;
import io.metastore.protocol.history.TypedTime;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Parameters of a request: those in the query and, for a POST, those in a form as {@code curl -d}
 * sends it. Every refusal names the parameter and what is allowed.
 *
 * <p>Values are bytes, with one character for each byte. Only text that a person wrote is UTF-8.
 */
final class Parameters {
  private static final int HEX = 16;
  private static final int LIMIT_DEFAULT = 100;
  private static final int LIMIT_MAX = 1000;
  private static final int FIELDS_MAX = 1024;

  /** Length of a byte in percent-encoding. */
  private static final int ENCODED_BYTES_MAX = 3;

  /** Memory for each byte of a form, while it is split and decoded. */
  private static final int FORM_COPIES = 6;

  private static final String ENCODE =
      ". In a value, &, % and + must be encoded, as curl --data-urlencode does";

  /** Parameter for the names "." and "..", which browsers remove from a path however encoded. */
  private static final String PATH = "path";

  /** Parameters of forms whose values may have any character. */
  private static final Set<String> TEXTS =
      Set.of("name", "password", "grant", "revoke", "key", "range_end", "value");

  private final Map<String, List<String>> values = new TreeMap<>();
  // Names of the parameters that have a plus sign as they were sent.
  private final Set<String> withPlus = new TreeSet<>();
  // Set while the request is read.
  private boolean hasForm;

  private Parameters() {}

  /** Announces the memory that the form of a request takes while it is read. */
  static void announce(HttpCall call, RequestLimits limits, Decoding decoding)
      throws RefusedRequestException {
    int bytes = call.method().equals("POST") ? call.body().length : 0;
    if (bytes > (long) ENCODED_BYTES_MAX * limits.bytesMax()) {
      throw new RefusedRequestException(limits.tooLong(bytes));
    }
    decoding.addBuffers((long) FORM_COPIES * bytes);
  }

  /** Reads the parameters of a request. */
  static Parameters of(HttpCall call) {
    Parameters parameters = new Parameters();
    parameters.addQuery(call);
    parameters.values.remove(PATH);
    if (call.method().equals("POST") && call.body().length > 0) {
      String type = call.header(HttpHeaderNames.CONTENT_TYPE);
      if (!type.startsWith(HttpHeaderValues.APPLICATION_X_WWW_FORM_URLENCODED.toString())) {
        throw new ProblemException(
            HttpReply.problem(
                415,
                3,
                "the body must be a form, as curl -d sends it, with the content type "
                    + HttpHeaderValues.APPLICATION_X_WWW_FORM_URLENCODED));
      }
      parameters.add(new String(call.body(), StandardCharsets.ISO_8859_1), true);
    }
    return parameters;
  }

  /** Returns the name of a resource: that in the path, or the parameter that takes its place. */
  static String name(HttpCall call, String inPath) {
    Parameters query = new Parameters();
    query.addQuery(call);
    if (!query.hasAny(PATH) || (!inPath.isEmpty() && inPath.equals(query.one(PATH)))) {
      return inPath;
    }
    if (!inPath.isEmpty() || !call.rawPath().endsWith("/") || query.one(PATH).isEmpty()) {
      throw ProblemException.invalid(
          "parameter path takes the place of a name after the last slash, as in /kv/?path=..");
    }
    return query.one(PATH);
  }

  private void addQuery(HttpCall call) {
    String target = call.target();
    if (target.contains("#")) {
      throw ProblemException.invalid("a # in a path or a query must be written as %23");
    }
    int start = target.indexOf('?');
    if (start >= 0) {
      add(target.substring(start + 1), false);
    }
  }

  // Netty's parser is for URLs: it stops silently at a number sign, and at its limit of fields.
  private void add(String encoded, boolean isForm) {
    String[] fields = encoded.split("&", FIELDS_MAX + 1);
    if (fields.length > FIELDS_MAX) {
      throw ProblemException.invalid("there are more than " + FIELDS_MAX + " parameters");
    }
    String name = "";
    for (String field : fields) {
      if (!field.isEmpty()) {
        String[] parts = field.split("=", 2);
        name = decode(parts[0]);
        values
            .computeIfAbsent(name, first -> new ArrayList<>())
            .add(parts.length == 1 ? "" : decode(parts[1]));
        if (field.contains("+")) {
          withPlus.add(name);
        }
      } else if (isForm && TEXTS.contains(name)) {
        throw ProblemException.invalid("parameter " + name + " ends in &" + ENCODE);
      }
    }
    hasForm |= isForm;
  }

  private static String decode(String encoded) {
    try {
      return QueryStringDecoder.decodeComponent(encoded, StandardCharsets.ISO_8859_1);
    } catch (IllegalArgumentException e) {
      throw ProblemException.invalid("the parameters have an invalid percent-encoding" + ENCODE);
    }
  }

  /** Refuses the request if it has other parameters. */
  Parameters only(String... allowed) {
    for (String name : values.keySet()) {
      if (!List.of(allowed).contains(name)) {
        throw ProblemException.invalid(
            "unknown parameter \""
                + ByteString.copyFrom(name, StandardCharsets.ISO_8859_1).toStringUtf8()
                + "\"; "
                + (allowed.length == 0
                    ? "none is allowed here"
                    : "allowed here: " + String.join(", ", allowed))
                + (hasForm ? ENCODE : ""));
      }
    }
    return this;
  }

  /** Returns true if the client sent one of these parameters. */
  boolean hasAny(String... names) {
    return List.of(names).stream().anyMatch(values::containsKey);
  }

  private String one(String name) {
    List<String> all = values.getOrDefault(name, List.of(""));
    if (all.size() > 1) {
      throw ProblemException.invalid("parameter " + name + " must be there only once");
    }
    return all.getFirst();
  }

  /** Returns true for {@code ?name} and {@code ?name=true}. */
  boolean flag(String name) {
    return flag(name, false);
  }

  /** Returns true for {@code ?name} and {@code ?name=true}, and a default without the parameter. */
  boolean flag(String name, boolean absent) {
    if (!values.containsKey(name)) {
      return absent;
    }
    return switch (one(name)) {
      case "", "true" -> true;
      case "false" -> false;
      default -> throw ProblemException.invalid("parameter " + name + " must be true or false");
    };
  }

  /** Refuses a change of an empty prefix without {@code ?all}: an unset variable gives one. */
  void requireAllIfEmpty(ByteString prefix) {
    if (!flag("all") && flag("prefix") && prefix.isEmpty()) {
      throw ProblemException.invalid(
          "the prefix is empty, and so selects all keys: if you mean that, add the parameter all");
    }
  }

  /** Returns a positive number; 0 if the client did not send it. */
  long number(String name) {
    if (!values.containsKey(name)) {
      return 0;
    }
    try {
      long number = Long.parseLong(one(name));
      if (number > 0) {
        return number;
      }
    } catch (NumberFormatException e) {
      // Refused below, like a number that is not positive.
    }
    throw ProblemException.invalid(
        "parameter " + name + " must be a number from 1 to " + Long.MAX_VALUE);
  }

  /** Returns the length of a list that takes several calls to make. */
  int limit() {
    long limit = number("limit");
    if (limit > LIMIT_MAX) {
      throw ProblemException.invalid("parameter limit must be at most " + LIMIT_MAX + " here");
    }
    return limit == 0 ? LIMIT_DEFAULT : (int) limit;
  }

  /** Returns an id; 0 if the client did not send it. */
  long id(String name) {
    return values.containsKey(name) ? parseId("parameter " + name, one(name)) : 0;
  }

  /** Returns the id in a text. */
  static long parseId(String what, String text) {
    try {
      long id = Long.parseUnsignedLong(text, HEX);
      if (id != 0 && text.charAt(0) != '+') {
        return id;
      }
    } catch (NumberFormatException e) {
      // Refused below, like a zero.
    }
    throw ProblemException.invalid(what + " must have 1 to 16 hexadecimal digits, and not be 0");
  }

  /** Returns bytes; none if the client did not send them. */
  ByteString bytes(String name) {
    return ByteString.copyFrom(one(name), StandardCharsets.ISO_8859_1);
  }

  /** Returns a key; empty if the client did not send it. */
  Bytes key(String name) {
    return Bytes.copyOf(bytes(name).toByteArray());
  }

  /** Returns text that a person wrote; empty if the client did not send it. */
  String text(String name) {
    if (!bytes(name).isValidUtf8()) {
      throw ProblemException.invalid("parameter " + name + " must be UTF-8");
    }
    return bytes(name).toStringUtf8();
  }

  /** Returns a time, by default in the parameter zone or in UTC; empty if the client sent none. */
  Optional<TypedTime> time(String name) {
    if (!values.containsKey(name)) {
      return Optional.empty();
    }
    ZoneId zone = zone();
    // A plus sign that is not encoded arrives as a space. An encoded space stays a space.
    String text =
        withPlus.contains(name)
            ? text(name).replaceFirst("(:\\d\\d(?:\\.\\d+)?) (\\d\\d:?\\d\\d)$", "$1+$2")
            : text(name);
    try {
      return Optional.of(TypedTime.parse(text, Instant.now(), () -> zone));
    } catch (IllegalArgumentException e) {
      throw ProblemException.invalid("parameter " + name + ": " + e.getMessage());
    }
  }

  private ZoneId zone() {
    try {
      return ZoneId.of(hasAny("zone") ? text("zone").replace(' ', '+') : "UTC");
    } catch (DateTimeException e) {
      throw ProblemException.invalid("parameter zone must be one such as Europe/Berlin or -05:00");
    }
  }

  /** Returns all values of a parameter that may be there several times. */
  List<String> texts(String name) {
    return values.getOrDefault(name, List.of()).stream()
        .map(text -> ByteString.copyFrom(text, StandardCharsets.ISO_8859_1).toStringUtf8())
        .toList();
  }

  /** Refuses the request if a parameter is missing. */
  void require(String name, String meaning) {
    if (!values.containsKey(name)) {
      throw ProblemException.invalid("parameter " + name + " is missing: " + meaning);
    }
  }
}
