package io.metastore.app.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.config.value.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Generates the manual's tables of flags from the settings, and fails if the page differs. */
final class FlagsPageTest {
  private static final Path PAGE = Path.of("../docs/reference/flags.md");
  private static final String UPDATE = "metastore.docs.update";
  private static final String MARKER =
      "<!-- FlagsPageTest generates the rest of this page from the settings in the code. -->\n";

  @Test
  void pageHasEveryFlagWithItsDefault() throws IOException {
    String page = Files.readString(PAGE);
    assertTrue(page.contains(MARKER), PAGE + " lacks the line " + MARKER);
    String expected = page.substring(0, page.indexOf(MARKER)) + MARKER + tables();
    if (Boolean.getBoolean(UPDATE)) {
      Files.writeString(PAGE, expected);
    }
    assertEquals(
        expected,
        Files.readString(PAGE),
        PAGE + " is stale: run this test with -D" + UPDATE + "=true");
  }

  private static String tables() {
    StringBuilder text = new StringBuilder();
    for (Setting.Group group : Setting.Group.values()) {
      text.append("\n## ").append(group.title());
      text.append("\n\n| flag | default | meaning |\n|---|---|---|\n");
      Settings.all().stream()
          .filter(setting -> setting.group() == group)
          .forEach(setting -> text.append(row(setting)));
    }
    return text.toString();
  }

  /** A default that is no fixed value is described at the end of the help. */
  private static String row(Setting<?> setting) {
    String[] help =
        setting.help().replaceAll("[<|*]", "\\\\$0").split(" Default( and upper limit)?: ", 2);
    String fixed = setting.fallback().isEmpty() ? "none" : "`" + setting.fallback() + "`";
    String fallback = help.length == 2 ? help[1] : fixed;
    return "| `" + setting.flag() + "` | " + fallback + " | " + help[0] + " |\n";
  }
}
