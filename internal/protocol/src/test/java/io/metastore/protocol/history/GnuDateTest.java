package io.metastore.protocol.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.testkit.storage.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Test that a typed time is refused, or means what it means to GNU date. */
@Tag("long")
final class GnuDateTest {
  private static final int TEXTS = 4000;

  /** Choices for each part of a text, separated by bars. Any part may be left out. */
  private static final List<String> PARTS =
      List.of(
          "2026-01-15|2026-07-15|2026-3-8|2026/10/25|2024-02-29|2026-02-29|today|yesterday|now",
          " 14:05| 2:30| 2:05 pm| 12:00am|T09:00:30| 23:59:59.25|, 8:05| 24:00| 14| 1405",
          " UTC|Z| +01:00|-05:00| -0700|+0530| -7|-07| +10| UTC+2| GMT-3:30| CET| +01:30:20",
          " days| week| hours| CET| EST| UTC| pm| ago| -7 days| +1 hour| 3 days ago| next");

  private static final String AGES = "1 second|90 seconds|5 min|36 hours|2 days|1 week|-1 day";

  @TempDir private Path folder;

  @BeforeAll
  static void requireGnuDate() throws IOException {
    Process date = new ProcessBuilder("date", "--version").redirectErrorStream(true).start();
    assumeTrue(new String(date.getInputStream().readAllBytes(), UTF_8).contains("GNU"));
    assumeTrue(Files.exists(Path.of("/usr/share/zoneinfo/Europe/Berlin")));
  }

  /** Returns the time of each text; empty where date refuses the text. */
  private List<Optional<Instant>> date(String zone, List<String> texts) throws IOException {
    // A refused text has no line in the output, so the time 0 follows each text.
    Path input = Files.writeString(folder.resolve("texts"), String.join("\n@0\n", texts) + "\n@0");
    ProcessBuilder date =
        new ProcessBuilder("date", "-f", input.toString(), "+%s %N")
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    date.environment().putAll(Map.of("TZ", zone, "LC_ALL", "C"));
    date.environment().remove("TZDIR");
    String output = new String(date.start().getInputStream().readAllBytes(), UTF_8);
    List<Optional<Instant>> times = new ArrayList<>();
    Optional<Instant> time = Optional.empty();
    for (String line : output.lines().toList()) {
      String[] numbers = line.split(" ", -1);
      Instant read = Instant.ofEpochSecond(Long.parseLong(numbers[0]), Long.parseLong(numbers[1]));
      if (read.equals(Instant.EPOCH)) {
        times.add(time);
      }
      time = Optional.of(read).filter(at -> !at.equals(Instant.EPOCH));
    }
    assertEquals(texts.size(), times.size());
    return times;
  }

  private static Optional<Instant> ours(String text, Instant now, String zone) {
    try {
      return Optional.of(
          TypedTime.parse(text, now, () -> LocalZone.of(Map.of("TZ", zone))).instant());
    } catch (IllegalArgumentException refused) {
      return Optional.empty();
    }
  }

  /** Makes the start of a day explicit, because date would take the present time of day. */
  private static String withMidnight(String text) {
    return text.replaceFirst("^(today|yesterday)(?!,? \\d)", "$1 00:00");
  }

  /** Returns false if the typed zone is on another day than TZ. Only date takes the day of TZ. */
  private static boolean agreeOnToday(String text, Instant now, String zone) {
    ZoneId typed = TypedTime.parse(text, now, () -> ZoneId.of(zone)).time().getZone();
    return text.matches("\\d{4}.*|now")
        || LocalDate.ofInstant(now, typed).equals(LocalDate.ofInstant(now, ZoneId.of(zone)));
  }

  private static String pick(Random random, String choices) {
    String[] all = choices.split("\\|", -1);
    return all[random.nextInt(all.length)];
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTC", "Europe/Berlin", "America/New_York", "Pacific/Auckland"})
  void generatedTimesAgree(String zone) throws IOException {
    Random random = Seed.random("GnuDateTest, " + zone);
    Set<String> distinct = new LinkedHashSet<>();
    for (int i = 0; i < TEXTS; i++) {
      StringBuilder text = new StringBuilder();
      PARTS.forEach(part -> text.append(random.nextInt(5) < 2 ? "" : pick(random, part)));
      distinct.add(text.toString().strip());
    }
    // A day of an age has 24 hours, whereas date counts days of the calendar.
    distinct.removeIf(text -> !zone.equals("UTC") && text.endsWith("ago"));
    if (zone.equals("UTC")) {
      Stream.of(AGES.split("\\|", -1)).forEach(age -> distinct.add(age + " ago"));
    }
    // For date, a T is a military zone unless it follows a date with hyphens.
    distinct.removeIf(text -> text.matches("(.*/\\d+|today|yesterday)T.*"));
    List<String> texts = List.copyOf(distinct);
    Instant before = Instant.now();
    List<Optional<Instant>> theirs =
        date(zone, texts.stream().map(GnuDateTest::withMidnight).toList());
    Instant after = Instant.now();
    int compared = 0;
    List<String> misread = new ArrayList<>();
    for (int i = 0; i < texts.size(); i++) {
      Instant earliest = ours(texts.get(i), before, zone).orElse(null);
      Instant latest = ours(texts.get(i), after, zone).orElse(null);
      Instant time = theirs.get(i).orElse(null);
      if (earliest != null
          && latest != null
          && time != null
          && agreeOnToday(texts.get(i), before, zone)
          && agreeOnToday(texts.get(i), after, zone)) {
        compared++;
        if (time.isBefore(earliest) || time.isAfter(latest.plusMillis(1))) {
          misread.add(texts.get(i) + " is " + time + ", not " + earliest);
        }
      }
    }
    assertEquals(List.of(), misread);
    assertTrue(compared > 100, "only " + compared + " texts were compared");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "UTC", "Etc/GMT+2", "EST5EDT", ":Europe/Berlin"})
  void theVariableTzAgrees(String zone) throws IOException {
    List<String> texts = List.of("2026-01-15 12:00", "2026-07-15 12:00");
    List<Optional<Instant>> times = date(zone, texts);
    assertFalse(times.contains(Optional.<Instant>empty()));
    assertEquals(times, texts.stream().map(text -> ours(text, Instant.now(), zone)).toList());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CET-1CEST,M3.5.0,M10.5.0/3",
        "CET-1CEST",
        "PST",
        "+02:00",
        "Berlin",
        "GMT+2",
        ":/etc/localtime"
      })
  void otherFormsOfTzAreRefused(String zone) {
    Map<String, String> environment = Map.of("TZ", zone);
    String said =
        assertThrows(IllegalArgumentException.class, () -> LocalZone.of(environment)).toString();
    assertTrue(said.contains("TZ=" + zone), said);
  }
}
