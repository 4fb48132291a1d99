package io.metastore.app.config.value;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;

/** Times at which a server saves snapshots by itself. Immutable. */
public sealed interface SnapshotSchedule {
  /** Returns the time of the snapshot after one that was begun at a time. */
  Instant after(Instant last);

  /** Schedule with the same time between all snapshots. */
  record Every(Duration interval) implements SnapshotSchedule {
    @Override
    public Instant after(Instant last) {
      return last.plus(interval);
    }
  }

  /**
   * Schedule with times of the day.
   *
   * @param times in UTC, ascending, at least one
   */
  record Daily(List<LocalTime> times) implements SnapshotSchedule {
    @Override
    public Instant after(Instant last) {
      LocalDate day = LocalDate.ofInstant(last, ZoneOffset.UTC);
      return times.stream()
          .map(time -> day.atTime(time).toInstant(ZoneOffset.UTC))
          .filter(last::isBefore)
          .findFirst()
          .orElseGet(() -> day.plusDays(1).atTime(times.getFirst()).toInstant(ZoneOffset.UTC));
    }
  }

  /** Returns a parser of an interval, such as {@code 6h}, or of times of the day. */
  public static Setting.Parser<SnapshotSchedule> parser() {
    return text -> {
      if (!text.contains(":")) {
        return new Every(Parsers.duration(Duration.ofSeconds(1)).parse(text));
      }
      List<LocalTime> times = new ArrayList<>();
      for (String time : text.split(",", -1)) {
        try {
          times.add(LocalTime.parse(time.strip()));
        } catch (DateTimeParseException e) {
          throw new Setting.Refusal("must be an interval such as 6h, or times such as 02:30,14:30");
        }
      }
      return new Daily(times.stream().sorted().distinct().toList());
    };
  }
}
