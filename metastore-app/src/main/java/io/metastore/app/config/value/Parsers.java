package io.metastore.app.config.value;

import io.metastore.app.config.value.Setting.Parser;
import io.metastore.app.config.value.Setting.Refusal;
import io.metastore.tools.context.DurationText;
import io.metastore.tools.context.SizeText;
import java.math.BigInteger;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;

/** Parsers of the values of settings. */
public final class Parsers {

  private Parsers() {}

  /** Returns a parser of text that must not be empty. */
  public static Parser<String> text() {
    return text -> {
      if (text.isBlank()) {
        throw new Refusal("must not be empty");
      }
      return text;
    };
  }

  /** Returns a parser of a member's name, which must not contain the separators of member lists. */
  public static Parser<String> memberName() {
    return text -> {
      if (text.isBlank() || text.chars().anyMatch(c -> c == ',' || c == '=' || c <= ' ')) {
        throw new Refusal("must be a name without spaces, commas and equals signs");
      }
      return text;
    };
  }

  /** Returns a parser of a path. */
  public static Parser<Path> path() {
    return text -> {
      try {
        if (!text.isBlank()) {
          return Path.of(text);
        }
      } catch (InvalidPathException e) {
        throw new Refusal("must be a path: " + e.getReason());
      }
      throw new Refusal("must be a path");
    };
  }

  /** Returns a parser of a boolean. */
  public static Parser<Boolean> bool() {
    return text ->
        switch (text.strip().toLowerCase(Locale.ROOT)) {
          // The values of Go's flags, and those of YAML 1.1, which etcd's file has.
          case "true", "t", "1", "yes", "y", "on" -> true;
          case "false", "f", "0", "no", "n", "off" -> false;
          default -> throw new Refusal("must be true or false");
        };
  }

  /** Returns a parser of a whole number within bounds. */
  public static Parser<Integer> number(int min, int max) {
    return text -> Math.toIntExact(whole(text, min, max, ""));
  }

  /**
   * Returns a parser of an unsigned 32-bit number. Larger numbers than an {@code int} are capped.
   */
  public static Parser<Integer> unsigned() {
    return text -> (int) Math.min(Integer.MAX_VALUE, whole(text, 1, 0xFFFF_FFFFL, ""));
  }

  /** Returns a parser of a number of bytes, which may be negative. */
  public static Parser<Long> bytes() {
    return text ->
        wholeLong(text).orElseThrow(() -> new Refusal("must be a whole number of bytes"));
  }

  /**
   * Returns a parser of a {@linkplain SizeText size} within bounds.
   *
   * @param min a whole number of MiB, in bytes
   * @param max a whole number of GiB, in bytes
   */
  public static Parser<Long> size(long min, long max) {
    return text -> {
      long bytes = SizeText.parse(text).orElse(-1);
      if (bytes < 0) {
        throw new Refusal(SizeText.FORM);
      }
      if (bytes < min || bytes > max) {
        throw new Refusal(
            "must be from %dMiB to %dGiB%s"
                .formatted(min >> 20, max >> 30, SizeText.unitHint(text)));
      }
      return bytes;
    };
  }

  /** Returns a parser of a number of milliseconds within bounds. */
  public static Parser<Duration> millis(long min, long max) {
    return text -> Duration.ofMillis(whole(text, min, max, " of milliseconds"));
  }

  /** Returns a parser of a duration, such as {@code 1h30m}, with a minimum. */
  public static Parser<Duration> duration(Duration min) {
    return text -> {
      Duration found =
          DurationText.parse(text.strip()).orElseThrow(() -> new Refusal(DurationText.FORM));
      if (found.compareTo(min) < 0) {
        throw new Refusal("must be at least " + min.toMillis() + "ms");
      }
      return found;
    };
  }

  private static long whole(String text, long min, long max, String unit) throws Refusal {
    return wholeLong(text)
        .filter(value -> value >= min && value <= max)
        .orElseThrow(
            () -> new Refusal("must be a whole number" + unit + " from " + min + " to " + max));
  }

  private static Optional<Long> wholeLong(String text) {
    return GoNumber.parse(text)
        .filter(number -> number.bitLength() < Long.SIZE)
        .map(BigInteger::longValue);
  }

  /** Returns a parser of an enum constant in any case. */
  public static <E extends Enum<E>> Parser<E> oneOf(Class<E> type) {
    return text -> {
      StringJoiner allowed = new StringJoiner(", ");
      for (E constant : type.getEnumConstants()) {
        String name = Names.of(constant);
        if (name.equalsIgnoreCase(text.strip())) {
          return constant;
        }
        allowed.add(name);
      }
      throw new Refusal("must be one of " + allowed);
    };
  }

  /** Returns a parser of a log level. etcd's levels above error are for its own end. */
  public static Parser<LogLevel> logLevel() {
    return text ->
        switch (text.toLowerCase(Locale.ROOT)) {
          case "warning" -> LogLevel.WARN;
          case "dpanic", "panic", "fatal" -> LogLevel.ERROR;
          default -> oneOf(LogLevel.class).parse(text);
        };
  }

  /** Returns a parser of the outputs of the log. */
  public static Parser<List<String>> logOutputs() {
    return text -> {
      List<String> outputs = new ArrayList<>();
      for (String part : text.split(",", -1)) {
        String output =
            switch (part.strip()) {
              case "" -> throw new Refusal("must be stderr, stdout or a file");
              // systemd puts standard error into the journal.
              case "default", "systemd/journal" -> "stderr";
              default -> part.strip().replaceFirst("^file://(?=/)", "");
            };
        if (!outputs.contains(output)) {
          outputs.add(output);
        }
      }
      return List.copyOf(outputs);
    };
  }

  /** Returns a parser of {@code key=value,key=value}, which may be empty. */
  public static Parser<Map<String, String>> pairs() {
    return text -> {
      Map<String, String> pairs = new LinkedHashMap<>();
      for (String part : text.isBlank() ? new String[0] : text.split(",", -1)) {
        int equals = part.indexOf('=');
        if (equals < 1) {
          throw new Refusal("must be key=value");
        }
        pairs.put(part.substring(0, equals).strip(), part.substring(equals + 1).strip());
      }
      return Map.copyOf(pairs);
    };
  }
}
