package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.metastore.api.Metastore;
import io.metastore.testkit.ShortJvm;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Test of a program that depends on metastore-client, and excludes metastore-core. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
final class PureClientTest {
  private static final Pattern NOT_NEEDED =
      Pattern.compile(
          ".*/((metastore-|internal/|libraries/)(?!api|protocol|client)[a-z-]+/target/.*"
              + "|metastore-(?!api|protocol|client)[^/]*[.]jar|jackson-core-[^/]*)");

  @Test
  void aClientNeedsNeitherTheStateMachineNorJackson() throws Exception {
    String classPath =
        Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .filter(NOT_NEEDED.asMatchPredicate().negate())
            .collect(Collectors.joining(File.pathSeparator));
    assertFalse(classPath.matches(".*(metastore-|internal/)core.*"), classPath);
    try (Metastore server = Patient.openServer()) {
      String url = server.endpoints().getFirst().toString();
      Process process =
          new ProcessBuilder(ShortJvm.command("-cp", classPath, Program.class.getName(), url))
              .redirectErrorStream(true)
              .start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertEquals(0, process.waitFor(), output);
      assertEquals("client", server.get("from").orElseThrow().value().utf8());
    }
  }

  /** Program that writes a key. */
  static final class Program {
    private Program() {}

    /** Takes the URL of a server. */
    public static void main(String[] arguments) {
      try (Metastore store = Patient.to(arguments[0]).connect()) {
        store.put("from", "client");
      }
    }
  }
}
