package io.metastore.protocol.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TypedTimeTest {
  private static final ZonedDateTime NOW =
      ZonedDateTime.parse("2026-12-22T15:00+01:00[Europe/Berlin]");

  private static TypedTime parse(String text) {
    return TypedTime.parse(text, NOW.toInstant(), NOW::getZone);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      2026-12-22T13:05:00Z                 | 22T13:05:00   | false
      2026-12-22t13:05:00,5z               | 22T13:05:00.5 | false
      2026-12-22 14:05+01:00               | 22T13:05:00   | false
      2026-12-22 14:05:00 +0100 CET        | 22T13:05:00   | false
      2026-12-22 8:05 −05                  | 22T13:05:00   | false
      2026-12-22 18:35 UTC+5:30            | 22T13:05:00   | false
      2026-12-22 08:05 America/New_York    | 22T13:05:00   | false
      2026-12-22 UTC                       | 22T00:00:00   | false
      2026-12-22+02:00                     | 21T22:00:00   | false
      2026-12-22                           | 21T23:00:00   | true
      ' 2026/12/22,\u00a0 2:05\u202fPM '   | 22T13:05:00   | true
      12:05am                              | 21T23:05:00   | true
      14:05                                | 22T13:05:00   | true
      Yesterday 14:05                      | 21T13:05:00   | true
      now                                  | 22T14:00:00   | false
      10m ago                              | 22T13:50:00   | false
      1h30m ago                            | 22T12:30:00   | false
      1.5 Hours ago                        | 22T12:30:00   | false
      a minute ago                         | 22T13:59:00   | false
      2026-12-22 08:05:00 -0500 EST        | 22T13:05:00   | false
      2026-12-22 13:05:00 +0000 UTC        | 22T13:05:00   | false
      2026-12-22T14:05+01:00[Europe/Paris] | 22T13:05:00   | false
      13:05 UTC                            | 22T13:05:00   | false
      1 day, 5 mins ago                    | 21T13:55:00   | false
      today                                | 21T23:00:00   | true
      yesterday                            | 20T23:00:00   | true
      yesterday UTC                        | 21T00:00:00   | false
      yesterday +02:00                     | 20T22:00:00   | false
      yesterday 14:05+01:00                | 21T13:05:00   | false
      today 14:05 -10                      | 23T00:05:00   | false
      14:05-05:00                          | 22T19:05:00   | false
      09:00 -10:00                         | 22T19:00:00   | false
      14:05 Pacific/Auckland               | 23T01:05:00   | false
      2026-12-22 -05:00                    | 22T05:00:00   | false
      2026-12-22 UTC+2                     | 21T22:00:00   | false
      2026-12-22 14:05 -1                  | 22T15:05:00   | false
      2026-12-22 14:05+01:00:00            | 22T13:05:00   | false
      2026-12-22 14:05 +0100 MEZ           | 22T13:05:00   | false
      2026-12-22T14:05+01:00[GMT+01:00]    | 22T13:05:00   | false
      2026/12/22T14:05                     | 22T13:05:00   | true
      2026-12/22                           | 21T23:00:00   | true
      2026-12-22T14:05+01:00[europe/paris] | 22T13:05:00   | false
      02:05:30-05:00                       | 22T07:05:30   | false
      09:00 UTC-10:00                      | 22T19:00:00   | false
      30m 1h ago                           | 22T12:30:00   | false
      5 min 1 day ago                      | 21T13:55:00   | false
      """)
  void timesAreReadAsPeopleTypeThem(String text, String utc, boolean zoneAssumed) {
    TypedTime time = parse(text);
    assertEquals(Instant.parse("2026-12-" + utc + "Z"), time.instant());
    assertEquals(zoneAssumed, time.describe().contains("Europe/Berlin"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      01/02/2026             | day and month
      2026-10-25 02:30       | repeat it; add the offset +02:00 or +01:00
      2026-03-29 02:30       | skip it
      2026-12-22 14:05 IST   | zone IST
      2026-12-22-14:05       | write a time
      2026-02-30             | FEBRUARY 30
      14:05 pm               | 1 - 12
      2:05 +01:00 pm         | write a time
      1M ago                 | write an age
      1 month ago            | write an age
      1,5h ago               | write an age
      10m                    | write a time
      UTC                    | write a time
      yesterday -7 days      | -7 days' is not understood
      yesterday-7            | -7' is not understood
      yesterday-10:00        | may not be an offset
      09:00-10:00            | may not be an offset
      09:00:00-10:00:00      | may not be an offset
      2026-12-22 +10         | may not be an offset
      today 14:05 -7 DAYS    | DAYS' is not understood
      2026-12-22 -10 days    | -10 days' is not understood
      2026-12-22 14:05 +10 h | h' is not understood
      2026-12-22 14:05-15:00 | between -12:00 and +14:00
      2026-12-22 14:05+01 EST | EST' is not understood
      2026-12-22 14:05+01[Asia/Tokyo] | not a zone with the offset +01:00
      14:05+01[GMT+02:00]    | not a zone with the offset +01:00
      T14:05                 | T14:05' is not understood
      1m2d ago               | largest unit
      ''                     | write a time
      """)
  void whatIsAmbiguousIsRefused(String text, String reason) {
    String said = assertThrows(IllegalArgumentException.class, () -> parse(text)).toString();
    assertTrue(said.contains(reason), said);
  }

  @Test
  void onlyALocalTimeNeedsTheVariableTz() {
    Supplier<ZoneId> zone = () -> LocalZone.of(Map.of("TZ", "CET-1CEST,M3.5.0,M10.5.0/3"));
    for (String text : List.of("now", "0s ago", "2026-12-22 14:00 UTC", "2026-12-22 15:00+01")) {
      assertEquals(NOW.toInstant(), TypedTime.parse(text, NOW.toInstant(), zone).instant());
    }
    String said =
        assertThrows(
                IllegalArgumentException.class,
                () -> TypedTime.parse("14:05", NOW.toInstant(), zone))
            .toString();
    assertTrue(said.contains("TZ=CET-1CEST"), said);
  }
}
