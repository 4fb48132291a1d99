package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of {@code tests/benchmarks/recipes.sh} with short loads. */
@Tag("release")
final class RecipesScriptIT {
  private static final String SCRIPT =
      Path.of("../tests/benchmarks/recipes.sh").toAbsolutePath().toString();

  @TempDir private Path folder;

  @Test
  void everyFigureIsMeasuredOnEachProduct() throws Exception {
    Path options = Files.writeString(folder.resolve("jvm options"), "-XX:TieredStopAtLevel=1");
    Map<String, String> settings =
        Map.of(
            "JAVA_HOME",
            System.getProperty("java.home"),
            "OPTIONS",
            options.toString(),
            "PORT",
            Integer.toString(RealLoadsScriptIT.firstOfConsecutivePorts()),
            "ROUNDS",
            "1",
            "WARM_UP",
            "1",
            "MEASURED",
            "1");

    Command run = Command.run(folder, settings, SCRIPT);

    assertEquals(0, run.exitCode(), run::toString);
    Pattern measured = Pattern.compile("(?m)^\\|[^|]*(\\| [0-9]+ ){3}\\|$");
    assertEquals(7, measured.matcher(run.output()).results().count(), run::toString);
  }

  @Test
  void optionsThatAreNoFileAreRefused() throws Exception {
    Command run = Command.run(folder, Map.of("OPTIONS", "-Xmx1g"), SCRIPT);

    assertEquals(2, run.exitCode(), run::toString);
    assertTrue(run.errors().contains("OPTIONS must be a file"), run::toString);
  }
}
