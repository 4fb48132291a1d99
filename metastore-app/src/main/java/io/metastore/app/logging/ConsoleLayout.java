package io.metastore.app.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import io.metastore.protocol.text.JsonText;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.event.KeyValuePair;

/**
 * Log layout for people: {@code 2026-11-22T10:15:30.123Z INFO ready to serve client requests
 * name=default urls=http://127.0.0.1:2379}. Each event is one line, except a defect in MetaStore,
 * whose stack trace follows on further lines.
 */
final class ConsoleLayout extends LayoutBase<ILoggingEvent> {
  /** ISO 8601 in UTC, always with milliseconds. */
  static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder().appendInstant(3).toFormatter().withZone(ZoneOffset.UTC);

  /** Line breaks and other control characters with the white space around them. */
  private static final Pattern BREAK = Pattern.compile("\\s*[\\p{Cc}\\p{Zl}\\p{Zp}]+\\s*");

  /** Characters that hide or reorder text. Only a stack trace has tabs and line ends. */
  private static final Pattern INVISIBLE =
      Pattern.compile("\\r(?!\\n)|[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}&&[^\\t\\r\\n]]+");

  private final boolean traced;

  /**
   * Creates the layout.
   *
   * @param traced true to add all frames of an exception to its line, false for the first one
   */
  ConsoleLayout(boolean traced) {
    this.traced = traced;
  }

  @Override
  public String doLayout(ILoggingEvent event) {
    StringBuilder line = new StringBuilder(160);
    TIME.formatTo(Instant.ofEpochMilli(event.getTimeStamp()), line);
    line.append(' ').append(event.getLevel());
    if (event.getLevel() == Level.INFO || event.getLevel() == Level.WARN) {
      line.append(' ');
    }
    line.append(' ').append(oneLine(event.getFormattedMessage()));
    if (event.getKeyValuePairs() != null) {
      for (KeyValuePair pair : event.getKeyValuePairs()) {
        pair(line, pair.key, String.valueOf(pair.value));
      }
    }
    Optional<ShortCause> cause = ShortCause.of(event, traced);
    if (cause.isPresent()) {
      pair(line, "because", cause.get().because());
      pair(line, "at", cause.get().at());
    }
    line.append('\n');
    if (event.getThrowableProxy() != null && cause.isEmpty()) {
      line.append(ThrowableProxyUtil.asString(event.getThrowableProxy()));
    }
    return INVISIBLE
        .matcher(line)
        .replaceAll(found -> Matcher.quoteReplacement(escaped(found.group())));
  }

  private static String escaped(String text) {
    String quoted = JsonText.quote(text);
    return quoted.substring(1, quoted.length() - 1);
  }

  private static String oneLine(String message) {
    return BREAK.matcher(message).replaceAll(" | ");
  }

  private static void pair(StringBuilder line, String key, String value) {
    line.append(' ').append(key).append('=');
    boolean plain =
        !value.isEmpty()
            && value.chars().allMatch(c -> c > ' ' && c != '"')
            && !INVISIBLE.matcher(value).find();
    if (plain) {
      line.append(value);
    } else {
      line.append(JsonText.quote(value));
    }
  }
}
