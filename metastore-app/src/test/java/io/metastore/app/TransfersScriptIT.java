package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of {@code tests/benchmarks/transfers.sh} with short loads of the Java client. */
@Tag("release")
final class TransfersScriptIT {
  private static final String SCRIPT =
      Path.of("../tests/benchmarks/transfers.sh").toAbsolutePath().toString();

  @TempDir private Path folder;

  @Test
  void everyKindOfLoadIsMeasured() throws Exception {
    Map<String, String> settings = new HashMap<>();
    settings.put("JAVA_HOME", System.getProperty("java.home"));
    settings.put("SERVER_rocksdb", String.join(" ", Command.metastore("serve")));
    settings.put("WORK", folder.toString());
    settings.put("PORT", Integer.toString(RealLoadsScriptIT.firstOfConsecutivePorts()));
    settings.put("COLUMNS_OF", "java-rocksdb");
    settings.put("LOADS", "spread hot-together update-hot");
    List.of("MEMBERS", "ROUNDS", "WARM_UP", "MEASURED").forEach(name -> settings.put(name, "1"));

    Command run = Command.run(folder, settings, SCRIPT);

    assertEquals(0, run.exitCode(), run::toString);
    Pattern measured = Pattern.compile("(?m)^\\| [a-z-]+ \\| [0-9]+ \\|$");
    assertEquals(3, measured.matcher(run.output()).results().count(), run::toString);
  }
}
