package io.metastore.tools.context;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.tools.terminal.CommandFailure;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DurationTextTest {
  @ParameterizedTest
  @CsvSource({
    "0, PT0S",
    "0m1s, PT1S",
    "1s500ms, PT1.5S",
    "+1h30m, PT90M",
    "30m1h, PT90M",
    ".5h, PT30M",
    "1.s, PT1S",
    "1us1µs1μs1.9ns, PT0.000003001S",
    "999999999999ms, PT999999999.999S",
    "1d12h, PT36H",
    "2w, P14D"
  })
  void allCommandsReadTheSameDuration(String text, Duration meant) {
    assertEquals(Optional.of(meant), DurationText.parse(text));
    assertEquals(meant, DurationText.parse("--wait", text));
  }

  @ParameterizedTest
  @CsvSource({"10, PT10S", "1.5, PT1.5S"})
  void onlyTheClientReadsBareSeconds(String text, Duration meant) {
    assertEquals(Optional.empty(), DurationText.parse(text));
    assertEquals(meant, DurationText.parse("--wait", text));
  }

  @ParameterizedTest
  @CsvSource({"-1h30m, PT-90M", "2562047h, PT2562047H"})
  void theClientRefusesNegativeDurationsAndCenturies(String text, Duration meant) {
    assertEquals(Optional.of(meant), DurationText.parse(text));
    assertThrows(CommandFailure.class, () -> DurationText.parse("--wait", text));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "-",
        ".",
        "s",
        "--1s",
        "1 s",
        "1h30",
        "1e3s",
        "1m2d",
        "1y",
        "5M",
        "1h-30m",
        "2562048h"
      })
  void otherTextIsRefused(String text) {
    assertEquals(Optional.empty(), DurationText.parse(text));
    assertThrows(CommandFailure.class, () -> DurationText.parse("--wait", text));
  }
}
