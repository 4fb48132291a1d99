package io.metastore.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.tools.ExitCodes;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MigrateCommandTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "| --from",
        "--from=http://a:1 | --to is missing",
        "--from=ftp://a:1 --to=http://b:2 | --from=ftp://a:1: ftp://a:1 is not of the form",
        "--from=http://a:1 --to=http://b | --to=http://b: http://b is not of the form",
        "--from=http://a:1 --to=http://b:2 --lease-time=0 | --lease-time must be at least 1: 0",
        "--from=http://a:1 --to=http://b:2 --to-user=root | --to-user needs a name and a password",
        "--from=https://a:1 --from-key=k --to=http://b:2 | --from-cert and --from-key must be given",
        "--from=http://a:1 --to=http://b:2 --no-verify | --no-verify needs --cut-over",
        "--from=http://a:1 --to=http://b:2 --cut-over --verify --no-verify | exclude each other",
        "--from=http://a:1 --fence --unfence | --fence and --unfence exclude each other",
      })
  void invalidArgumentsAreNamed(String arguments, String message) {
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    String[] command =
        Stream.concat(
                Stream.of("migrate"),
                Stream.ofNullable(arguments).flatMap(all -> Stream.of(all.split(" "))))
            .toArray(String[]::new);
    int code =
        CommandLineInterface.run(
            command,
            Map.of(),
            new PrintStream(new ByteArrayOutputStream(), true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8));
    String text = err.toString(StandardCharsets.UTF_8);
    assertEquals(ExitCodes.USAGE, code, text);
    assertTrue(text.contains(message), text);
    assertEquals(1, text.lines().count(), text);
  }
}
